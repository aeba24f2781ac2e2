package dev.runbook.etcd.core;

import dev.runbook.etcd.core.identity.ClusterAndMemberIds;
import dev.runbook.etcd.core.identity.InitialCluster;
import dev.runbook.etcd.core.snapshot.ExpectedHashKv;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import java.util.OptionalLong;

/**
 * The state that a restored cluster must report, predicted before any host is changed.
 *
 * @param cluster the value of {@code --initial-cluster}
 * @param membership the member IDs and the cluster ID
 * @param hash the revision and its HashKV
 */
public record ExpectedRestore(InitialCluster cluster, ClusterAndMemberIds membership, ExpectedHashKv hash) {
    /**
     * Predicts the result of restoring the same snapshot on every member.
     *
     * @param clusterToken the value of {@code --initial-cluster-token}, which is the same on all members and new for
     *     every restore
     * @param bump the number of revisions to add ({@code --bump-revision} with {@code --mark-compacted}), or empty to
     *     use neither flag
     * @throws IllegalArgumentException if the bump is not positive
     */
    public static ExpectedRestore of(
            RestoredKeyspaceSummary store, InitialCluster cluster, String clusterToken, OptionalLong bump) {
        return new ExpectedRestore(
                cluster, cluster.computeClusterAndMemberIds(clusterToken), store.predictHashKv(bump));
    }
}
