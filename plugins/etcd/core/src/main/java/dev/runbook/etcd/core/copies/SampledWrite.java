package dev.runbook.etcd.core.copies;

import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Identifies the write that made a revision, without containing a key or a value. Unlike a KV hash, a sample remains
 * comparable after a compaction, as long as its key is not changed.
 *
 * @param keys the number of keys that the copy still has from this revision. Two copies that have the same number have
 *     the same keys, because a key only ever disappears by being overwritten.
 * @param key a hash of the lowest of these keys
 * @param value a hash of that key and its value. It has only 16 bits, so that it cannot confirm a guessed secret.
 */
public record SampledWrite(long revision, int keys, long key, int value) {
    public static SampledWrite of(long revision, int keys, byte[] key, byte[] value) {
        var checksum = new CRC32C();
        checksum.update(key);
        checksum.update(value);
        return new SampledWrite(revision, keys, hashKey(key), (int) (checksum.getValue() & 0xFFFF));
    }

    public static long hashKey(byte[] key) {
        return UUID.nameUUIDFromBytes(key).getMostSignificantBits();
    }

    /** Returns a sample that contradicts this write, for a copy that has passed the revision without the write. */
    public SampledWrite asMissing() {
        return new SampledWrite(revision, keys, key, -1);
    }

    public boolean contradicts(SampledWrite other) {
        return revision == other.revision && keys == other.keys && !equals(other);
    }
}
