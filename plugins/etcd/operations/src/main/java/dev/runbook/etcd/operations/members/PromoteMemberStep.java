package dev.runbook.etcd.operations.members;

import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepConditions.Precondition;
import dev.runbook.api.step.StepConditions.StepCategory;
import dev.runbook.api.step.StepPlan;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.model.ControlPlaneFlag;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import java.time.Duration;
import java.util.List;

/** Promotes a learner to a voting member once it has caught up with the leader. */
public final class PromoteMemberStep extends ControlPlaneStep<PromoteMemberStep.Parameters> {
    public record Parameters() {}

    public PromoteMemberStep() {
        super(
                "promote-member",
                Parameters.class,
                "Waits until the host's learner has caught up with the leader, and then promotes it to a voting"
                        + " member. The step timeout limits the wait (default 10m).");
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepCategory.CHANGES)
                .withPreconditions(Precondition.requireFalse(ControlPlaneFlag.MEMBER_STOPPED))
                .withStateFlagsToClear(ControlPlaneFlag.VERIFIED);
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        var member = context.facts().member();
        if (member.isEmpty()) {
            return context.reportMissingComponent("no etcd member is configured on this host");
        }
        var etcdctl = EtcdctlLocator.find(context.facts(), member.get());
        if (etcdctl.isEmpty()) {
            return StepPlan.PlanningFailure.createFailure(
                    EtcdctlLocator.createMissingEtcdctlProblem(context.facts(), "change the member list"));
        }
        return LiveEtcdCluster.planStepIgnoringMemberOnHost(
                context,
                context.host(),
                cluster -> StepPlan.PlannedActions.of(List.of(new PromoteLearner(
                        cluster.buildConnection(member.get(), etcdctl.get()),
                        member.get().name(),
                        member.get().peerUrls(),
                        context.computeTimeoutForDatabaseSize(Duration.ofMinutes(10))))));
    }
}
