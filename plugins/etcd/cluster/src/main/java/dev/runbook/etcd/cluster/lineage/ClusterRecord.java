package dev.runbook.etcd.cluster.lineage;

import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * States that a run has made one cluster the successor of others. A restore writes such a record when it commits, and so
 * does an operator's choice of a side. Records refer to their predecessors, because clocks cannot order them.
 *
 * @param run the ID of the run, which identifies the record
 * @param cluster the ID of the current cluster, in hexadecimal
 * @param replaces the IDs of the clusters whose data the run has seen and replaced
 * @param excluded the members that still had the old data after the run
 * @param predecessors the runs of the latest records that the run has read
 * @param restore the revisions of the restore, or empty if the record states a choice
 */
public record ClusterRecord(
        String run,
        String cluster,
        List<String> replaces,
        List<ExcludedMember> excluded,
        List<String> predecessors,
        Optional<RestoredRevisions> restore) {
    /** The file on each member's host that has all records known there, as a JSON array. No cleanup removes it. */
    public static final String PATH = "/etc/runbook-etcd-clusters.json";

    public ClusterRecord {
        replaces = List.copyOf(replaces);
        excluded = List.copyOf(excluded);
        predecessors = List.copyOf(predecessors);
    }

    /**
     * A member that a run could not reach or has left with its data.
     *
     * @param name the inventory name of its host, or else its name in the member list
     * @param peerUrls the normalized peer URLs, or an empty list if they are unknown
     * @param id the member ID in hexadecimal, if it is known
     */
    public record ExcludedMember(String name, List<String> peerUrls, Optional<String> id) {
        public ExcludedMember {
            peerUrls = List.copyOf(peerUrls);
        }

        boolean isAtLocationOf(ObservedMember member) {
            return name.equals(member.name()) || !Collections.disjoint(peerUrls, member.peerUrls());
        }
    }

    /**
     * The revisions at which a restore has ended one history and begun another.
     *
     * @param snapshot the last revision that the new cluster has taken over
     * @param first the revision at which the new cluster has started, which includes the revision bump
     */
    public record RestoredRevisions(long snapshot, long first) {}

    /** Returns whether the run has excluded the host of every member of a side. */
    boolean excludesHostsOf(ClusterSide side) {
        return side.members().stream().allMatch(member -> excluded.stream().anyMatch(it -> it.isAtLocationOf(member)));
    }

    /** Returns whether the record names a side as replaced. */
    boolean namesAsReplaced(ClusterSide side) {
        // A host that has the record took part in the new cluster. If it has the old ID again, it has got that ID
        // since.
        if (side.members().stream().anyMatch(member -> member.hasRecord(run))) {
            return false;
        }
        if (replaces.contains(side.clusterId()) && !cluster.equals(side.clusterId())) {
            return true;
        }
        // After --force-new-cluster, both sides have one cluster ID. A member that joins gets a new member ID.
        return !side.members().isEmpty()
                && (replaces.contains(side.clusterId()) || !cluster.equals(side.clusterId()))
                && side.members().stream().allMatch(this::namesAsExcluded);
    }

    private boolean namesAsExcluded(ObservedMember member) {
        return excluded.stream()
                .anyMatch(it -> it.isAtLocationOf(member) && it.id().equals(Optional.of(member.memberId())));
    }

    /** Returns whether the run knew only the hosts of a side, as after a restore onto a host without any data. */
    boolean excludesWithoutIds(ClusterSide side) {
        return !side.members().isEmpty()
                && !cluster.equals(side.clusterId())
                && excluded.stream().allMatch(member -> member.id().isEmpty())
                && side.members().stream().noneMatch(member -> member.hasRecord(run))
                && excludesHostsOf(side);
    }

    /** Returns whether a side is the cluster that this record has made the current one. */
    boolean appoints(ClusterSide side) {
        return cluster.equals(side.clusterId()) && !namesAsReplaced(side);
    }
}
