package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.model.ControlPlaneRoles;
import dev.runbook.etcd.cluster.wal.VerifyLogUnchangedAction;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Protects the writes that a cluster acknowledges if it regains quorum during a recovery. A snapshot that was made from
 * the members' logs has every write only for as long as those logs stay unchanged.
 */
final class LostQuorumGuard {
    private LostQuorumGuard() {}

    /** Returns the check for a stopped member, if the plan relies on a snapshot that is not older than any member. */
    static Optional<VerifyLogUnchangedAction> createCheck(ClusterFacts cluster, String host, long snapshotRevision) {
        var snapshot = DataFingerprint.ofRevision("", snapshotRevision);
        if (hasLeaderAt(cluster, snapshotRevision)
                || streamOwnData(cluster).anyMatch(own -> own.fingerprint().isAheadOf(snapshot))) {
            return Optional.empty();
        }
        // A member that is behind the snapshot may follow a leader that is behind it too.
        long minimum = hasLeaderAt(cluster, 0) ? snapshotRevision : 0;
        return streamOwnData(cluster)
                .filter(directory -> directory.host().equals(host) && directory.highestRevision() >= minimum)
                .findFirst()
                .map(directory -> new VerifyLogUnchangedAction(directory.data()));
    }

    /** Returns an error if the cluster regained quorum between the plan that made a snapshot and its restore. */
    static Optional<Problem> checkBetween(Plan source, Plan restore) {
        var before = ClusterFacts.from(source.facts());
        var now = ClusterFacts.from(restore.facts());
        long revision =
                streamOwnData(before).mapToLong(RecoverySource::revision).max().orElse(0);
        boolean hasFirstLeader = hasLeaderAt(now, 0) && !hasLeaderAt(before, 0);
        boolean hasChanged = hasFirstLeader
                || hasLeaderAt(now, revision)
                || streamOwnData(before)
                        .anyMatch(old -> streamOwnData(now)
                                .anyMatch(each -> each.host().equals(old.host())
                                        && !each.fingerprint()
                                                .log()
                                                .equals(old.fingerprint().log())));
        return hasChanged
                        && !hasLeaderAt(before, revision)
                        && restore.steps().stream()
                                .anyMatch(step -> step.roles().contains(ControlPlaneRoles.RESTORES_DATA))
                ? Optional.of(Problem.onCommandLine(
                        ReplayFacts.SERVING_CODE,
                        "the cluster regained quorum after its data was read, so the new snapshot may lack acknowledged writes",
                        "run " + SuggestedCommand.of("doctor").withInventory().inBackticks()
                                + ". If a recovery is still needed, stop etcd on every member and repeat the command"))
                : Optional.empty();
    }

    /** Ignores a leader that is behind the revision. The first kubeadm member leads a new cluster once it has lost its data. */
    private static boolean hasLeaderAt(ClusterFacts cluster, long revision) {
        return cluster.memberStatuses()
                .anyMatch(status -> status.leaderId().isPresent() && status.revision() >= revision);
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
