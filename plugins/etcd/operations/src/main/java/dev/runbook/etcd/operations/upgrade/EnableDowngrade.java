package dev.runbook.etcd.operations.upgrade;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MaintenanceAction;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.util.List;

/**
 * Lowers the cluster version and waits until every member has migrated its storage to that version. etcd completes
 * the downgrade automatically once all members run that version.
 *
 * @param version the target version as MAJOR.MINOR
 */
@StoredName("etcd.enable-downgrade")
record EnableDowngrade(EtcdctlConnection clusterAccess, String version) implements MaintenanceAction {
    @Override
    public String describe() {
        return "enable the downgrade to " + version + " and wait for all members to migrate their storage";
    }

    @Override
    public String describeProgress() {
        return "enabling the downgrade to " + version;
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return RollbackStrategy.ofActions(new CancelDowngrade(clusterAccess));
    }

    @Override
    public ShellCall call() {
        return UpgradeScript.SCRIPT.call("rb_enable_downgrade", version);
    }

    @Override
    public ActionResult simulateRequest(SimulatedCluster cluster, String clusterId, List<String> alarms) {
        return cluster.versions().enableDowngrade(clusterId, version);
    }
}
