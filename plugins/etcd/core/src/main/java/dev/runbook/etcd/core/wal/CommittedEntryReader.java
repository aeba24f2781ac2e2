package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.store.ProtobufView;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Follows a growing write-ahead log, and passes on each entry once that entry is known to be committed. Only the
 * uncommitted entries are held in memory. The consumer recognizes a gap by the indexes.
 */
public final class CommittedEntryReader {
    @FunctionalInterface
    public interface EntryConsumer {
        void accept(RaftEntry entry) throws IOException;
    }

    /** The number of bytes that complete records have taken up, and what follows them. */
    public record Progress(int bytes, WalRecordReader.Result stop) {}

    private final long clusterId;
    private final Deque<RaftEntry> uncommitted = new ArrayDeque<>();
    private long crc;
    private long committedIndex;
    private long lastIndex;
    private long lastTerm;

    public CommittedEntryReader(long clusterId) {
        this.clusterId = clusterId;
    }

    /** Reads the next records. The bytes must start with a record, and must not change afterwards. */
    public Progress read(MemorySegment bytes, EntryConsumer consumer) throws IOException {
        var records = new WalRecordReader(bytes, crc);
        var result = records.advance();
        try {
            for (; result == WalRecordReader.Result.RECORD; result = records.advance()) {
                addRecord(records.type(), records.data(), consumer);
            }
        } catch (CorruptPageException e) {
            throw new LogGapException("a record after Raft index " + lastIndex + " is malformed");
        }
        crc = records.crc();
        return new Progress((int) records.offset(), result);
    }

    private void addRecord(int type, ProtobufView data, EntryConsumer consumer) throws IOException {
        if (type == WalFrame.METADATA && data.getLong(2) != clusterId) {
            throw new LogGapException("the log belongs to another cluster");
        } else if (type == WalFrame.ENTRY) {
            addEntry(new RaftEntry(data));
        } else if (data.getBytes(4).byteSize() > 0) {
            // The checksum does not cover the type.
            throw new LogGapException("an entry has the type of another record");
        } else if (type == WalFrame.STATE && data.getLong(3) <= lastIndex) {
            commit(data.getLong(3), consumer);
        } else if (type == WalFrame.SNAPSHOT && isFromLeader(data.getLong(1), data.getLong(2))) {
            uncommitted.clear();
            lastIndex = data.getLong(1);
            lastTerm = data.getLong(2);
        }
    }

    /** A member's own snapshots refer to entries in its log. Any other snapshot replaces the log. */
    private boolean isFromLeader(long index, long term) {
        return index > lastIndex
                || uncommitted.stream().anyMatch(entry -> entry.index() == index && entry.term() != term);
    }

    private void addEntry(RaftEntry entry) throws LogGapException {
        long index = entry.index();
        if (index <= committedIndex) {
            throw new LogGapException("the committed entry " + index + " was replaced");
        }
        if (index > lastIndex + 1) {
            uncommitted.clear();
        }
        while (!uncommitted.isEmpty() && uncommitted.getLast().index() >= index) {
            uncommitted.removeLast();
        }
        uncommitted.add(entry);
        lastIndex = index;
        lastTerm = entry.term();
    }

    /**
     * Passes on the entries that the member had applied before the log was read. The log records a commit only with
     * the next entry, so the last acknowledged write of an idle cluster is known only in this way.
     *
     * @param term the term that the member has reported with the index. A member can apply the entries of a new leader
     *     before they replace those of a deposed leader in the file.
     */
    public void commitApplied(long index, long term, EntryConsumer consumer) throws IOException {
        if (lastTerm >= term) {
            commit(index, consumer);
        }
    }

    private void commit(long index, EntryConsumer consumer) throws IOException {
        while (!uncommitted.isEmpty() && uncommitted.getFirst().index() <= index) {
            var entry = uncommitted.removeFirst();
            committedIndex = entry.index();
            consumer.accept(entry);
        }
    }

    /** Returns the index of the last entry that was passed on, or 0. */
    public long committedIndex() {
        return committedIndex;
    }

    /** Returns the index of the last entry that was read, which may be uncommitted. */
    public long lastIndex() {
        return lastIndex;
    }
}
