package dev.runbook.etcd.cluster.etcdctl;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createPreconditionFailedResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;
import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createUnchangedResult;

import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.simulation.SimulatedCluster;
import java.util.List;

/** Disarms the NOSPACE alarm. Fails if another alarm is active, because etcdctl disarms all alarms at once. */
@StoredName("etcd.disarm-nospace")
public record DisarmNoSpaceAlarm(EtcdctlConnection clusterAccess) implements MaintenanceAction {
    @Override
    public String describe() {
        return "disarm the NOSPACE alarm";
    }

    @Override
    public String describeProgress() {
        return "disarming the NOSPACE alarm";
    }

    @Override
    public RollbackStrategy rollbackStrategy() {
        return new RollbackStrategy.PermanentChange(
                "a rollback does not raise a disarmed NOSPACE alarm again; etcd raises the alarm when a database"
                        + " is full");
    }

    @Override
    public ShellCall call() {
        return EtcdctlScript.SCRIPT.call("rb_disarm_no_space");
    }

    @Override
    public ActionResult simulateRequest(SimulatedCluster cluster, String clusterId, List<String> alarms) {
        if (!alarms.stream().allMatch(alarm -> alarm.startsWith("NOSPACE"))) {
            return createPreconditionFailedResult("a CORRUPT alarm is active and would also be disarmed");
        }
        cluster.setAlarms(List.of());
        return alarms.isEmpty() ? createUnchangedResult() : createSuccessResult();
    }
}
