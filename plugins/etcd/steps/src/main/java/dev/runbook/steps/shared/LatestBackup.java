package dev.runbook.steps.shared;

import dev.runbook.backup.BackupManifest;
import dev.runbook.backup.catalog.Backup;
import dev.runbook.backup.catalog.BackupContinuity;
import dev.runbook.controlplane.facts.ClusterFacts;
import dev.runbook.etcd.copies.DataFingerprint;
import dev.runbook.etcd.copies.DataRelation;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The backup from which a cluster would be restored.
 *
 * @param location the value of the restore runbook's {@code snapshot} input
 * @param cluster the comparable evidence from the running cluster, if a member has a leader
 * @param peerUrls the peer URLs of the members when the backup was taken
 * @param keyOptions the command-line options that provide the keys to decrypt and verify the backup
 */
public record LatestBackup(
        String location,
        Instant taken,
        DataFingerprint data,
        Optional<DataFingerprint> cluster,
        List<String> peerUrls,
        List<String> keyOptions) {
    public LatestBackup {
        peerUrls = List.copyOf(peerUrls);
        keyOptions = List.copyOf(keyOptions);
    }

    /**
     * Describes a backup that has a complete snapshot.
     *
     * @param store the URL or the absolute path of the store in which the backup was found
     */
    public static LatestBackup of(String store, Backup backup, List<String> keyOptions) {
        var snapshot = backup.findSnapshotContent();
        return new LatestBackup(
                backup.formatLocationIn(store),
                backup.name().taken(),
                snapshot.map(BackupManifest.Snapshot::fingerprint).orElse(DataFingerprint.ofRevision("", 0)),
                Optional.empty(),
                snapshot.stream()
                        .flatMap(content -> content.members().stream())
                        .flatMap(member -> member.peerUrls().stream())
                        .toList(),
                keyOptions);
    }

    public RecoverySource toSource() {
        return new RecoverySource.Snapshot(data, Optional.of(taken));
    }

    public LatestBackup withCluster(Optional<DataFingerprint> observed) {
        return new LatestBackup(location, taken, data, observed, peerUrls, keyOptions);
    }

    public boolean isMissingFromCluster() {
        return cluster.filter(running -> BackupContinuity.hasLost(running, data))
                .isPresent();
    }

    /** Returns whether the cluster is behind the backup or has other writes, rather than being incomparable. */
    public boolean isCertainlyMissing() {
        return cluster.filter(running -> data.isAheadOf(running) || running.compareWith(data) == DataRelation.DIVERGED)
                .isPresent();
    }

    /**
     * Returns the backup that a diagnosis must consider.
     *
     * @param backups the latest backup, followed by the earlier backups whose writes it may lack
     */
    public static Optional<LatestBackup> select(List<LatestBackup> backups) {
        return backups.stream()
                .filter(backup -> backup.isMissingFromCluster()
                        || (backup.cluster.isEmpty() && backups.getFirst().data.hasNeverStoredKey()))
                .max(Comparator.comparingLong(backup -> backup.data.revision()))
                .or(() -> backups.stream().findFirst());
    }

    public long revision() {
        return data.revision();
    }

    /** Returns whether any member has a peer URL that a member had when the backup was taken. */
    public boolean isOf(ClusterFacts facts) {
        return facts.members().stream().anyMatch(member -> !Collections.disjoint(member.peerUrls(), peerUrls));
    }

    /** Describes the backup and its relation to the cluster in one sentence. */
    public String describe() {
        return "The backup " + location + " is at revision " + revision()
                + cluster.map(running -> ", and the running members are " + DataConflict.describe(running, data))
                        .orElse("")
                + ".";
    }
}
