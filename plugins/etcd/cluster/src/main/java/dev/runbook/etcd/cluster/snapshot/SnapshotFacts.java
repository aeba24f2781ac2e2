package dev.runbook.etcd.cluster.snapshot;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Facts about a snapshot file on the controller.
 *
 * @param size the file size in bytes
 * @param sha256 the hexadecimal SHA-256 hash of the entire file
 * @param trailer whether the file ends with its own SHA-256 hash. A copy of member/snap/db has no such hash.
 * @param clusterVersion the stored cluster version, such as {@code 3.5.0}, or empty if the server never wrote one
 * @param peerUrls the peer URLs in the {@code members} bucket. That bucket lacks the names of members that joined after
 *     the cluster was created.
 * @param alarms the alarms that would be active in the restored cluster
 * @param usedBytes the size of the pages in use, which etcd compares with its quota. This is the file size minus the
 *     free space in the file.
 * @param storageVersion the storage version that etcd 3.6 and later record, such as {@code 3.6.0}
 * @param keys the number of keys that are not deleted
 * @param leftovers the downgrade, authentication and membership state that a restored cluster inherits
 */
public record SnapshotFacts(
        Path path,
        long size,
        String sha256,
        boolean trailer,
        long revision,
        Optional<String> clusterVersion,
        List<String> peerUrls,
        List<String> alarms,
        long usedBytes,
        Optional<String> storageVersion,
        long keys,
        AuthAndMembershipState leftovers) {
    public SnapshotFacts {
        peerUrls = List.copyOf(peerUrls);
        alarms = List.copyOf(alarms);
    }

    public SnapshotFacts withRevision(long other) {
        return new SnapshotFacts(
                path,
                size,
                sha256,
                trailer,
                other,
                clusterVersion,
                peerUrls,
                alarms,
                usedBytes,
                storageVersion,
                keys,
                leftovers);
    }

    /**
     * The downgrade, authentication and membership state that a restored cluster inherits from a snapshot.
     *
     * @param downgradeTo the target version of a downgrade in progress
     * @param authEnabled whether clients of the restored cluster must authenticate
     * @param learners the peer URLs of learners
     * @param zombies the peer URLs of members that were removed but are still listed (etcd-io/etcd#20967)
     */
    public record AuthAndMembershipState(
            Optional<String> downgradeTo, boolean authEnabled, List<String> learners, List<String> zombies) {
        public AuthAndMembershipState {
            learners = List.copyOf(learners);
            zombies = List.copyOf(zombies);
        }
    }
}
