package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.Problem;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.ValueType;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.facts.EtcdctlHints;
import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.facts.MemberConfigSource;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.model.EtcdTool;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LeastDisruptiveHostSelector;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import dev.runbook.etcd.cluster.planning.SuggestedCommands;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Removes a stopped member from the member list by sending the request to a healthy member. */
public final class RemoveMemberStep extends ControlPlaneStep<RemoveMemberStep.Parameters> {
    public record Parameters(
            @Doc("The host whose member is removed. If the host no longer exists, specify the member name or ID as"
                    + " printed by `etcdctl member list`.")
            String member) {}

    public RemoveMemberStep() {
        super(
                "remove-member",
                Parameters.class,
                "Removes a stopped member from the member list by sending the request to a healthy member. The step is"
                        + " rejected if the remaining members would have no quorum.",
                StepExecutionRole.MUST_RUN);
    }

    @Override
    public List<StepOutputDeclaration> outputs() {
        return List.of(new StepOutputDeclaration(
                "initial_cluster", ValueType.STRING, "The remaining members, in the format of --initial-cluster."));
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        // Clear the "member stopped" state, because no later step has to start a member that was removed.
        return StepConditions.of(StepCategory.CHANGES).withStateFlagsToClear(ControlPlaneFlag.MEMBER_STOPPED);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        return new RemoveMemberPlanner(parameters.member(), context).plan();
    }

    /** Plans the {@code remove-member} step. One host executes the removal, and the other hosts get only a note. */
    private static final class RemoveMemberPlanner {
        private final String memberName;
        private final ControlPlaneContext context;
        private final Optional<HostFacts> host;

        RemoveMemberPlanner(String memberName, ControlPlaneContext context) {
            this.memberName = memberName;
            this.context = context;
            this.host = Optional.ofNullable(context.cluster().hosts().get(memberName));
        }

        StepPlan plan() {
            return LiveEtcdCluster.planStepIgnoringMemberOnHost(context, memberName, cluster -> {
                var found = findMembers(cluster);
                if (found.size() > 1) {
                    return createPlanningFailure(
                            "member-not-unique",
                            found.size() + " members have the name " + memberName + ": " + cluster.describeMembers(),
                            "specify the ID of one of these members");
                }
                return found.isEmpty()
                        ? planForAbsentMember(cluster)
                        : checkRemovable(found.getFirst(), cluster)
                                .orElseGet(() -> planRemoval(found.getFirst(), cluster));
            });
        }

        private List<ClusterMember> findMembers(LiveEtcdCluster cluster) {
            var member = host.flatMap(HostFacts::member);
            return member.isPresent()
                    ? cluster.findMemberListEntry(member.get()).stream().toList()
                    : cluster.findByNameOrId(memberName);
        }

        private StepPlan planForAbsentMember(LiveEtcdCluster cluster) {
            return host.isPresent()
                    ? buildPlan(
                            List.of(),
                            List.of("the member on " + memberName + " is no longer in the member list"),
                            cluster)
                    : createPlanningFailure(
                            "no-such-member",
                            "the inventory has no host named " + memberName + ", and no member has that name or ID: "
                                    + cluster.describeMembers(),
                            "specify an inventory host, or the name or ID of one of the listed members");
        }

        private Optional<StepPlan> checkRemovable(ClusterMember removed, LiveEtcdCluster cluster) {
            var running = context.cluster().hosts().values().stream()
                    .filter(facts -> facts.memberStatus()
                            .filter(status -> status.memberId().equals(removed.id()))
                            .isPresent())
                    .filter(facts -> !isMemberStopped(facts))
                    .findFirst();
            if (running.isPresent()) {
                var name = running.get().host();
                return Optional.of(createPlanningFailure(
                        "member-running",
                        "member " + removed.id() + " is running on " + name + ", and no earlier step stops it",
                        "use "
                                + SuggestedCommands.formatApplyCommand(
                                        context.cluster(), "remove-member", "member=" + name)));
            }
            // The member is stopped before it is removed, so it counts as an unavailable voting member until the
            // removal.
            var during = adjustQuorumForAddedMember(cluster.quorum());
            return during.hasMajority() || removed.learner()
                    ? Optional.empty()
                    : Optional.of(createPlanningFailure(
                            "quorum-would-be-lost",
                            "the cluster would lose quorum without member " + removed.id() + " (" + removed.name()
                                    + "): " + during,
                            isHealthy(removed) && during.voters() == 2
                                    ? "to shrink a two-member cluster, run "
                                            + EtcdctlHints.formatCommand(
                                                    cluster.serving()
                                                            .values()
                                                            .iterator()
                                                            .next(),
                                                    "member remove " + removed.id())
                                            + " while both members are up, and then stop the removed member"
                                    : "start the members that are down, or add another member, before you"
                                            + " remove this member"));
        }

        /** Returns whether a member has a leader. The cluster view cannot tell, because it omits the host to remove. */
        private boolean isHealthy(ClusterMember member) {
            return context.cluster()
                    .memberStatuses()
                    .anyMatch(status -> status.memberId().equals(member.id())
                            && status.leaderId().isPresent());
        }

        /** Adjusts the quorum calculation to include an etcd member that an earlier step started on a new host. */
        private LiveEtcdCluster.Quorum adjustQuorumForAddedMember(LiveEtcdCluster.Quorum current) {
            return context.site().hosts().values().stream().anyMatch(newHost -> !isMemberStopped(newHost.predicted()))
                    ? current.withAddedMember()
                    : current;
        }

        private boolean isMemberStopped(HostFacts facts) {
            var state = context.getPredictedStateOf(facts.host());
            return switch (facts.member().orElseThrow().source()) {
                case MemberConfigSource.SystemdUnitSource unit -> !state.isUnitRunning(unit.unit());
                case MemberConfigSource.StaticPodSource pod ->
                    !state.exists(pod.manifest().path());
            };
        }

        private StepPlan planRemoval(ClusterMember removed, LiveEtcdCluster cluster) {
            var chosen = LeastDisruptiveHostSelector.choosePreferredHost(
                    context.stepHosts(),
                    name -> cluster.serving().containsValue(context.cluster().of(name))
                                    && findEtcdctl(name).isPresent()
                            ? LeastDisruptiveHostSelector.computeHostPriority(
                                    context.cluster().of(name))
                            : LeastDisruptiveHostSelector.NONE);
            if (chosen.isEmpty()) {
                return createPlanningFailure(
                        "no-etcdctl",
                        "no host with a healthy member has etcdctl, or can run etcdctl from the etcd image",
                        "install etcdctl on a host with a healthy member (Debian package: etcd-client)");
            }
            if (!context.host().equals(chosen.get())) {
                return createPlanBuilder(cluster)
                        .routineNote(Optional.of("runs once, on " + chosen.get()))
                        .build();
            }
            var after = adjustQuorumForAddedMember(cluster.computeQuorumWithoutMembers(removed::equals));
            return buildPlan(
                    RemoveMember.buildRemoval(
                            cluster,
                            List.of(removed),
                            cluster.buildConnection(
                                    context.facts().member().orElseThrow(),
                                    findEtcdctl(chosen.get()).orElseThrow())),
                    buildPlanNotes(removed, cluster, after),
                    cluster);
        }

        /**
         * Builds this host's plan. The {@code initial_cluster} output is set on every host, because later steps may
         * need it on any of them.
         */
        private StepPlan buildPlan(List<Action> actions, List<String> notes, LiveEtcdCluster cluster) {
            return createPlanBuilder(cluster).actions(actions).notes(notes).build();
        }

        private StepPlan.PlannedActions.Builder createPlanBuilder(LiveEtcdCluster cluster) {
            var initial = cluster.buildInitialCluster(findMembers(cluster)).toString();
            return StepPlan.PlannedActions.builder().outputs(Map.of("initial_cluster", initial));
        }

        private List<String> buildPlanNotes(
                ClusterMember removed, LiveEtcdCluster cluster, LiveEtcdCluster.Quorum after) {
            return List.of(
                    cluster.describeMembers(),
                    "while " + LiveEtcdCluster.formatMemberName(removed) + " is stopped: "
                            + adjustQuorumForAddedMember(cluster.quorum()) + "; after: " + after);
        }

        private Optional<EtcdTool.EtcdBinary> findEtcdctl(String name) {
            var facts = context.cluster().of(name);
            return facts.member().flatMap(member -> EtcdctlLocator.find(facts, member));
        }

        private StepPlan createPlanningFailure(String code, String summary, String hint) {
            return StepPlan.PlanningFailure.createFailure(Problem.onCommandLine(code, summary, hint));
        }
    }
}
