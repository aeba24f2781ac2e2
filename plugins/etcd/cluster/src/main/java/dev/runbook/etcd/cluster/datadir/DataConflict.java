package dev.runbook.etcd.cluster.datadir;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.cluster.datadir.RecoverySource.Directory;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import java.util.Comparator;
import java.util.Optional;

/**
 * A data directory with writes that the other members may lack. Starting or rejoining its member would lose those writes,
 * because Raft trusts the log with the highest term, whatever data it has.
 *
 * @param others the data of the running cluster, or of a stopped member that could become the leader
 */
public record DataConflict(Directory directory, DataFingerprint others) {
    /** The problem code, which {@code allow} accepts. */
    public static final String CODE = "cluster-lacks-writes";

    /** Returns the conflict of the directory with the highest revision, if there is a conflict. */
    public static Optional<DataConflict> find(ClusterFacts cluster) {
        return find(cluster, cluster.hasMemberWithLeader());
    }

    /** Compares the directories with the running cluster if it has quorum, and otherwise with each other. */
    public static Optional<DataConflict> find(ClusterFacts cluster, boolean hasQuorum) {
        var directories = RecoverySource.listDirectories(cluster);
        var answer = cluster.findCurrent();
        return directories.stream()
                .filter(directory -> !directory.ownData() || !answer.isObsolete(directory.host()))
                .flatMap(directory -> (hasQuorum
                                ? findWithCluster(directory)
                                : findWithStoppedMembers(directory, cluster))
                        .map(others -> new DataConflict(directory, others)).stream())
                .max(Comparator.comparingLong(conflict -> conflict.directory.revision()));
    }

    /** Data with another cluster ID cannot join anyway. It counts only if the cluster seems to have started anew. */
    private static Optional<DataFingerprint> findWithCluster(Directory directory) {
        var own = directory.fingerprint();
        return directory
                .data()
                .cluster()
                .filter(running -> running.mayLackWritesOf(own))
                .filter(running -> running.clusterId().equals(own.clusterId())
                        || ((own.isAheadOf(running) || !directory.ownData()) && !running.sharesWriteWith(own)));
    }

    /** A member may lag behind, but every write that one member has applied must be in the logs of a majority. */
    private static Optional<DataFingerprint> findWithStoppedMembers(Directory directory, ClusterFacts cluster) {
        var own = directory.fingerprint();
        var others = RecoverySource.listDirectories(cluster).stream()
                .filter(other ->
                        directory.ownData() && other.ownData() && !other.host().equals(directory.host()))
                .flatMap(other -> other.data().content().stream())
                .filter(other -> own.writes().isPresent() && other.clusterId().equals(own.clusterId()))
                .toList();
        var behind = others.stream()
                .filter(other -> other.highestRevision() < own.revision())
                .toList();
        var conflicting = others.stream()
                .filter(other -> !own.hasNeverStoredKey() && isConflict(other.compareWith(own)))
                .findFirst();
        if (conflicting.isEmpty()
                && 2 * behind.size() > cluster.hostsInGroup("etcd").size()) {
            return Optional.of(behind.getFirst());
        }
        return conflicting;
    }

    /** Returns whether the relation leaves it to the operator to choose between two copies. */
    public static boolean isConflict(DataRelation relation) {
        return relation == DataRelation.DIVERGED || relation == DataRelation.UNKNOWN;
    }

    /** Returns whether the other members have gone further, and nothing shows that they started without the data. */
    public boolean favorsOthers() {
        var own = directory.fingerprint();
        return others.isAheadOf(own)
                && (others.sharesWriteWith(own) || others.compareWith(own) == DataRelation.UNKNOWN);
    }

    /** Describes the two copies, without a final period. */
    public String describe() {
        return directory.host() + ":" + directory.data().folder() + " is at " + directory.describeRevision()
                + ", and other members are " + describe(others, directory.fingerprint());
    }

    public static String describe(DataFingerprint members, DataFingerprint copy) {
        return "at revision " + members.revision()
                + switch (members.compareWith(copy)) {
                    case DIVERGED -> members.hasNeverStoredKey() ? "" : " of a different history";
                    case UNKNOWN -> " and have no sampled write in common with that data";
                    case SAME, CONTINUES, PRECEDES -> "";
                };
    }

    public Problem toProblem() {
        return Problem.onCommandLine(
                CODE,
                "the cluster may lack writes that " + directory.host() + " has: " + describe(),
                "do not start the member on " + directory.host() + ". "
                        + SuggestedCommand.of("doctor").withInventory().inBackticks()
                        + " shows how to keep either side. To continue without those writes, pass -e allow=" + CODE);
    }
}
