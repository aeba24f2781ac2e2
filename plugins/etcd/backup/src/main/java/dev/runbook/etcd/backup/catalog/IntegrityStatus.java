package dev.runbook.etcd.backup.catalog;

/** The integrity status of a backup, based on whether it is complete and on the result of its last check. The worst comes first. */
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
