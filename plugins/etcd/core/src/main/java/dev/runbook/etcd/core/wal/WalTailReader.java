package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.store.ProtobufView;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * Finds the end of a write-ahead log by reading its last segments in chunks of any size. Only the records of the latest
 * chunk are held in memory.
 */
public final class WalTailReader {
    private byte[] pendingBytes = {};
    private long memberId;
    private long clusterId;
    private long term;
    private long index;
    private long lastWrite;
    private long votedTerm;
    private long votedFor;
    private long commit;
    private long offset;
    private long crc;
    private boolean ended;
    private boolean damaged;

    /** Returns an independent reader at the same position. */
    public WalTailReader copy() {
        var copy = new WalTailReader();
        copy.pendingBytes = pendingBytes;
        copy.memberId = memberId;
        copy.clusterId = clusterId;
        copy.term = term;
        copy.index = index;
        copy.lastWrite = lastWrite;
        copy.votedTerm = votedTerm;
        copy.votedFor = votedFor;
        copy.commit = commit;
        copy.offset = offset;
        copy.crc = crc;
        copy.ended = ended;
        copy.damaged = damaged;
        return copy;
    }

    public void startNextSegment() {
        pendingBytes = new byte[0];
        offset = 0;
        ended = false;
        damaged = false;
    }

    /** Reads the next chunk of a WAL segment. Returns false if the segment has no more records. */
    public boolean readChunk(byte[] chunk) {
        var bytes = Arrays.copyOf(pendingBytes, pendingBytes.length + chunk.length);
        System.arraycopy(chunk, 0, bytes, pendingBytes.length, chunk.length);
        var records = new WalRecordReader(MemorySegment.ofArray(bytes), crc);
        while (!ended) {
            var result = records.advance();
            if (result == WalRecordReader.Result.INCOMPLETE) {
                break;
            }
            if (result == WalRecordReader.Result.RECORD) {
                applyRecord(records.type(), records.data());
            } else {
                ended = true;
                damaged = result == WalRecordReader.Result.DAMAGED;
            }
        }
        offset += records.offset();
        crc = records.crc();
        pendingBytes = Arrays.copyOfRange(bytes, (int) records.offset(), bytes.length);
        return !ended;
    }

    public WalEndPosition getLogEnd() {
        return new WalEndPosition(memberId, clusterId, term, index, votedTerm, votedFor, commit, offset, crc, damaged);
    }

    /** Returns an index after which no entry changes a key. Entries before the segments that were read may do so. */
    public long getLastWriteIndex() {
        return Math.min(lastWrite, index);
    }

    private static boolean mayChangeKeys(ProtobufView entry) {
        try {
            return entry.getLong(1) == 0
                    && WalRequest.parse(entry.getBytes(4)).listOperations().stream()
                            .anyMatch(request -> request instanceof WalRequest.Put
                                    || request instanceof WalRequest.Delete
                                    || request instanceof WalRequest.RevokeLease);
        } catch (CorruptPageException malformed) {
            return true;
        }
    }

    private void applyRecord(int type, ProtobufView data) {
        switch (type) {
            case WalFrame.METADATA -> {
                memberId = data.getLong(1);
                clusterId = data.getLong(2);
            }
            case WalFrame.ENTRY -> {
                // A later Raft entry with a lower index overwrites the log from that index onward.
                if (mayChangeKeys(data)) {
                    lastWrite = data.getLong(3);
                } else if (index == 0) {
                    lastWrite = data.getLong(3) - 1;
                }
                term = data.getLong(2);
                index = data.getLong(3);
            }
            case WalFrame.STATE -> {
                votedTerm = data.getLong(1);
                votedFor = data.getLong(2);
                commit = data.getLong(3);
            }
            case WalFrame.SNAPSHOT -> {
                // A snapshot received from the leader replaces all earlier Raft log entries.
                if (data.getLong(1) > index) {
                    index = data.getLong(1);
                    term = data.getLong(2);
                    lastWrite = index;
                }
            }
            default -> {}
        }
    }

    /**
     * The position and Raft state at the end of a write-ahead log.
     *
     * @param memberId the ID of the member that wrote the log
     * @param clusterId the ID of the member's cluster
     * @param term the term of the last entry
     * @param index the index of the last entry, or 0 if the segments that were read contain no entries
     * @param votedTerm the highest term known to the member
     * @param votedFor the member that received the vote in that term, or 0 for none
     * @param commit the highest index that the member knew to be committed
     * @param offset the end of the last complete record in its segment
     * @param crc the running checksum for the next record
     * @param damaged whether non-zero bytes follow the last complete record
     */
    public record WalEndPosition(
            long memberId,
            long clusterId,
            long term,
            long index,
            long votedTerm,
            long votedFor,
            long commit,
            long offset,
            long crc,
            boolean damaged) {
        /**
         * Returns a WAL record that marks every Raft entry as committed, so that the member applies its entire log. The
         * record must be written at {@link #offset}. Without it, {@code --force-new-cluster} drops acknowledged writes,
         * because a member persists the commit index only after responding to the client.
         */
        public byte[] encodeHardStateWithLatestCommitIndex() {
            return WalFrame.encodeFrame(
                    WalFrame.STATE, WalFrame.encodeVarintFields(votedTerm, votedFor, Math.max(commit, index)), crc);
        }
    }
}
