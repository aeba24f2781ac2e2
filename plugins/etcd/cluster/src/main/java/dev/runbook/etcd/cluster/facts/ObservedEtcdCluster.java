package dev.runbook.etcd.cluster.facts;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * A cluster as reported by its reachable members. There can be several if a host was restored on its own or belongs to
 * a different cluster.
 *
 * @param hosts the hosts of these members
 * @param leading the number of these members that have a leader
 * @param revision the highest revision among these members
 */
public record ObservedEtcdCluster(String id, List<String> hosts, int leading, long revision) {
    public ObservedEtcdCluster {
        hosts = List.copyOf(hosts);
    }

    /**
     * Groups the reachable etcd members by cluster ID. The cluster with the most members that report a leader comes
     * first. In a tie, the cluster with the higher revision comes first.
     */
    static List<ObservedEtcdCluster> of(ClusterFacts facts) {
        var clusters = new LinkedHashMap<String, ObservedEtcdCluster>();
        facts.hosts()
                .forEach((host, found) -> found.memberStatus()
                        .ifPresent(answer -> clusters.merge(
                                answer.clusterId(),
                                new ObservedEtcdCluster(
                                        answer.clusterId(),
                                        List.of(host),
                                        answer.leaderId().isPresent() ? 1 : 0,
                                        answer.revision()),
                                ObservedEtcdCluster::mergeWith)));
        return clusters.values().stream()
                .sorted(Comparator.comparingInt(ObservedEtcdCluster::leading)
                        .thenComparingLong(ObservedEtcdCluster::revision)
                        .reversed())
                .toList();
    }

    private ObservedEtcdCluster mergeWith(ObservedEtcdCluster other) {
        var all = new ArrayList<>(hosts);
        all.addAll(other.hosts);
        return new ObservedEtcdCluster(id, all, leading + other.leading, Math.max(revision, other.revision));
    }

    /** Returns whether this cluster has more members that report a leader than the other cluster has. */
    public boolean hasMoreMembersReportingLeader(ObservedEtcdCluster other) {
        return leading > other.leading;
    }

    @Override
    public String toString() {
        return id + " (" + String.join(", ", hosts) + ", revision " + revision + ")";
    }
}
