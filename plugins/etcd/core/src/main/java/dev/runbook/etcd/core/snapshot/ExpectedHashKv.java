package dev.runbook.etcd.core.snapshot;

/**
 * The HashKV that every member reports after it starts from restored data.
 *
 * @param revision the revision to query. The member's current revision may be higher by the time of the query.
 * @param compactRevision the store's compact revision immediately after startup, or -1 if the store was never
 *     compacted. Before etcd 3.4.27 and 3.5.10, HashKV returns {@code ErrCompacted} for exactly this revision.
 * @param hash the hash as {@code etcdctl endpoint hashkv} prints it, from 0 to 2^32 - 1
 */
public record ExpectedHashKv(long revision, long compactRevision, long hash) {
    public ExpectedHashKv {
        if (revision < 0 || compactRevision < -1 || hash < 0 || hash >>> 32 != 0) {
            throw new IllegalArgumentException("the expected KV hash or its revisions are out of range: revision "
                    + revision + ", compact revision " + compactRevision + ", hash " + hash);
        }
    }
}
