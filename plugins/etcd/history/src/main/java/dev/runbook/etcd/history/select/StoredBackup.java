package dev.runbook.etcd.history.select;

import com.google.common.collect.Comparators;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;

/**
 * The properties of a backup that retention decisions are based on.
 *
 * @param size the total size of the backup's objects in bytes
 * @param isCurrent false if the cluster had split, and the backup is not known to be of the current side
 */
public record StoredBackup(BackupName name, long size, IntegrityStatus condition, boolean isCurrent) {

    /** Combines two copies of this backup in different directories. The better copy decides how long both are kept. */
    StoredBackup mergeWith(StoredBackup copy) {
        return new StoredBackup(
                name, size + copy.size, Comparators.max(condition, copy.condition), isCurrent || copy.isCurrent);
    }

    boolean isComplete() {
        return condition != IntegrityStatus.INCOMPLETE;
    }

    boolean isCompleteWithoutFailedCheck() {
        return condition == IntegrityStatus.COMPLETE || condition == IntegrityStatus.VERIFIED;
    }
}
