package dev.runbook.etcd.core.store;

import dev.runbook.etcd.core.bbolt.BboltCursor;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * The revision of a single change, which etcd uses as the key in the {@code key} bucket (etcd:
 * server/storage/mvcc/revision.go).
 *
 * @param main the store revision
 * @param sub the position of the change within that revision's transaction
 * @param tombstone whether the change deletes its key
 */
public record KeyRevision(long main, long sub, boolean tombstone) {
    static final int LENGTH = 17;
    static final int TOMBSTONE_LENGTH = LENGTH + 1;
    /** The offset of the sub-revision within an encoded revision. */
    static final int SUB_OFFSET = 9;

    public KeyRevision {
        if (main < 0 || sub < 0) {
            throw new IllegalArgumentException("negative revision " + main + "_" + sub);
        }
    }

    public static KeyRevision readAt(BboltCursor cursor) {
        MemorySegment key = cursor.key();
        if (!isRevision(key)) {
            throw cursor.createCorruptionError("a key in the 'key' bucket is not a valid revision");
        }
        return of(key);
    }

    static boolean isRevision(MemorySegment key) {
        long length = key.byteSize();
        return (length == LENGTH || (length == TOMBSTONE_LENGTH && MappedMemoryReader.byteAt(key, LENGTH) == 't'))
                && MappedMemoryReader.byteAt(key, 8) == '_'
                && MappedMemoryReader.readBigEndian64(key, 0) >= 0
                && MappedMemoryReader.readBigEndian64(key, SUB_OFFSET) >= 0;
    }

    static KeyRevision of(MemorySegment key) {
        return new KeyRevision(
                MappedMemoryReader.readBigEndian64(key, 0),
                MappedMemoryReader.readBigEndian64(key, SUB_OFFSET),
                key.byteSize() == TOMBSTONE_LENGTH);
    }

    /**
     * Reads the main revision from a value in the {@code meta} bucket, which has the same format as a key in the
     * {@code key} bucket.
     */
    public static long readMainRevision(BboltCursor cursor) {
        return readMainRevision(cursor.value(), cursor::createCorruptionError);
    }

    public static long readMainRevision(MemorySegment value, Function<String, CorruptPageException> errors) {
        if (value.byteSize() < Long.BYTES || MappedMemoryReader.readBigEndian64(value, 0) < 0) {
            throw errors.apply("a value in the 'meta' bucket is not a valid revision");
        }
        return MappedMemoryReader.readBigEndian64(value, 0);
    }

    /** Encodes this revision as the bucket key that etcd stores. */
    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(tombstone ? LENGTH + 1 : LENGTH);
        bytes.putLong(main).put((byte) '_').putLong(sub);
        return tombstone ? bytes.put((byte) 't').array() : bytes.array();
    }
}
