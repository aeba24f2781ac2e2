package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Protects the writes that a cluster acknowledges if it regains quorum during a recovery. A snapshot that was made from
 * the members' logs has every write only for as long as those logs stay unchanged.
 */
public final class LostQuorumGuard {
    private LostQuorumGuard() {}

    /** Returns the check for a stopped member, if the plan relies on a snapshot that is not older than any member. */
    static Optional<VerifyLogUnchangedAction> createCheck(ClusterFacts cluster, String host, long snapshotRevision) {
        var directory =
                streamOwnData(cluster).filter(own -> own.host().equals(host)).findFirst();
        if (directory.isEmpty() || hasLeaderAt(cluster, directory.get(), snapshotRevision)) {
            return Optional.empty();
        }
        var snapshot = DataFingerprint.ofRevision("", snapshotRevision);
        if (streamDataOfSameSide(cluster, host)
                .anyMatch(own -> own.fingerprint().isAheadOf(snapshot))) {
            return Optional.empty();
        }
        // A member that is behind the snapshot may follow a leader that is behind it too.
        return hasLeaderAt(cluster, directory.get(), 0) && directory.get().highestRevision() < snapshotRevision
                ? Optional.empty()
                : Optional.of(new VerifyLogUnchangedAction(directory.get().data()));
    }

    /** Returns an error if the cluster regained quorum between the plan that made a snapshot and its restore. */
    public static Optional<Problem> checkBetween(Plan source, Plan restore) {
        var before = ClusterFacts.from(source.facts());
        var now = ClusterFacts.from(restore.facts());
        return streamOwnData(before).anyMatch(directory -> hasRegainedQuorum(directory, before, now))
                        && restore.steps().stream()
                                .anyMatch(step -> step.roles().contains(ControlPlaneRoles.RESTORES_DATA))
                ? Optional.of(Problem.onCommandLine(
                        ReplayFacts.SERVING_CODE,
                        "the cluster regained quorum after its data was read, so the new snapshot may lack acknowledged writes",
                        "run " + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + ". If a recovery is still needed, stop etcd on every member and repeat the command"))
                : Optional.empty();
    }

    private static boolean hasRegainedQuorum(RecoverySource.Directory old, ClusterFacts before, ClusterFacts now) {
        long revision = streamDataOfSameSide(before, old.host())
                .mapToLong(RecoverySource::revision)
                .max()
                .orElse(0);
        if (hasLeaderAt(before, old, revision)) {
            return false;
        }
        return (hasLeaderAt(now, old, 0) && !hasLeaderAt(before, old, 0))
                || hasLeaderAt(now, old, revision)
                || streamOwnData(now)
                        .anyMatch(each -> each.host().equals(old.host())
                                && !each.fingerprint()
                                        .log()
                                        .equals(old.fingerprint().log()));
    }

    /**
     * Returns whether the cluster of a directory's member has a leader. A leader of another cluster says nothing about
     * that member's log, and neither does a leader that is behind the revision, as after a start without data.
     */
    private static boolean hasLeaderAt(ClusterFacts cluster, RecoverySource.Directory directory, long revision) {
        return cluster.memberStatuses()
                .filter(status -> status.leaderId().isPresent() && status.revision() >= revision)
                .filter(status -> status.clusterId().equals(directory.clusterId()))
                .anyMatch(status -> status.members().stream()
                        .anyMatch(entry -> entry.id().equals(directory.data().memberId())));
    }

    /** Revisions are comparable only within one side. */
    private static Stream<RecoverySource.Directory> streamDataOfSameSide(ClusterFacts cluster, String host) {
        var hosts =
                cluster.findCurrent().findSideOf(host).map(ClusterSide::hosts).orElse(List.of());
        return streamOwnData(cluster).filter(directory -> hosts.contains(directory.host()));
    }

    /** Returns the data of the members without a leader. The log of any other member grows all the time. */
    private static Stream<RecoverySource.Directory> streamOwnData(ClusterFacts cluster) {
        return RecoverySource.listDirectories(cluster).stream()
                .filter(RecoverySource.Directory::ownData)
                .filter(directory -> cluster.of(directory.host())
                        .memberStatus()
                        .flatMap(status -> status.leaderId())
                        .isEmpty());
    }
}
