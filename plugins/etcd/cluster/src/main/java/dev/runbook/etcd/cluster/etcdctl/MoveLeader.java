package dev.runbook.etcd.cluster.etcdctl;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedMembership;
import java.util.Optional;

/** Transfers leadership if the member {@code from} is the leader. Both member IDs are in hexadecimal. */
@StoredName("member.move-leader")
public record MoveLeader(EtcdctlConnection clusterAccess, String from, String to) implements MembershipAction {
    @Override
    public String describe() {
        return "transfer leadership to " + to + " if " + from + " is the leader";
    }

    @Override
    public String describeProgress() {
        return "transferring leadership to " + to;
    }

    /** Returns no undo, because the cluster works regardless of which member is the leader. */
    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.NONE;
    }

    @Override
    public ShellCall call() {
        return EtcdctlScript.SCRIPT.call("rb_move_leader", Long.toUnsignedString(Long.parseUnsignedLong(from, 16)), to);
    }

    @Override
    public boolean isAlreadyDone(EtcdMemberClient.MemberStatusReport status) {
        return !status.leaderId().equals(Optional.of(from));
    }

    @Override
    public ActionResult simulateChange(SimulatedCluster cluster, SimulatedMembership.ClusterState state) {
        cluster.setLeader(state.clusterId(), to);
        return createSuccessResult();
    }
}
