package dev.runbook.etcd.history.protection;

import com.google.common.collect.Comparators;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.shipping.BackupNeed;
import dev.runbook.etcd.history.store.StoredLog;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;

/** The routine work next to shipping. What is due follows from the store, so a restart repeats and skips nothing. */
public enum Duty {
    /** The shipper adds a longer pause to a backup that does not help. */
    BACKUP(Duration.ofMinutes(1), Duration.ofMinutes(1)),
    VERIFICATION(Duration.ZERO, Duration.ofMinutes(5)),
    DRILL(Duration.ofMinutes(1), Duration.ofHours(1)),
    PRUNING(Duration.ofHours(1), Duration.ofHours(1));

    private final Duration pause;
    private final Duration longestPause;

    Duty(Duration pause, Duration longestPause) {
        this.pause = pause;
        this.longestPause = longestPause;
    }

    /** Returns the least time from one attempt to the next. After consecutive failures, it doubles from two minutes. */
    public Duration pauseAfter(int failures) {
        return failures == 0 ? pause : Comparators.min(longestPause, Duration.ofMinutes(1L << Math.min(failures, 10)));
    }

    public boolean isDue(StoreSummary store, ProtectionSettings settings, Instant now) {
        // The service cannot read a backup from before it got its key.
        var readable = store.base()
                .filter(base -> settings.find(Setting.IDENTITY).isPresent() && hasAllRecipients(base, settings));
        return switch (this) {
            case BACKUP ->
                findBackupNeed(store, Optional.empty(), settings, Instant.EPOCH, now)
                        .isPresent();
            case VERIFICATION ->
                readable.isPresent()
                        && ProtectionVerdict.isOlder(
                                readable.flatMap(Backup::findLastVerification).map(BackupCheckResult::at),
                                StoredLog.AUDIT_INTERVAL,
                                now);
            case DRILL ->
                readable.isPresent()
                        && ProtectionVerdict.isOlder(
                                store.findLastDrill()
                                        .filter(_ -> store.findFailedDrill().isEmpty())
                                        .map(BackupCheckResult::at),
                                settings.getDuration(Setting.DRILL_INTERVAL),
                                now);
            // Pruning changes nothing unless something has expired, and a full store needs it whatever the verdict.
            case PRUNING -> store.newest().isPresent();
        };
    }

    private static boolean hasAllRecipients(Backup backup, ProtectionSettings settings) {
        return StoreSummary.listRecipients(backup).containsAll(settings.list(Setting.ENCRYPT_TO));
    }

    /**
     * Returns why the service needs a backup. The shipper has further reasons of its own, such as a restore or a gap.
     *
     * @param started when the service has read its settings
     */
    public static Optional<BackupNeed> findBackupNeed(
            StoreSummary store,
            Optional<ClusterSide> current,
            ProtectionSettings settings,
            Instant started,
            Instant now) {
        var newest = store.newest();
        if (ProtectionVerdict.isOlder(
                newest.map(backup -> backup.name().taken()), settings.getDuration(Setting.BACKUP_INTERVAL), now)) {
            return Optional.of(new BackupNeed(BackupNeed.Kind.SCHEDULE, "it is due"));
        }
        if (!newest.orElseThrow().isUsable()) {
            return Optional.of(new BackupNeed(BackupNeed.Kind.REPAIR, "the newest backup cannot be used"));
        }
        boolean precedesStart = newest.get().name().taken().isBefore(started.truncatedTo(ChronoUnit.SECONDS));
        // Two services would otherwise keep replacing each other's backups. A running service verifies its backup.
        boolean hasOtherService = !precedesStart
                && store.hasBaseOfOtherService(settings)
                && !ProtectionVerdict.isOlder(
                        newest.flatMap(Backup::findLastVerification)
                                .map(BackupCheckResult::at)
                                .or(() -> newest.map(backup -> backup.name().taken())),
                        ProtectionVerdict.MAX_CHECK_AGE,
                        now);
        if (!hasAllRecipients(newest.get(), settings) && !hasOtherService) {
            return Optional.of(new BackupNeed(
                    BackupNeed.Kind.NEW_SETTINGS_OR_MEMBERS, "the newest backup is encrypted to other keys"));
        }
        // A manifest does not list an empty directory, so a later backup may still seem to lack that path.
        if (precedesStart
                && newest.get().listHostFiles().stream()
                        .anyMatch(files ->
                                !settings.list(Setting.INCLUDE).stream().allMatch(files::hasPath))) {
            return Optional.of(new BackupNeed(
                    BackupNeed.Kind.NEW_SETTINGS_OR_MEMBERS, "the newest backup lacks a path of `include`"));
        }
        // After a restore, the cluster has another ID, and the shipper takes the backup that begins its log.
        return current.filter(side -> side.hasLeader()
                        && ClusterId.parse(side.clusterId()).equals(newest.get().clusterId()))
                .flatMap(side -> compareMembers(newest.get(), side));
    }

    private static Optional<BackupNeed> compareMembers(Backup backup, ClusterSide side) {
        var listed = side.members().stream()
                .filter(member -> member.leaderId().isPresent())
                .flatMap(member -> member.memberList().stream())
                .map(ObservedMember.ListedMember::id)
                .collect(Collectors.toSet());
        var saved = backup.findSnapshotContent().stream()
                .flatMap(snapshot -> snapshot.members().stream())
                .map(BackupManifest.Member::id)
                .collect(Collectors.toSet());
        if (!listed.isEmpty() && !listed.equals(saved)) {
            return Optional.of(new BackupNeed(BackupNeed.Kind.NEW_SETTINGS_OR_MEMBERS, "the members have changed"));
        }
        return Optional.of(new BackupNeed(BackupNeed.Kind.HOST_FILES, "the newest backup lacks the files of a host"))
                .filter(_ -> StoreSummary.countMissingHostFiles(backup) > 0
                        && side.listMissingMembers().isEmpty());
    }
}
