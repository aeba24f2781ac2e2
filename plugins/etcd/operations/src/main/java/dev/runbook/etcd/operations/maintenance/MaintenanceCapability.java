package dev.runbook.etcd.operations.maintenance;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Compacts and defragments the database, and disarms alarms. */
public final class MaintenanceCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(new CompactStep(), new DefragmentStep(), new DisarmAlarmStep());
    }
}
