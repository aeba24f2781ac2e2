package dev.runbook.etcd.backup.retention;

import dev.runbook.etcd.backup.BackupName;

/**
 * The properties of a backup that retention decisions are based on.
 *
 * @param size the total size of the backup's objects in bytes
 * @param isCurrent false if the cluster had split, and the backup is not known to be of the current side
 */
public record StoredBackup(BackupName name, long size, IntegrityStatus condition, boolean isCurrent) {
    /** The integrity status of a backup, based on whether it is complete and on the result of its last check. */
    public enum IntegrityStatus {
        /** The backup's manifest is missing because an upload is in progress or was interrupted. */
        INCOMPLETE,
        /** The backup's last check failed. */
        CHECK_FAILED,
        /** The backup is complete but has never been checked. */
        COMPLETE,
        /** The backup's last check passed. */
        VERIFIED
    }

    boolean isComplete() {
        return condition != IntegrityStatus.INCOMPLETE;
    }

    boolean isCompleteWithoutFailedCheck() {
        return condition == IntegrityStatus.COMPLETE || condition == IntegrityStatus.VERIFIED;
    }
}
