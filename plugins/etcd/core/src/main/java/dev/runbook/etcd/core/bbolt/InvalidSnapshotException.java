package dev.runbook.etcd.core.bbolt;

import java.nio.file.Path;

/**
 * Thrown when a file cannot be read as an etcd snapshot. The message is a single line that names the file, the problem
 * and its position.
 */
public final class InvalidSnapshotException extends Exception {
    private final transient FailureReason fault;

    public InvalidSnapshotException(Path file, FailureReason fault) {
        super(file + ": " + fault.describeProblem());
        this.fault = fault;
    }

    public FailureReason reason() {
        return fault;
    }

    public sealed interface FailureReason {
        /** Returns a one-line description of the problem, without the name of the snapshot file. */
        default String describeProblem() {
            return switch (this) {
                case UnreadableFileReason(String reason) -> "the snapshot cannot be read: " + reason;
                case NonRegularFileReason(String kind) -> "the path refers to a " + kind + ", not a snapshot file";
                case EmptyFileReason() -> "the snapshot is empty (0 bytes)";
                case TruncatedFileReason(long size, long expected, String evidence) ->
                    "the snapshot is truncated to " + size + " of at least " + expected + " bytes ("
                            + (expected == 0 ? 0 : size * 100 / expected) + "%); " + evidence;
                case InvalidSizeReason(long size) ->
                    "the snapshot has an invalid size of " + size
                            + " bytes, so it was truncated or has extra data appended. A valid file contains a whole"
                            + " number of pages, followed by a 32-byte SHA-256 checksum unless it is a copy of"
                            + " member/snap/db. Copy the file again";
                case CompressedFileReason(String format, String command) ->
                    "the snapshot is compressed with " + format + "; decompress it first with `" + command + "`";
                case EncryptedFileReason(String format, String command) ->
                    "the snapshot is encrypted with " + format + "; decrypt it first with `" + command + "`";
                case EtcdctlLogOutputReason() ->
                    "the file contains only the success message of etcdctl, not a snapshot. `etcdctl snapshot save"
                            + " /dev/stdout` does not write the snapshot to the pipe, but to a regular file that"
                            + " replaces /dev/stdout. To recover the snapshot, copy that file before the host restarts."
                            + " For a container, copy /proc/PID/root/dev/stdout before the container exits";
                case InvalidMagicNumberReason(String found) ->
                    "the file is not an etcd snapshot because it is not a bbolt database: " + found;
                case InvalidMetaPageReason(String firstMeta, String secondMeta) ->
                    "the snapshot has two corrupt meta pages: " + firstMeta + "; " + secondMeta;
                case MissingBucketReason(String missingBucket) ->
                    "the file is not an etcd snapshot because the bbolt database has no bucket '" + missingBucket + "'";
                case CorruptPageReason(long page, long offset, String detail) ->
                    "the snapshot is corrupt at page " + page + " (byte " + offset + "): " + detail;
                case MissingRevisionReason(long revision, long compacted, long last) ->
                    "the snapshot does not contain revision " + revision + ": "
                            + (compacted < 0 ? "" : "it was compacted at revision " + compacted + ", and ")
                            + "the last revision is " + last;
                case ConcurrentModificationReason(String reason) ->
                    "the snapshot could not be read because the file was modified during the read or the disk failed: "
                            + reason;
            };
        }
    }

    /** The snapshot file does not exist or is not readable. */
    public record UnreadableFileReason(String reason) implements FailureReason {}

    public record NonRegularFileReason(String kind) implements FailureReason {}

    public record EmptyFileReason() implements FailureReason {}

    /** The snapshot file is shorter than expected. The actual and minimum sizes are in bytes. */
    public record TruncatedFileReason(long size, long expected, String evidence) implements FailureReason {}

    /** All pages are present, but the bytes after the last page are not a valid checksum trailer. */
    public record InvalidSizeReason(long size) implements FailureReason {}

    /** The snapshot file is compressed, typically by a backup script. */
    public record CompressedFileReason(String format, String command) implements FailureReason {}

    /** The snapshot file is encrypted, either by a backup runbook or by a script. */
    public record EncryptedFileReason(String format, String command) implements FailureReason {}

    /**
     * The file contains only etcdctl's success message instead of a snapshot (findings/etcdctl-snapshot-to-stdout.sh).
     */
    public record EtcdctlLogOutputReason() implements FailureReason {}

    /** Neither meta page has bbolt's magic number. */
    public record InvalidMagicNumberReason(String found) implements FailureReason {}

    /** The file has bbolt's magic number but no valid meta page. */
    public record InvalidMetaPageReason(String firstMeta, String secondMeta) implements FailureReason {}

    /** The file is a bbolt database that was not written by etcd. */
    public record MissingBucketReason(String missingBucket) implements FailureReason {}

    /** A corrupt page, identified by its zero-based number and by a byte offset from the start of the file. */
    public record CorruptPageReason(long page, long offset, String detail) implements FailureReason {}

    /**
     * The snapshot does not contain the requested revision. {@code compacted} is the compaction revision, or -1 if the
     * key-value store was never compacted.
     */
    public record MissingRevisionReason(long revision, long compacted, long last) implements FailureReason {}

    /** The file was truncated, or its disk failed, while the file was being read. */
    public record ConcurrentModificationReason(String reason) implements FailureReason {}
}
