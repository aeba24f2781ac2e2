package dev.runbook.etcd.history.protection;

import com.google.common.collect.Sets;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.cluster.model.HostInstallationType;
import dev.runbook.etcd.history.select.RecoverablePoints;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.ServiceFindings;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What one reading of a store shows about a cluster.
 *
 * @param newest the newest backup whose upload has ended, even if it is damaged. An obsolete side does not count.
 * @param base the backup with which a restore of the newest write begins
 * @param period the newest period without a gap, if a shipped log continues {@code base}
 * @param gap why the store cannot restore the last entry that it shows
 * @param missingKeys since when the hosts have a key that no backup has
 * @param doubt why the store does not show which backup is the current one
 * @param endsWithObsoleteBackup whether an obsolete side has taken the last backup
 * @param findings the faults that the service has recorded, and has not yet seen cured
 * @param checks the results of all checks, oldest first
 */
public record StoreSummary(
        String cluster,
        Optional<Backup> newest,
        Optional<Backup> base,
        Optional<RecoverableWindow> period,
        Optional<String> gap,
        Optional<Instant> missingKeys,
        Optional<LossReport> loss,
        Optional<String> doubt,
        boolean endsWithObsoleteBackup,
        Set<ServiceFindings.Kind> findings,
        List<BackupCheckResult> checks) {
    /** An idle cluster gets one piece in a minute. */
    static final Duration MAX_SHIPPING_PAUSE = Duration.ofMinutes(2);

    static StoreSummary of(RecoverablePoints points, String url, Instant now) {
        var cluster = points.cluster();
        var backups = new ArrayList<>(cluster.backups());
        backups.removeIf(backup -> backup.futureDated() || isBeingWritten(backup, now));
        var newest = backups.stream()
                .filter(backup -> !cluster.sides().isObsolete(backup))
                .findFirst();
        var base = cluster.streamReliable().filter(backups::contains).findFirst();
        var period = base.flatMap(points::findPeriod)
                .map(own -> points.listPeriods().stream()
                        .filter(longer -> longer.lastIndex() == own.lastIndex()
                                && longer.window()
                                        .clusterId()
                                        .equals(own.window().clusterId())
                                && longer.window().end().equals(own.window().end()))
                        .findFirst()
                        .orElse(own)
                        .window());
        var doubt = newest.flatMap(Backup::readFailure)
                .map(Throwable::getMessage)
                .or(() -> newest.filter(backup -> !cluster.sides().isCurrent(backup))
                        .flatMap(Backup::findSnapshotContent)
                        .flatMap(BackupManifest.Snapshot::side)
                        .filter(side -> side.standing() == BackupSide.Standing.UNKNOWN)
                        .map(_ -> "the cluster has split, and no record shows which side is current"));
        return new StoreSummary(
                cluster.name(),
                newest,
                base,
                period,
                points.findGap(),
                points.findMissingKeys(),
                cluster.findOpenLoss(url),
                doubt,
                backups.stream().limit(1).anyMatch(cluster.sides()::isObsolete),
                points.findings().listOpen(),
                cluster.listChecks());
    }

    /** The manifest of the snapshot publishes a backup, and the host files follow it. */
    private static boolean isBeingWritten(Backup backup, Instant now) {
        Predicate<BackupPart> lacksManifest =
                part -> part.manifest() instanceof BackupPart.ManifestState.MissingManifest;
        return backup.readFailure().isEmpty()
                && (backup.snapshot().filter(lacksManifest.negate()).isEmpty()
                        || (backup.parts().stream().anyMatch(lacksManifest)
                                && backup.objects().stream()
                                        .anyMatch(object -> !ProtectionVerdict.isOlder(
                                                Optional.of(object.modified()), Duration.ofMinutes(1), now))));
    }

    /** Returns the time of the newest usable backup. The service verifies that backup and the later log every hour. */
    public Optional<Instant> findVerifiedStart() {
        return period.flatMap(_ -> base)
                .flatMap(Backup::findSnapshotManifest)
                .map(manifest -> manifest.taken().truncatedTo(ChronoUnit.SECONDS));
    }

    /** Returns whether the newest usable backup is encrypted to our recovery key, but to the key of another service. */
    boolean hasBaseOfOtherService(ProtectionSettings settings) {
        var own = settings.list(Setting.ENCRYPT_TO);
        var keys = base.map(StoreSummary::listRecipients).orElse(Set.of());
        return !keys.containsAll(own) && !own.containsAll(keys) && keys.contains(own.getFirst());
    }

    /** Returns the time before which the store has every acknowledged write. */
    public Optional<Instant> findNewestPoint() {
        return period.map(RecoverableWindow::end)
                .or(() -> base.map(backup -> backup.name().taken()));
    }

    /**
     * Returns whether a service that cannot ship the log must leave the store alone. That service may be the one of a replaced
     * site, whose backups, pruning and findings would disturb the service of the new site.
     */
    public boolean mayBelongToOtherService(Instant now) {
        return endsWithObsoleteBackup
                || !ProtectionVerdict.isOlder(period.map(RecoverableWindow::end), MAX_SHIPPING_PAUSE, now);
    }

    public Optional<BackupCheckResult> findLastDrill() {
        return checks.reversed().stream()
                .filter(check -> check.kind() == BackupCheckResult.CheckLevel.DRILLED && check.passed())
                .findFirst();
    }

    /** Returns the newest drill if it has failed. */
    public Optional<BackupCheckResult> findFailedDrill() {
        return checks.reversed().stream()
                .filter(check -> check.kind() == BackupCheckResult.CheckLevel.DRILLED)
                .findFirst()
                .filter(check -> !check.passed());
    }

    /** Returns the number of hosts whose files a backup lacks. The files of an API server do not replace those of a member. */
    static int countMissingHostFiles(Backup backup) {
        var snapshot = backup.findSnapshotContent();
        int members = snapshot.map(found -> found.members().size()).orElse(1);
        var side = snapshot.flatMap(BackupManifest.Snapshot::side);
        var saved = backup.hostFileParts().stream()
                .filter(part -> part.findProblem().isEmpty())
                .flatMap(part -> part.parsedManifest().stream())
                .map(BackupManifest::content)
                .filter(BackupManifest.Files.class::isInstance)
                .map(BackupManifest.Files.class::cast)
                .toList();
        long savedMembers = saved.stream()
                .filter(files -> side.isEmpty() || isOfMember(files, side.get()))
                .count();
        return (int) Math.max(members - savedMembers, backup.hostFileParts().size() - saved.size());
    }

    /** A side omits a member that was stopped and had no data, so the files themselves count too. */
    private static boolean isOfMember(BackupManifest.Files files, BackupSide side) {
        return side.members().stream().anyMatch(member -> member.name().equals(files.host()))
                || files.profile().equals(HostInstallationType.EXTERNAL.label())
                || files.files().keySet().stream().anyMatch(path -> path.endsWith("/manifests/etcd.yaml"));
    }

    /** Returns the keys to which every part of a backup is encrypted. */
    public static Set<String> listRecipients(Backup backup) {
        return backup.parts().stream()
                .flatMap(part -> part.parsedManifest().stream())
                .map(manifest -> Set.copyOf(manifest.stored().recipients()))
                .reduce(Sets::intersection)
                .orElse(Set.of());
    }
}
