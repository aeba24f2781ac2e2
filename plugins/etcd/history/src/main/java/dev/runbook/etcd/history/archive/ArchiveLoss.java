package dev.runbook.etcd.history.archive;

import java.time.Instant;

/** History that the archive on one host has lost before it expired. Times are those of that host. */
public sealed interface ArchiveLoss {
    /** The reason for which an archiver deletes history early. */
    enum Reason {
        SIZE_LIMIT,
        /** etcd lacked the room to write. */
        DISK_FULL
    }

    record Deletion(Instant time, Reason reason, long firstRevision, long lastRevision) implements ArchiveLoss {}

    /** A file whose checksum is wrong. The path is absolute. */
    record Damage(String path) implements ArchiveLoss {}
}
