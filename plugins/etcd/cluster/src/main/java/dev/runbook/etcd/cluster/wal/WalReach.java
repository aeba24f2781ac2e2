package dev.runbook.etcd.cluster.wal;

import java.time.Instant;

/**
 * How far back the files of a write-ahead log reach. Gaps within the files are not considered.
 *
 * @param purged whether etcd has deleted any segment since the member was created or restored
 * @param since a time from which the log is known to have entries: the first Lease renewal, or else the time at which
 *     the oldest segment was last written
 */
public record WalReach(long memberId, long clusterId, boolean purged, Instant since) {
    public boolean isOfCluster(String id) {
        return Long.toHexString(clusterId).equals(id);
    }

    public boolean reachesBackTo(Instant time) {
        return !purged || !since.isAfter(time);
    }
}
