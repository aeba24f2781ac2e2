package dev.runbook.etcd.operations.members;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MembershipAction;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedMembership;
import java.util.List;

/** Removes a member that the run added. */
@StoredName("member.remove-added")
public record RemoveAddedMember(EtcdctlConnection clusterAccess, String name, List<String> peerUrls)
        implements MembershipAction {
    public RemoveAddedMember {
        peerUrls = List.copyOf(peerUrls);
    }

    @Override
    public String describe() {
        return "remove the newly added member " + name + " (" + String.join(", ", peerUrls) + ") from the member list";
    }

    @Override
    public String describeProgress() {
        return "removing " + name + " from the member list";
    }

    @Override
    public ShellCall call() {
        return MembershipScript.SCRIPT.call("rb_remove_member", peerUrls.getFirst());
    }

    @Override
    public ActionResult simulateChange(SimulatedCluster cluster, SimulatedMembership.ClusterState state) {
        return cluster.memberLists().removeAddedMember(state, peerUrls);
    }
}
