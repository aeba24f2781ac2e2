package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.identity.MemberId;
import dev.runbook.etcd.core.store.Crc32c;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.util.List;

/**
 * Writes the log of a single member that {@code snapshot restore} has just created, followed by additional entries. The
 * member applies those entries when it starts. The restore itself leaves one entry with index 1 and term 1, and a Raft
 * snapshot that covers that entry (etcd: etcdutl/snapshot/v3_snapshot.go).
 */
public final class ReplayLogWriter {
    /** The name of the segment that the written log replaces. */
    public static final String SEGMENT = "0000000000000000-0000000000000000.wal";

    private static final long TERM = 1;

    private final OutputStream target;
    private final long member;
    private long crc;
    private long index;

    public ReplayLogWriter(OutputStream target, MemberId member) throws IOException {
        this.target = target;
        this.member = member.value();
        write(WalFrame.CRC, new byte[0]);
        write(
                WalFrame.METADATA,
                WalFrame.encodeVarintFields(
                        member.value(), ClusterId.of(List.of(member)).value()));
        write(WalFrame.SNAPSHOT, WalFrame.encodeVarintFields(0, 0));
        append(MemorySegment.NULL);
        commit();
        write(WalFrame.SNAPSHOT, WalFrame.encodeMessage(WalFrame.encodeVarintFields(member.value()), index, TERM));
    }

    public void append(MemorySegment payload) throws IOException {
        index++;
        write(WalFrame.ENTRY, WalFrame.encodeMessage(MappedMemoryReader.copyToByteArray(payload), 0, TERM, index));
    }

    /** Marks all entries so far as committed. */
    public void commit() throws IOException {
        write(WalFrame.STATE, WalFrame.encodeVarintFields(TERM, member, index));
    }

    private void write(int type, byte[] data) throws IOException {
        crc = Crc32c.extendChecksum(crc, data);
        target.write(WalFrame.encodeFrameWithChecksum(type, data, crc));
    }
}
