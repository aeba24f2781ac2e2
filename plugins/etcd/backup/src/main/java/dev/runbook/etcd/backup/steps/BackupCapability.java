package dev.runbook.etcd.backup.steps;

import dev.runbook.api.step.StepType;
import dev.runbook.etcd.backup.actions.BackupAction;
import dev.runbook.etcd.backup.actions.SaveSnapshot;
import dev.runbook.etcd.backup.actions.StreamSnapshot;
import dev.runbook.etcd.cluster.Capability;
import java.util.List;

/** Saves snapshots and the hosts' files. */
public final class BackupCapability implements Capability {
    @Override
    public List<StepType<?>> steps() {
        return List.of(new SnapshotStep(), new BackupPkiStep(), new ArchiveSettingsStep());
    }

    @Override
    public List<Class<?>> storedTypes() {
        return List.of(BackupAction.class, StreamSnapshot.class, SaveSnapshot.class);
    }
}
