package dev.runbook.etcd.history.archive;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Sets up the continuous backup on the hosts. */
public final class ArchiveCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(new ArchiveSettingsStep());
    }
}
