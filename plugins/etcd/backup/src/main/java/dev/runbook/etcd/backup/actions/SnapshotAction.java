package dev.runbook.etcd.backup.actions;

import dev.runbook.etcd.backup.BackupSide;
import java.util.Optional;

/** An action that saves a snapshot. */
public interface SnapshotAction {
    /** Returns the side that is saved. It may be empty if the cluster has not split, and is empty for a safety snapshot. */
    Optional<BackupSide> side();
}
