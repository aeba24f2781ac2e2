package dev.runbook.etcd.cluster.etcdctl;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.List;

/**
 * Tests writes by requesting a 5 s lease. Like any write, the request is subject to the quota and needs quorum, but
 * it creates no key and no revision.
 */
@StoredName("etcd.check-write-latency")
public record CheckWriteLatency(EtcdctlConnection clusterAccess, Duration within) implements MaintenanceAction {
    @Override
    public String describe() {
        return "wait until a write to " + clusterAccess.members().getFirst().url() + " takes less than "
                + within.toMillis() + " ms";
    }

    @Override
    public String describeProgress() {
        return "testing a write to etcd";
    }

    @Override
    public boolean changesHostState() {
        return false;
    }

    @Override
    public ShellCall call() {
        return EtcdctlScript.SCRIPT.call("rb_check_write_latency", Long.toString(within.toMillis()));
    }

    @Override
    public ActionResult simulateRequest(SimulatedCluster cluster, String clusterId, List<String> alarms) {
        return alarms.isEmpty()
                ? createSuccessResult()
                : createFailedResult("the test write to etcd was rejected because of alarm " + alarms.getFirst());
    }
}
