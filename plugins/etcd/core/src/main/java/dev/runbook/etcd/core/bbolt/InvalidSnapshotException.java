package dev.runbook.etcd.core.bbolt;

import java.nio.file.Path;

/**
 * Thrown when a file cannot be read as an etcd snapshot. The message is a single line that names the file, the problem
 * and its position.
 */
public final class InvalidSnapshotException extends Exception {
    private final String reason;

    public InvalidSnapshotException(Path file, String reason) {
        super(file + ": " + reason);
        this.reason = reason;
    }

    public static InvalidSnapshotException forUnreadableFile(Path file, String cause) {
        return new InvalidSnapshotException(file, "the snapshot cannot be read: " + cause);
    }

    /** Returns the exception for a bbolt database that was not written by etcd. */
    public static InvalidSnapshotException forMissingBucket(Path file, String bucket) {
        return new InvalidSnapshotException(
                file, "the file is not an etcd snapshot because the bbolt database has no bucket '" + bucket + "'");
    }

    /** Returns a one-line description of the problem, without the name of the snapshot file. */
    public String reason() {
        return reason;
    }
}
