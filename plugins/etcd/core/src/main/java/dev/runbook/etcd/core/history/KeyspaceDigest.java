package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.Crc32c;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.util.SplittableRandom;

/**
 * A checksum of a set of keys and leases that does not depend on their order. It detects a replay that went wrong, and
 * is not meant to withstand an attacker.
 */
public final class KeyspaceDigest {
    private long metadata;
    private long content;

    /** Computes the digest of the live keys and the leases in a snapshot. */
    public static KeyspaceDigest of(KeyspaceView keys) throws InvalidSnapshotException {
        var digest = new KeyspaceDigest();
        keys.forEachKeyInFileOrder(digest::addKey);
        keys.readLeaseIds().forEach(digest::addLease);
        return digest;
    }

    public void addKey(MvccKeyValue key) {
        long hash = mix(Crc32c.of(key.name()), key.createRevision(), key.modRevision(), key.version());
        metadata += hash;
        content += mix(hash, key.lease(), Crc32c.of(key.value()));
    }

    void addLease(long id) {
        content += mix(id);
    }

    /** Returns the checksum of the keys with their revisions and versions, which a member can list cheaply. */
    public long metadata() {
        return metadata;
    }

    /** Returns the checksum of everything that was added. */
    public long content() {
        return content;
    }

    private static long mix(long... numbers) {
        long hash = 0;
        for (long number : numbers) {
            hash = new SplittableRandom(hash ^ number).nextLong();
        }
        return hash;
    }
}
