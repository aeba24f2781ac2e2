package dev.runbook.etcd.history.protection;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.lineage.ClusterSide;
import dev.runbook.etcd.cluster.lineage.ObservedMember;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;

/** The routine work next to shipping. What is due follows from the store, so a restart repeats and skips nothing. */
public enum Duty {
    BACKUP(Duration.ofMinutes(5)),
    VERIFICATION(Duration.ofMinutes(10)),
    DRILL(Duration.ofHours(1)),
    PRUNING(Duration.ofHours(1));

    /** Leaves time to replace a damaged backup within an hour. */
    private static final Duration VERIFICATION_INTERVAL = Duration.ofMinutes(45);

    private final Duration pause;

    Duty(Duration pause) {
        this.pause = pause;
    }

    /** Returns the least time between two attempts. */
    public Duration pause() {
        return pause;
    }

    public boolean isDue(StoreSummary store, ProtectionSettings settings, Instant now) {
        // The service cannot read a backup from before it got its key.
        var readable = store.base()
                .filter(base -> settings.find(Setting.IDENTITY).isPresent() && hasAllRecipients(base, settings));
        return switch (this) {
            case BACKUP ->
                ProtectionVerdict.isOlder(
                        store.newest()
                                .filter(newest -> newest.isUsable() && hasAllRecipients(newest, settings))
                                .map(newest -> newest.name().taken()),
                        settings.getDuration(Setting.BACKUP_INTERVAL),
                        now);
            case VERIFICATION ->
                readable.isPresent()
                        && ProtectionVerdict.isOlder(
                                readable.flatMap(Backup::lastCheck).map(BackupCheckResult::at),
                                VERIFICATION_INTERVAL,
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

    /** Returns whether a backup now would have other members than the newest one, or the host files that it lacks. */
    public static boolean isBackupOutdated(StoreSummary store, ClusterSide side) {
        var listed = side.members().stream()
                .flatMap(member -> member.memberList().stream())
                .map(ObservedMember.ListedMember::id)
                .collect(Collectors.toSet());
        return store.base()
                .filter(base -> !listed.isEmpty() && side.hasLeader())
                .filter(base -> (StoreSummary.countMissingHostFiles(base) > 0
                                && side.listMissingMembers().isEmpty())
                        || !listed.equals(base.findSnapshotContent().stream()
                                .flatMap(snapshot -> snapshot.members().stream())
                                .map(BackupManifest.Member::id)
                                .collect(Collectors.toSet())))
                .isPresent();
    }
}
