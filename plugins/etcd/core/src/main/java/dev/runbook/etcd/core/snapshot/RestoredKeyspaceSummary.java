package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.store.Crc32c;
import dev.runbook.etcd.core.store.KeyRevision;
import java.util.OptionalLong;

/**
 * The properties of a restored key-value store that determine its HashKV. One pass over the snapshot is enough to
 * predict the hash for any revision bump.
 *
 * <p>HashKV is the CRC-32C of the bucket name {@code key}, followed by the entries of that bucket that survive
 * compaction. The hash is the same from etcd 3.4.23 to 3.7 (etcd: server/storage/mvcc/hash.go, and
 * etcdutl/snapshot/v3_snapshot.go for the bump).
 *
 * @param lastEntryRevision the main revision of the last entry, or 0 if there are no entries. A bump is added to this
 *     revision.
 * @param compactRevision the compact revision of a member that starts from this data, or -1 if the store was never
 *     compacted
 * @param liveKeys the number of keys visible to clients, which excludes deleted keys and the bump record
 * @param unbumpedHash the HashKV after a restore without a bump, from 0 to 2^32 - 1
 * @param liveHash the CRC-32C of {@code key} and the newest entry of each live key, from 0 to 2^32 - 1
 */
public record RestoredKeyspaceSummary(
        long lastEntryRevision, long compactRevision, long liveKeys, long unbumpedHash, long liveHash) {
    public RestoredKeyspaceSummary {
        if (lastEntryRevision < 0 || compactRevision < -1 || liveKeys < 0) {
            throw new IllegalArgumentException("revisions and key counts must not be negative");
        }
    }

    /** Summarizes the keyspace that a restore would produce, in one pass over the {@code key} bucket. */
    public static RestoredKeyspaceSummary computeFromSnapshot(SnapshotFile snapshot) throws InvalidSnapshotException {
        return KeyspaceView.openAtLatestRevision(snapshot).restoredKeyspaceSummary();
    }

    /**
     * Predicts the HashKV of the restored cluster.
     *
     * <p>With a bump, the hash depends only on the live keys, regardless of compaction progress. Without a bump,
     * members may report a different hash if there are no live keys, because etcd then hashes the entries that
     * compaction has not yet deleted.
     *
     * @param bump the number of revisions to add ({@code --bump-revision} with {@code --mark-compacted}), or empty to
     *     use neither flag
     * @throws IllegalArgumentException if the bump is not positive or the resulting revision exceeds 2^63 - 1
     */
    public ExpectedHashKv predictHashKv(OptionalLong bump) {
        if (bump.isEmpty()) {
            // A store's revision is at least 1 and is never below its compact revision.
            return new ExpectedHashKv(
                    Math.max(Math.max(lastEntryRevision, 1), compactRevision), compactRevision, unbumpedHash);
        }
        if (bump.getAsLong() <= 0 || lastEntryRevision > Long.MAX_VALUE - bump.getAsLong()) {
            throw new IllegalArgumentException(
                    "the revision bump must be positive and the resulting revision must not exceed 2^63 - 1, but the"
                            + " bump is "
                            + bump.getAsLong());
        }
        KeyRevision bumped = new KeyRevision(lastEntryRevision + bump.getAsLong(), 0, false);
        // The compact revision can exceed the last entry's revision if compaction removed the newest entries.
        long compacted = Math.max(bumped.main(), compactRevision);
        return new ExpectedHashKv(compacted, compacted, Crc32c.extendChecksum(liveHash, bumped.toBytes()));
    }
}
