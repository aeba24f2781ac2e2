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
import dev.runbook.etcd.cluster.snapshot.BackupResolver.EndOfLog;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.DataRelation;
import dev.runbook.etcd.history.archive.RecoverableWindow;
import dev.runbook.etcd.history.store.BackupAccess;
import dev.runbook.etcd.history.store.BackupContinuity;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.SideEvidence;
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
        try (var store = access.openStore(location.store())) {
            var found = BackupFinder.findBackup(
                    store, location.choice(), access.readAllowedSigners(), Instant.now(), new BeforeLoss(access));
            found.notes().forEach(notes);
            var keyOptions = new ArrayList<>(givenKeyOptions);
            if (found.backup().isEncrypted() && access.readAgeIdentities().equals(AgeDecryptionKeys.NONE)) {
                keyOptions.addAll(List.of("--identity", "KEY_FILE"));
            }
            var log = StoredLog.read(store, access.readAllowedSigners(), Instant.now());
            log.checkNewestPieces(store, StoredLog.CHECKED_BYTES);
            var all = new ArrayList<>(
                    List.of(of(location.store(), found.backup(), keyOptions).withLog(log, found.backup())));
            for (var name : found.uncontinued()) {
                var selector = new BackupLocation.BackupSelector.BackupNameSelector(name, BackupTarget.SNAPSHOT);
                var earlier = BackupFinder.findBackup(store, selector, access.readAllowedSigners(), Instant.now());
                all.add(of(location.store(), earlier.backup(), keyOptions).withLog(log, earlier.backup()));
            }
            return all;
        }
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
                keyOptions,
                Optional.empty());
    }

    private LatestBackup withLog(StoredLog log, Backup backup) {
        var periods = new ShippedPeriods(
                log.listPeriods().stream().map(StoredLog.Period::window).toList(),
                log.findPeriod(backup).map(StoredLog.Period::window),
                log.listWarnings(),
                log.findEndOfHistory(backup));
        return log.isEmpty()
                ? this
                : new LatestBackup(location, taken, data, cluster, peerUrls, keyOptions, Optional.of(periods));
    }

    public RecoverySource toSource() {
        return new RecoverySource.Snapshot(data, Optional.of(taken));
    }

    public LatestBackup withCluster(Optional<DataFingerprint> observed) {
        return new LatestBackup(location, taken, data, observed, peerUrls, keyOptions, shipped);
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

    private LatestBackup compareLog(Lineage lineage, Predicate<EndOfLog> isReplaced) {
        var end = findLoggedWrites()
                .flatMap(_ -> shipped)
                .flatMap(ShippedPeriods::end)
                .filter(last -> !lineage.isReplaced(last.clusterId()))
                .map(last -> last.lost() || isReplaced.test(last) ? last.asLost() : last);
        return new LatestBackup(
                location,
                taken,
                data,
                cluster,
                peerUrls,
                keyOptions,
                shipped.map(log -> new ShippedPeriods(log.windows(), log.continuation(), log.warnings(), end)));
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
                .map(backup -> backup.withCluster(reader.readFingerprint(backup.data)))
                .map(backup -> backup.compareLog(lineage, isReplaced))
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
