package dev.runbook.etcd.core.copies;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The evidence by which one copy of etcd's data is compared with another. Only hashes and sampled writes can show that
 * two copies have a common history. IDs, terms and revisions cannot, because a cluster that starts with empty
 * directories has the old IDs and counts from the beginning.
 *
 * <p>A compaction erases overwritten and deleted keys. The comparison cannot detect a difference in those keys, and a
 * sample can miss a difference in a single key.
 *
 * @param clusterId the ID in hexadecimal, or an empty string if it is unknown
 * @param revision the revision that the copy is known to contain
 * @param highestRevision the highest revision that the copy may contain once its write-ahead log is applied
 * @param log the end of the copy's Raft log
 * @param writes the sampled writes, or empty if none could be sampled, as for a backup from an earlier version
 */
public record DataFingerprint(
        String clusterId,
        long revision,
        long highestRevision,
        Optional<LogPosition> log,
        Optional<KvHash> hash,
        Optional<List<SampledWrite>> writes) {
    /** The smallest number of revisions that a restore adds by default. */
    public static final long RESTORE_BUMP = 1_000_000;

    /** A position in a Raft log. */
    public record LogPosition(long term, long index) {
        /** Orders logs as a Raft election does. */
        public static final Comparator<LogPosition> ORDER =
                Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);
    }

    /** A hash of all keys. Two hashes are comparable only if both revisions are equal. */
    public record KvHash(long revision, long compactRevision, long value) {
        public boolean isComparableWith(KvHash other) {
            return revision == other.revision && compactRevision == other.compactRevision;
        }
    }

    /** Returns the fingerprint of a copy of which only the revision is known. */
    public static DataFingerprint ofRevision(String clusterId, long revision) {
        return new DataFingerprint(clusterId, revision, revision, Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** Returns the evidence about the database alone. The entries that only a log has may never have been committed. */
    public DataFingerprint withoutLog() {
        return new DataFingerprint(clusterId, revision, revision, Optional.empty(), hash, writes);
    }

    public DataRelation compareWith(DataFingerprint other) {
        if (compareHashes(other).equals(Optional.of(false))
                || listWrites().stream()
                        .anyMatch(write -> other.listWrites().stream().anyMatch(write::contradicts))
                || hasLogWithoutWritesOf(other)
                || other.hasLogWithoutWritesOf(this)) {
            return DataRelation.DIVERGED;
        }
        boolean covers = covers(other);
        boolean isCovered = other.covers(this);
        if (covers && isCovered) {
            return DataRelation.SAME;
        }
        return covers ? DataRelation.CONTINUES : isCovered ? DataRelation.PRECEDES : DataRelation.UNKNOWN;
    }

    /**
     * Returns whether this copy must not replace the other copy unless the operator decides so. An unknown relation
     * counts, except if the other copy has no samples. Revisions are then the only evidence that there will ever be.
     */
    public boolean mayLackWritesOf(DataFingerprint other) {
        return switch (compareWith(other)) {
            case SAME, CONTINUES -> false;
            case PRECEDES, DIVERGED -> true;
            case UNKNOWN -> other.writes.isPresent() || other.isAheadOf(this);
        };
    }

    /** Returns whether this copy is shown to have the last write of the other copy. An earlier write survives a rollback too. */
    public boolean hasLastWriteOf(DataFingerprint other) {
        return !mayLackWritesOf(other)
                && (compareHashes(other).orElse(false)
                        || other.findLastWrite().map(listWrites()::contains).orElse(true));
    }

    /** Returns whether this copy has come further than the other copy. That does not show a common history. */
    public boolean isAheadOf(DataFingerprint other) {
        return revision > other.highestRevision
                || (highestRevision > other.revision && hasLogOf(other) && !other.hasLogOf(this));
    }

    /** Returns whether a restore with a new token and a revision bump has replaced the other copy by this copy. */
    public boolean isRestoreAfter(DataFingerprint other) {
        return !clusterId.equals(other.clusterId)
                && revision > Math.max(other.revision, RESTORE_BUMP)
                && (sharesWriteWith(other) || revision - other.revision >= RESTORE_BUMP);
    }

    /** Returns whether the copies have a common origin. They may have diverged since. */
    public boolean sharesWriteWith(DataFingerprint other) {
        return listWrites().stream().anyMatch(other.listWrites()::contains);
    }

    /** Returns whether the copy is known to have never stored a key. */
    public boolean hasNeverStoredKey() {
        return highestRevision <= 1 && writes.isPresent();
    }

    public List<SampledWrite> listWrites() {
        return writes.orElse(List.of());
    }

    private Optional<SampledWrite> findLastWrite() {
        return listWrites().stream().max(Comparator.comparingLong(SampledWrite::revision));
    }

    /** Returns whether this copy has come at least as far as the other copy. That does not show a common history. */
    public boolean reaches(DataFingerprint other) {
        return revision >= other.highestRevision || (highestRevision >= other.revision && hasLogOf(other));
    }

    private boolean covers(DataFingerprint other) {
        // A restore keeps the early writes and may drop the later ones, so after a restore only the last write counts.
        boolean agrees = clusterId.equals(other.clusterId)
                ? sharesWriteWith(other)
                : other.findLastWrite().filter(listWrites()::contains).isPresent();
        return reaches(other) && (agrees || compareHashes(other).orElse(false) || other.hasNeverStoredKey());
    }

    /** Returns whether the hashes are equal, or empty if they are not comparable. */
    private Optional<Boolean> compareHashes(DataFingerprint other) {
        return hash.flatMap(own -> other.hash.filter(own::isComparableWith).map(own::equals));
    }

    private boolean hasLogOf(DataFingerprint other) {
        return clusterId.equals(other.clusterId)
                && log.isPresent()
                && other.log.isPresent()
                && LogPosition.ORDER.compare(log.get(), other.log.get()) >= 0;
    }

    /** Within one history, a log that would win an election has every write that another member has applied. */
    private boolean hasLogWithoutWritesOf(DataFingerprint other) {
        return (writes.isPresent() || hash.isPresent()) && hasLogOf(other) && highestRevision < other.revision;
    }
}
