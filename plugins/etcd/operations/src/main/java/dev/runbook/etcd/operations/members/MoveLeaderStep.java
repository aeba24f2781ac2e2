package dev.runbook.etcd.operations.members;

import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepPlan.PlannedActions;
import dev.runbook.etcd.cluster.binaries.EtcdctlLocator;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MoveLeader;
import dev.runbook.etcd.cluster.facts.MemberStatusResult.ClusterMember;
import dev.runbook.etcd.cluster.planning.ControlPlaneContext;
import dev.runbook.etcd.cluster.planning.ControlPlaneStep;
import dev.runbook.etcd.cluster.planning.LiveEtcdCluster;
import java.util.List;

/** Transfers leadership away from a host's etcd member before that member stops. */
public final class MoveLeaderStep extends ControlPlaneStep<MoveLeaderStep.Parameters> {
    public record Parameters() {}

    public MoveLeaderStep() {
        super(
                "move-leader",
                Parameters.class,
                "If the host's member is the leader, transfers leadership to another member, so that no election"
                        + " interrupts writes when the member stops.");
    }

    @Override
    public StepPlan plan(Parameters parameters, ControlPlaneContext context) {
        if (context.facts().member().isEmpty()) {
            return context.reportMissingComponent("no etcd member is configured on this host");
        }
        var status = context.facts().findMemberStatusIfLeaderKnown();
        if (status.isEmpty()) {
            return PlannedActions.noOp(
                    "no leadership transfer is needed, because this host has no running etcd member that reports a"
                            + " leader");
        }
        var member = context.facts().member().orElseThrow();
        return LiveEtcdCluster.planStepWithLiveCluster(context, cluster -> {
            var next = cluster.members().stream()
                    .filter(peer -> !peer.id().equals(status.get().memberId()))
                    .filter(peer -> !peer.learner() && cluster.isServing(peer))
                    .findFirst()
                    .map(ClusterMember::id);
            var etcdctl = EtcdctlLocator.find(context.facts(), member);
            // The leadership transfer can be skipped, because a leader also transfers leadership when it stops.
            if (next.isEmpty()) {
                return context.reportMissingComponent(
                        "leadership is not transferred, because no other member can become the leader");
            }
            if (etcdctl.isEmpty()) {
                return context.reportMissingComponent(
                        "leadership is not transferred, because etcdctl is not available on this host");
            }
            var access = new EtcdctlConnection(etcdctl.get(), List.of(member.access()));
            return PlannedActions.of(List.of(new MoveLeader(access, status.get().memberId(), next.get())));
        });
    }
}
