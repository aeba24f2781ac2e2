package dev.runbook.etcd.cluster.etcdctl;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.SimulatedMembership;
import java.util.Optional;

/**
 * A change to a cluster's member list or leader. A new member is identified by its peer URLs, because etcd assigns the
 * ID only when the member is added.
 */
public interface MembershipAction extends EtcdctlAction {
    /** Returns whether the action makes the member on its host a voting member. */
    default boolean addsVoter() {
        return false;
    }

    /** Returns the ID of the member that the action removes, if that member existed before the run. */
    default Optional<String> findRemovedMemberId() {
        return Optional.empty();
    }

    /** Applies the change to a simulated cluster that has a leader. */
    ActionResult simulateChange(SimulatedCluster cluster, SimulatedMembership.ClusterState state);

    /** Returns whether a simulated member's status shows that no change is needed, even without a leader. */
    default boolean isAlreadyDone(EtcdMemberClient.MemberStatusReport status) {
        return false;
    }

    @Override
    default ActionResult simulateOn(SimulatedControlPlane host) {
        var cluster = host.cluster();
        var reason = "";
        for (var access : clusterAccess().members()) {
            try {
                var status = host.createMemberClient(access).readStatus();
                if (isAlreadyDone(status)) {
                    return createUnchangedResult();
                }
                if (status.leaderId().isPresent()) {
                    var result = simulateChange(cluster, cluster.beginMembershipChange(status.clusterId()));
                    cluster.stopRemovedMembers();
                    return result;
                }
                reason = "etcdserver: no leader";
            } catch (MemberUnreachableException e) {
                reason = String.valueOf(e.getMessage());
            }
        }
        return createFailedResult(reason);
    }
}
