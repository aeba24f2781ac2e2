package dev.runbook.etcd.cluster.etcdctl;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;

import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.util.List;

/** An etcdctl operation that leaves the member list unchanged. Its simulation fails if the cluster has no quorum. */
public interface MaintenanceAction extends EtcdctlAction {
    /**
     * Applies the operation to a simulated cluster whose first endpoint responds and has a leader.
     *
     * @param alarms the active alarms, in the form {@code NOSPACE 8e9e05c52164694d}
     */
    ActionResult simulateRequest(SimulatedCluster cluster, String clusterId, List<String> alarms);

    @Override
    default ActionResult simulateOn(SimulatedControlPlane host) {
        try (var member = host.createMemberClient(clusterAccess().members().getFirst())) {
            var alarms = member.listAlarms();
            return simulateRequest(host.cluster(), member.readStatus().clusterId(), alarms);
        } catch (MemberUnreachableException e) {
            return createFailedResult(String.valueOf(e.getMessage()));
        }
    }
}
