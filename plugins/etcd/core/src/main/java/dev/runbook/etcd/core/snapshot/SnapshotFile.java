package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.bbolt.BboltCursor;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.store.KeyRevision;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.nio.file.Path;

/**
 * An etcd snapshot opened for reading. The file is either the output of {@code etcdctl snapshot save} or a copy of a
 * stopped member's {@code member/snap/db}. Like the underlying {@link BboltFile}, this class is thread-safe.
 */
public final class SnapshotFile implements AutoCloseable {
    private final BboltFile database;

    private SnapshotFile(BboltFile database) {
        this.database = database;
    }

    /**
     * Opens a file and checks its meta pages, its size and the presence of etcd's buckets. The trailing SHA-256 is
     * verified only by {@link #summarize()}, because that requires reading the entire file.
     *
     * @throws InvalidSnapshotException if the file is not a readable snapshot
     */
    public static SnapshotFile open(Path path) throws InvalidSnapshotException {
        BboltFile database = BboltFile.open(path);
        try {
            return of(database);
        } catch (InvalidSnapshotException | RuntimeException | Error failure) {
            database.close();
            throw failure;
        }
    }

    /** Opens a snapshot from a bbolt database that is already open. Closing the snapshot closes the database. */
    public static SnapshotFile of(BboltFile database) throws InvalidSnapshotException {
        SnapshotFile opened = new SnapshotFile(database);
        opened.requireBucket("key");
        opened.requireBucket("meta");
        return opened;
    }

    public Path path() {
        return database.path();
    }

    public long size() {
        return database.size();
    }

    /** Returns the bbolt page size in bytes, which is a power of two. */
    public int pageSize() {
        return database.pageReader().meta().pageSize();
    }

    /** Returns the revision at which a member would start with this snapshot. Reads only a few pages. */
    public long readRevision() throws InvalidSnapshotException {
        return readWithCorruptionCheck(() -> {
            long revision = Math.max(1, readCompactRevision());
            BboltCursor cursor = requireBucket("key");
            cursor.skipToLastLeaf();
            while (cursor.next()) {
                revision = Math.max(revision, KeyRevision.readAt(cursor).main());
            }
            return revision;
        });
    }

    public SnapshotContents read() throws InvalidSnapshotException {
        return new SnapshotSummarizer(this, database).readWithChecksum();
    }

    /** Reads the snapshot without verifying its SHA-256, so changes made after it was saved go undetected. */
    public SnapshotContents readWithoutChecksum() throws InvalidSnapshotException {
        return new SnapshotSummarizer(this, database).read();
    }

    public SnapshotSummary summarize() throws InvalidSnapshotException {
        return read().summary();
    }

    /** Summarizes the snapshot without verifying its SHA-256. */
    public SnapshotSummary summarizeWithoutChecksum() throws InvalidSnapshotException {
        return readWithoutChecksum().summary();
    }

    /** Returns the HashKV that a member reports for a revision between the compact and latest revisions. */
    public ExpectedHashKv computeHashKv(long revision) throws InvalidSnapshotException {
        var store = KeyspaceView.openAtRevision(this, revision).restoredKeyspaceSummary();
        return new ExpectedHashKv(revision, store.compactRevision(), store.unbumpedHash());
    }

    /** Returns the memory-mapped snapshot file. Offsets are relative to the start of the file. */
    MemorySegment bytes() {
        return database.mappedBytes();
    }

    SegmentAllocator allocator() {
        return database.allocator();
    }

    void checkRevision(long revision, long compacted, long last) throws InvalidSnapshotException {
        if (revision < 1 || revision < compacted || revision > Math.max(last, Math.max(compacted, 1))) {
            throw new InvalidSnapshotException(
                    path(),
                    "the snapshot does not contain revision " + revision + ": "
                            + (compacted < 0 ? "" : "it was compacted at revision " + compacted + ", and ")
                            + "the last revision is " + last);
        }
    }

    /**
     * Returns the revision of the last scheduled compaction, or -1 if there was none. A member completes a scheduled
     * compaction at startup.
     */
    long readCompactRevision() throws InvalidSnapshotException {
        long compacted = -1;
        BboltCursor cursor = requireBucket("meta");
        while (cursor.next()) {
            String name = MappedMemoryReader.decodeUtf8(cursor.key());
            if (name.equals("scheduledCompactRev") || name.equals("finishedCompactRev")) {
                compacted = Math.max(compacted, KeyRevision.readMainRevision(cursor));
            }
        }
        return compacted;
    }

    BboltCursor requireBucket(String name) throws InvalidSnapshotException {
        return database.findBucket(name).orElseThrow(() -> InvalidSnapshotException.forMissingBucket(path(), name));
    }

    <T> T readWithCorruptionCheck(BboltFile.ReadOperation<T> read) throws InvalidSnapshotException {
        return database.readWithCorruptionCheck(read);
    }

    /** Unmaps the snapshot file, which invalidates all views of its keys. */
    @Override
    public void close() {
        database.close();
    }

    /**
     * The summary and the keys that are collected in one pass over an etcd snapshot.
     *
     * @param keys a view of the keys, which is valid while the file is open
     */
    public record SnapshotContents(SnapshotSummary summary, KeyspaceView keys) {}
}
