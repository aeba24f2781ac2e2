package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.etcd.cluster.availability.MemberOperationPlanner;
import dev.runbook.etcd.cluster.facts.MemberStatusResult;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.MemberDiagnostics;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Decides whether a member can be maintained while other members are down. */
final class MaintenancePlanner {
    private MaintenancePlanner() {}

    /** Plans maintenance that restarts no member. Members that are down may be skipped while there is a quorum. */
    static StepPlan planMaintenanceStep(
            ControlPlaneContext context, List<String> allow, Function<MemberOperationPlanner, StepPlan> plan) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return context.reportMissingComponent("no etcd member is configured on this host");
        }
        var healthy = context.cluster()
                .memberStatuses()
                .filter(status -> status.leaderId().isPresent());
        if (healthy.map(MemberStatusResult.ReachableMemberStatus::clusterId)
                        .distinct()
                        .count()
                != 1) {
            // If the cluster has no quorum, no member can be skipped. Use the normal health check, which reports why
            // each member is unreachable.
            return MemberOperationPlanner.planStepIfClusterIsHealthy(context, plan);
        }
        return LiveEtcdCluster.planStepWithLiveCluster(
                context,
                cluster -> context.facts()
                        .findMemberStatusIfLeaderKnown()
                        .map(status -> planStepToleratingUnavailableMembers(
                                new MemberOperationPlanner(context, member.get(), status, cluster), allow, plan))
                        .orElseGet(() -> PlannedActions.noOp("skipped: the member on this host is not healthy")));
    }

    private static StepPlan planStepToleratingUnavailableMembers(
            MemberOperationPlanner serving, List<String> allow, Function<MemberOperationPlanner, StepPlan> plan) {
        var cluster = serving.cluster();
        var down = cluster.members().stream()
                .filter(peer -> !peer.learner() && !cluster.isServing(peer))
                .toList();
        var errors = new ArrayList<>(serving.findProblems(down));
        var warnings = new ArrayList<Problem>();
        for (var peer : down) {
            var problem = createProblemForUnavailableMember(
                    serving.context(), cluster, peer, allow.contains(MemberOperationPlanner.MEMBER_UNAVAILABLE));
            (problem.isError() ? errors : warnings).add(problem);
        }
        if (!errors.isEmpty()) {
            return new StepPlan.PlanningFailure(errors);
        }
        var result = plan.apply(serving);
        if (!(result instanceof PlannedActions planned)) {
            return result;
        }
        warnings.addAll(planned.warnings());
        return PlannedActions.builder()
                .actions(planned.actions())
                .outputs(planned.outputs())
                .notes(planned.notes())
                .routineNote(planned.routineNote())
                .diffs(planned.diffs())
                .warnings(warnings)
                .build();
    }

    private static Problem createProblemForUnavailableMember(
            ControlPlaneContext context,
            LiveEtcdCluster cluster,
            MemberStatusResult.ClusterMember peer,
            boolean allowed) {
        var name = LiveEtcdCluster.formatMemberName(peer);
        var reason = context.cluster().hosts().values().stream()
                .filter(host ->
                        host.member().flatMap(cluster::findMemberListEntry).equals(Optional.of(peer)))
                .findFirst()
                .map(host -> MemberDiagnostics.describeUnreachableReason(host).orElse("the member has no leader"))
                .orElse("the member's host is not part of this run");
        var quorum = cluster.quorum();
        var summary = "member " + name + " is not healthy (" + reason + ")"
                + (quorum.serving() > quorum.requiredVoters()
                        ? ""
                        : ", so the cluster loses quorum while another member is being defragmented");
        return allowed
                ? Problem.onCommandLine(
                                MemberOperationPlanner.MEMBER_UNAVAILABLE,
                                summary,
                                "member " + name
                                        + " still needs to be defragmented: run this runbook again when the member is"
                                        + " healthy, or remove it with "
                                        + SuggestedCommands.formatRemoveMemberCommand(context.cluster(), peer))
                        .asWarning()
                : Problem.onCommandLine(
                        MemberOperationPlanner.MEMBER_UNAVAILABLE,
                        summary,
                        "start the member, or continue without it by passing -e allow=member-unavailable (or allow: on"
                                + " this step)");
    }
}
