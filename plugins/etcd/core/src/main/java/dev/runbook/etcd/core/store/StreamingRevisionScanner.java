package dev.runbook.etcd.core.store;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.StreamingLastKeyFinder;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Finds the latest revision of a snapshot while it is being streamed, so that a backup does not need a temporary copy
 * on the machine that runs runbook.
 */
public final class StreamingRevisionScanner {
    private final StreamingLastKeyFinder keys = new StreamingLastKeyFinder(
            "key",
            KeyRevision.TOMBSTONE_LENGTH,
            key -> KeyRevision.isRevision(key) ? KeyRevision.of(key).main() : -1);

    /** Scans the next chunk of the snapshot, without changing the buffer's position or limit. */
    public void scanChunk(ByteBuffer bytes) {
        keys.scanChunk(MemorySegment.ofBuffer(bytes));
    }

    /** Returns the snapshot's latest revision, or 0 if it is empty. {@code name} is used in error messages. */
    public long findLatestRevision(Path name) throws InvalidSnapshotException {
        return keys.findLastKey(name).orElse(0);
    }

    /** Returns the last Raft entry that the snapshot has applied, after {@link #findLatestRevision} has succeeded. */
    public long findConsistentIndex() {
        return keys.findInlineValue("meta", "consistent_index")
                .filter(value -> value.byteSize() == Long.BYTES)
                .map(value -> value.asByteBuffer().getLong())
                .orElse(0L);
    }
}
