package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MaintenanceAction;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.util.List;

/** Cancels a downgrade, so that the cluster version is again determined by the member versions. */
@StoredName("etcd.cancel-downgrade")
record CancelDowngrade(EtcdctlConnection clusterAccess) implements MaintenanceAction {
    @Override
    public String describe() {
        return "cancel the downgrade";
    }

    @Override
    public String describeProgress() {
        return "cancelling the downgrade";
    }

    @Override
    public ShellCall call() {
        return UpgradeScript.SCRIPT.call("rb_cancel_downgrade");
    }

    @Override
    public ActionResult simulateRequest(SimulatedCluster cluster, String clusterId, List<String> alarms) {
        return cluster.versions().cancelDowngrade(clusterId, cluster.members().keySet());
    }
}
