package dev.runbook.etcd.core.wal;

import dev.runbook.api.model.Sha256;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.store.ProtobufView;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;

/** An encoded Raft entry (raft: raftpb/raft.proto). The accessors throw if the message is malformed. */
public record RaftEntry(ProtobufView message) {
    public long term() {
        return message.getLong(2);
    }

    public long index() {
        return message.getLong(3);
    }

    /** Returns whether the entry adds, changes or removes a member. */
    public boolean isConfigurationChange() {
        return message.getLong(1) != 0;
    }

    /** Returns the request. A configuration change has none. */
    public WalRequest parseRequest() {
        return WalRequest.parse(isConfigurationChange() ? MemorySegment.NULL : message.getBytes(4));
    }

    public byte[] toByteArray() {
        return MappedMemoryReader.copyToByteArray(message.bytes());
    }

    /**
     * Returns a number other than 0 that tells this entry from the entries of other histories. A cluster that is erased
     * repeats its terms and indexes, but not the IDs of its requests. The number reveals nothing about keys or values.
     */
    public long computeFingerprint() {
        var request = message.getMessage(4);
        long id = request.getMessage(100).getLong(1) ^ request.getLong(1);
        return ByteBuffer.wrap(Sha256.newDigest().digest(WalFrame.encodeVarintFields(term(), index(), id)))
                        .getLong()
                | 1;
    }
}
