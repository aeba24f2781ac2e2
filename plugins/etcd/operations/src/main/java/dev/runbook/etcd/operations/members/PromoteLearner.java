package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MembershipAction;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedMembership;
import java.time.Duration;
import java.util.List;

/** Promotes a learner to a voting member as soon as the learner has caught up with the leader. */
@StoredName("member.promote")
public record PromoteLearner(EtcdctlConnection clusterAccess, String name, List<String> peerUrls, Duration deadline)
        implements MembershipAction {
    public PromoteLearner {
        peerUrls = List.copyOf(peerUrls);
    }

    @Override
    public String describe() {
        return "promote learner " + name + " to a voting member once it has caught up";
    }

    @Override
    public String describeProgress() {
        return "waiting for learner " + name + " to catch up";
    }

    /**
     * Returns a rollback strategy that removes the new member from the member list before the member is stopped.
     * Otherwise, a two-member cluster would lose quorum.
     */
    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(new RemoveAddedMember(clusterAccess, name, peerUrls));
    }

    @Override
    public boolean addsVoter() {
        return true;
    }

    @Override
    public ShellCall call() {
        return MembershipScript.SCRIPT.call("rb_promote_learner", String.join(",", peerUrls));
    }

    @Override
    public ActionResult simulateChange(SimulatedCluster cluster, SimulatedMembership.ClusterState state) {
        return cluster.memberLists().promoteLearner(state, peerUrls);
    }
}
