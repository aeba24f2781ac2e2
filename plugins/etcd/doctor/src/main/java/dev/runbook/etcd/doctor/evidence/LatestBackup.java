package dev.runbook.etcd.doctor.evidence;

import dev.runbook.engine.crypto.AgeDecryptionKeys;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.actions.BackupTarget;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.cluster.datadir.DataConflict;
import dev.runbook.etcd.cluster.datadir.RecoverySource;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.gather.RunningClusterReader;
import dev.runbook.etcd.cluster.lineage.Lineage;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import dev.runbook.etcd.history.select.BackupContinuity;
import dev.runbook.etcd.history.select.RecoverablePoints;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.SideEvidence;
import dev.runbook.etcd.history.store.BackupAccess;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The backup from which a cluster would be restored.
 *
 * @param location the value of the restore runbook's {@code snapshot} input
 * @param cluster the comparable evidence from the running cluster, if a member has a leader
 * @param peerUrls the peer URLs of the members when the backup was taken
 * @param keyOptions the command-line options that provide the keys to decrypt and verify the backup
 * @param shipped empty if the store has no shipped log
 */
public record LatestBackup(
        String location,
        Instant taken,
        DataFingerprint data,
        Optional<DataFingerprint> cluster,
        List<String> peerUrls,
        List<String> keyOptions,
        Optional<ShippedPeriods> shipped) {
    /**
     * What the shipped log in the backup's store can recover.
     *
     * @param windows all periods, oldest first
     * @param continuation the period that begins with this backup
     * @param end the last entry of the backup's history, unless a restore has replaced that history on purpose
     */
    public record ShippedPeriods(
            List<RecoverableWindow> windows,
            Optional<RecoverableWindow> continuation,
            List<String> warnings,
            Optional<EndOfLog> end) {}

    /** Selects the backup from before an open loss without asking, because only that backup shows the loss. */
    private record BeforeLoss(SideEvidence operator) implements SideEvidence {
        @Override
        public List<Lineage> readJournalLineages() {
            return operator.readJournalLineages();
        }

        @Override
        public Optional<Integer> askForBackup(List<String> descriptions) {
            return operator.askForBackup(descriptions);
        }

        @Override
        public Optional<Integer> askAfterLoss(List<String> descriptions) {
            return Optional.of(0);
        }
    }

    public LatestBackup {
        peerUrls = List.copyOf(peerUrls);
        keyOptions = List.copyOf(keyOptions);
    }

    /**
     * Returns the selected backup, followed by the earlier backups whose writes it may lack.
     *
     * @param location a location whose store is a URL or an absolute path
     * @param givenKeyOptions the options that provided the keys of {@code access}
     */
    public static List<LatestBackup> find(
            BackupLocation location, BackupAccess access, List<String> givenKeyOptions, Consumer<String> notes)
            throws IOException {
        try (var source = access.openSource(location.store(), Instant.now())) {
            var finder = new BackupFinder(source, new BeforeLoss(access));
            var found = finder.find(location.choice());
            found.notes().forEach(notes);
            var keyOptions = new ArrayList<>(givenKeyOptions);
            if (found.backup().isEncrypted() && access.readAgeIdentities().equals(AgeDecryptionKeys.NONE)) {
                keyOptions.addAll(List.of("--identity", "KEY_FILE"));
            }
            var log = source.readLogOf(found.backup());
            log.checkNewestPieces(source.store(), StoredLog.CHECKED_BYTES);
            var all = new ArrayList<>(List.of(found.backup()));
            for (var name : found.uncontinued()) {
                // A name also finds the earlier versions of objects that were overwritten.
                all.add(finder.find(new BackupLocation.BackupSelector.BackupNameSelector(name, BackupTarget.SNAPSHOT))
                        .backup());
            }
            return all.stream()
                    .map(backup -> of(location.store(), backup, keyOptions, log))
                    .toList();
        }
    }

    /**
     * Describes a backup that has a complete snapshot.
     *
     * @param store the URL or the absolute path of the store in which the backup was found
     */
    private static LatestBackup of(String store, Backup backup, List<String> keyOptions, StoredLog log) {
        var points = log.points();
        var periods = new ShippedPeriods(
                points.listPeriods().stream()
                        .map(RecoverablePoints.Period::window)
                        .toList(),
                points.findPeriod(backup).map(RecoverablePoints.Period::window),
                log.listWarnings(),
                points.findEndOfHistory(backup));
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
                keyOptions,
                Optional.of(periods).filter(_ -> points.hasLog()));
    }

    public RecoverySource toSource() {
        return new RecoverySource.Snapshot(data, Optional.of(taken));
    }

    public boolean isMissingFromCluster() {
        return isLogMissingFromCluster()
                || cluster.filter(running -> BackupContinuity.hasLost(running, data))
                        .isPresent();
    }

    /** Returns the period after this backup, if the shipped log has writes that the backup lacks. */
    public Optional<RecoverableWindow> findLoggedWrites() {
        return shipped.flatMap(ShippedPeriods::continuation)
                .filter(window -> window.lastRevision() > Math.max(1, revision()));
    }

    private boolean isLogMissingFromCluster() {
        return findLoggedWrites().isPresent()
                && cluster.filter(running -> !running.isRestoreAfter(data))
                        .flatMap(running -> shipped.flatMap(ShippedPeriods::end)
                                .filter(end -> end.lost() || end.revision() > running.highestRevision()))
                        .isPresent();
    }

    /** Adds the evidence from the running cluster, and whether that cluster has replaced the last shipped entry. */
    public LatestBackup compare(Optional<DataFingerprint> observed, Lineage lineage, Predicate<EndOfLog> isReplaced) {
        var end = findLoggedWrites()
                .flatMap(_ -> shipped)
                .flatMap(ShippedPeriods::end)
                .filter(last -> !lineage.isReplaced(last.clusterId().toString()))
                .map(last -> last.lost() || isReplaced.test(last) ? last.asLost() : last);
        var periods = shipped.map(log -> new ShippedPeriods(log.windows(), log.continuation(), log.warnings(), end));
        return new LatestBackup(location, taken, data, observed, peerUrls, keyOptions, periods);
    }

    /** Returns whether the cluster is behind the backup or has other writes, rather than being incomparable. */
    public boolean isCertainlyMissing() {
        return isLogMissingFromCluster()
                || cluster.filter(running ->
                                data.isAheadOf(running) || running.compareWith(data) == DataRelation.DIVERGED)
                        .isPresent();
    }

    /**
     * Compares backups with the running cluster, and returns the backup that a diagnosis must consider.
     *
     * @param candidates the latest backup, followed by the earlier backups whose writes it may lack
     * @param isReplaced tests whether the cluster has committed another entry instead of a shipped one
     */
    public static Optional<LatestBackup> select(
            List<LatestBackup> candidates, RunningClusterReader reader, Predicate<EndOfLog> isReplaced) {
        var lineage = reader.facts().findCurrent().lineage();
        var backups = candidates.stream()
                .map(backup -> backup.compare(reader.readFingerprint(backup.data), lineage, isReplaced))
                .toList();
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

    /** Describes the backup and its relation to the cluster. */
    public String describe() {
        return "The backup " + location + " is at revision " + revision()
                + cluster.map(running -> ", and the running members are " + DataConflict.describe(running, data))
                        .orElse("")
                + findLoggedWrites()
                        .filter(_ -> isLogMissingFromCluster())
                        .map(window -> ". The shipped log after that backup has writes up to revision "
                                + window.lastRevision() + " that the members lack")
                        .orElse("")
                + ".";
    }
}
