package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.store.Crc32c;
import dev.runbook.etcd.core.store.ProtobufView;
import java.io.ByteArrayOutputStream;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;

/**
 * Makes a member delete the record that {@code --bump-revision} has written under the empty key. The next restore with
 * a bump replaces that record, so the HashKV before and after the restore can be compared only without it. etcd's API
 * rejects the empty key, but a member applies such a request from its log.
 */
public final class BumpRecordRemoval {
    /** An InternalRaftRequest with the ID 1 and an empty DeleteRangeRequest (etcd: api/etcdserverpb/raft_internal.proto). */
    private static final String REQUEST = "08012a00";

    private BumpRecordRemoval() {}

    /**
     * Returns the WAL records that follow a HardState which has committed the whole log.
     *
     * @param hardStateFrame see {@link WalTailReader.WalEndPosition#encodeHardStateWithLatestCommitIndex}
     * @param lastTerm the term of the last entry
     */
    public static byte[] encodeAfter(byte[] hardStateFrame, long lastTerm) {
        var frame = MemorySegment.ofArray(hardStateFrame);
        long length = MappedMemoryReader.readLittleEndian64(frame, 0) & ((1L << WalFrame.LENGTH_BITS) - 1);
        var record = new ProtobufView(frame.asSlice(Long.BYTES, length));
        var state = record.getMessage(3);
        long term = Math.max(lastTerm, state.getLong(1));
        long index = state.getLong(3) + 1;
        var entry = WalFrame.encodeMessage(HexFormat.of().parseHex(REQUEST), 0, term, index);
        long crc = Crc32c.extendChecksum(record.getLong(2), entry);
        var frames = new ByteArrayOutputStream();
        frames.writeBytes(WalFrame.encodeFrameWithChecksum(WalFrame.ENTRY, entry, crc));
        frames.writeBytes(
                WalFrame.encodeFrame(WalFrame.STATE, WalFrame.encodeVarintFields(term, state.getLong(2), index), crc));
        return frames.toByteArray();
    }
}
