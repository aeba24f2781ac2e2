package dev.runbook.etcd.operations.restore;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Restores a snapshot, and creates one from a member's data or log. */
public final class RestoreCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(
                new RestoreStep(),
                new SwitchDataDirectoryStep(),
                new RestoreDrillStep(),
                new RecoverMemberDataStep(),
                new ReplayStep());
    }
}
