package dev.runbook.etcd.core.bbolt;

/**
 * The result of verifying the SHA-256 that {@code etcdctl snapshot save} appends to the file (etcd:
 * etcdutl/snapshot/v3_snapshot.go). All hashes are in lowercase hexadecimal.
 */
public sealed interface SnapshotChecksumResult {

    /** The SHA-256 at the end of the snapshot file matches the hash of the preceding bytes. */
    record TrailerVerified(String sha256) implements SnapshotChecksumResult {}

    /**
     * The file has no checksum trailer, as is the case for a copy of {@code member/snap/db}. Restoring such a file
     * requires {@code --skip-hash-check}.
     */
    record NoTrailer() implements SnapshotChecksumResult {}

    /** The snapshot data or its checksum was modified after the snapshot was saved. */
    record Mismatch(String stored, String computed) implements SnapshotChecksumResult {}

    /** The caller did not request checksum verification, so the integrity of the snapshot is unknown. */
    record NotChecked() implements SnapshotChecksumResult {}
}
