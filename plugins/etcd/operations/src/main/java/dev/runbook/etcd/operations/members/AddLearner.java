package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MembershipAction;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedMembership;
import java.util.List;

/**
 * Adds an etcd member as a non-voting learner, so that quorum does not depend on the new member while it catches up
 * with the leader.
 */
@StoredName("member.add-learner")
public record AddLearner(EtcdctlConnection clusterAccess, String name, List<String> peerUrls)
        implements MembershipAction {
    public AddLearner {
        peerUrls = List.copyOf(peerUrls);
    }

    @Override
    public String describe() {
        return "add " + name + " (" + String.join(", ", peerUrls) + ") to the member list as a learner";
    }

    @Override
    public String describeProgress() {
        return "adding " + name + " to the member list";
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(new RemoveAddedMember(clusterAccess, name, peerUrls));
    }

    @Override
    public ShellCall call() {
        return MembershipScript.SCRIPT.call("rb_add_learner", name, String.join(",", peerUrls));
    }

    @Override
    public ActionResult simulateChange(SimulatedCluster cluster, SimulatedMembership.ClusterState state) {
        return cluster.memberLists().addLearner(state, peerUrls);
    }
}
