package dev.runbook.etcd.operations.maintenance;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.etcdctl.EtcdctlConnection;
import dev.runbook.etcd.cluster.etcdctl.MaintenanceAction;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;

/** Compacts the key history up to a revision and waits until the member has freed the database pages. */
@StoredName("etcd.compact")
record CompactHistory(EtcdctlConnection clusterAccess, long revision, Duration deadline) implements MaintenanceAction {
    @Override
    public String describe() {
        return "compact the key history up to revision " + revision;
    }

    @Override
    public String describeProgress() {
        return "compacting";
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return new RollbackStrategy.PermanentChange("the history before revision " + revision
                + " may have been compacted; current key values are unchanged");
    }

    @Override
    public ShellCall call() {
        return MaintenanceScript.SCRIPT.call("rb_compact", Long.toString(revision));
    }

    /** Changes nothing, because a simulated store has no database pages to free. */
    @Override
    public ActionResult simulateRequest(SimulatedCluster cluster, String clusterId, List<String> alarms) {
        return createSuccessResult();
    }
}
