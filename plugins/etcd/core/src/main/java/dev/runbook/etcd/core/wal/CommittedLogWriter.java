package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.store.Crc32c;
import java.io.IOException;
import java.io.OutputStream;

/** Writes consecutive committed entries as one segment, which {@link WriteAheadLog} reads as the log of no member. */
public final class CommittedLogWriter {
    private final OutputStream target;
    private long crc;
    private long index;

    /** Starts a log whose first entry follows the given index. */
    public CommittedLogWriter(OutputStream target, long clusterId, long afterIndex) throws IOException {
        this.target = target;
        index = afterIndex;
        write(WalFrame.METADATA, WalFrame.encodeVarintFields(0, clusterId));
        write(WalFrame.SNAPSHOT, WalFrame.encodeVarintFields(afterIndex, 0));
    }

    public long lastIndex() {
        return index;
    }

    public void append(RaftEntry entry) throws IOException {
        write(WalFrame.ENTRY, entry.toByteArray());
        index = entry.index();
    }

    /** Marks all entries as committed, and flushes the stream. */
    public void finish() throws IOException {
        write(WalFrame.STATE, WalFrame.encodeVarintFields(0, 0, index));
        target.flush();
    }

    private void write(int type, byte[] data) throws IOException {
        crc = Crc32c.extendChecksum(crc, data);
        target.write(WalFrame.encodeFrameWithChecksum(type, data, crc));
    }
}
