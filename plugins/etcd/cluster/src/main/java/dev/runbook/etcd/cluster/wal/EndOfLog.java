package dev.runbook.etcd.cluster.wal;

import dev.runbook.etcd.core.identity.ClusterId;
import java.time.Instant;

/**
 * The last entry of a shipped log, with a revision and a time that it has reached.
 *
 * @param fingerprint see {@link dev.runbook.etcd.core.wal.RaftEntry#computeFingerprint}
 * @param lost whether the store shows that the cluster lacks the entry, even if it has passed the revision since
 */
public record EndOfLog(ClusterId clusterId, long index, long fingerprint, long revision, Instant time, boolean lost) {
    public EndOfLog asLost() {
        return new EndOfLog(clusterId, index, fingerprint, revision, time, true);
    }
}
