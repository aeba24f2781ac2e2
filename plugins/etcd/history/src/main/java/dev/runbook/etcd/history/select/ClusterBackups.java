package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.core.identity.ClusterId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The backups that a store holds for one cluster, and which of them count. Every list has the newest backup first.
 *
 * @param name the cluster's directory in the store, or the cluster name if the store itself is that directory
 * @param removed the deleted backups whose check results remain
 */
public record ClusterBackups(String name, List<Backup> backups, List<Backup> removed, BackupContinuity continuity) {
    /** Separates the listed backups from the check results of deleted ones, and works out which backups continue each other. */
    public static ClusterBackups of(String name, List<Backup> listed) {
        var backups =
                listed.stream().filter(backup -> !backup.parts().isEmpty()).toList();
        var removed = listed.stream().filter(backup -> backup.parts().isEmpty()).toList();
        return new ClusterBackups(name, backups, removed, new BackupContinuity(listed, Optional.empty()));
    }

    /** Returns the rules for a new backup of a side. The acceptance of a deleted backup still counts. */
    public BackupContinuity toContinuityOf(Optional<BackupSide> side) {
        return new BackupContinuity(
                Stream.concat(listDated().stream(), removed.stream()).toList(), side);
    }

    public BackupSides sides() {
        return continuity.sides();
    }

    public BackupLosses losses() {
        return continuity.losses();
    }

    /** Returns the backups that are used only if they are requested by name. */
    public List<Backup> listFutureDated() {
        return backups.stream().filter(Backup::futureDated).toList();
    }

    /** Returns the backups that are not dated in the future. */
    public List<Backup> listDated() {
        return backups.stream().filter(backup -> !backup.futureDated()).toList();
    }

    /** Returns those of them that are of the current side. */
    Stream<Backup> streamCurrent() {
        return listDated().stream().filter(sides()::isCurrent);
    }

    /** Returns the usable backups of the current side that do not follow an open loss. */
    public Stream<Backup> streamReliable() {
        return streamCurrent()
                .filter(backup -> backup.isUsable() && losses().listOpen(backup).isEmpty());
    }

    /** Returns the reliable backup that monitoring reports, which must have all its host files. */
    public Optional<Backup> findNewestComplete() {
        return streamReliable().filter(backup -> backup.findProblem().isEmpty()).findFirst();
    }

    /**
     * Returns the loss that waits for the operator's decision. A replaced site has none, because its successor is current.
     *
     * @param store the URL or the path of the store, for the commands in the report
     */
    public Optional<LossReport> findOpenLoss(String store) {
        return findNewestSnapshot().flatMap(newest -> describeLoss(newest, store));
    }

    /** Returns the newest backup of the current side whose snapshot is complete, even if it follows a loss. */
    public Optional<Backup> findNewestSnapshot() {
        return streamCurrent().filter(Backup::hasCompleteSnapshot).findFirst();
    }

    /** Returns the open loss of the newest backup with a cluster ID, whichever side that backup is of. */
    public Optional<LossReport> findOpenLossOf(ClusterId cluster, String store) {
        return listDated().stream()
                .filter(backup -> backup.clusterId().equals(cluster))
                .findFirst()
                .flatMap(newest -> describeLoss(newest, store));
    }

    private Optional<LossReport> describeLoss(Backup backup, String store) {
        var loss = losses().findLoss(backup);
        var earlier = losses().listChoices(backup).reversed().stream()
                .skip(1)
                .map(it -> it.name().baseName())
                .toList();
        var name = backup.name().baseName();
        var directory = backup.formatLocationIn(store).replace("/" + name, "");
        return Optional.of(new LossReport(directory, name, earlier, loss.successor(), loss.logged()))
                .filter(_ -> !earlier.isEmpty());
    }

    /** Returns the backup with the keys for a restore of a snapshot. It is of the current side, or of the snapshot's own side. */
    public Optional<Backup> findHostFiles(Backup snapshot) {
        var earlier = listDated().stream()
                .filter(other -> !other.name().taken().isAfter(snapshot.name().taken()))
                .filter(other -> sides().isCurrent(other) || sides().isSameSide(other, snapshot));
        return findHostFiles(snapshot, earlier);
    }

    /** Prefers a snapshot's own host files, then the first among the others, and takes those that have failed a check last. */
    static Optional<Backup> findHostFiles(Backup snapshot, Stream<Backup> others) {
        return snapshot.hasHostFiles()
                ? Optional.of(snapshot)
                : others.filter(other -> other.hasCompleteSnapshot() && other.hasHostFiles())
                        .min(Comparator.comparing(Backup::hasFailedCheck));
    }

    /**
     * Returns the other backups that a copy of one backup needs: those with its keys, and those without which it would become
     * {@code latest} despite an open loss. Host files precede their snapshot, so that an interrupted copy has them.
     */
    public List<Backup> listNeededBy(Backup backup) {
        return Stream.concat(losses().listOpen(backup).reversed().stream(), Stream.of(backup))
                .flatMap(base -> Stream.concat(findHostFiles(base).stream(), Stream.of(base)))
                .filter(other -> !other.name().equals(backup.name()))
                .distinct()
                .toList();
    }

    /** Returns the newest backup that is complete and has host files. */
    public Optional<Backup> findNewestKeys() {
        return listDated().stream()
                .filter(backup -> backup.findProblem().isEmpty() && backup.hasHostFiles())
                .findFirst();
    }

    /** Returns the check results of one kind, including those of deleted backups, newest first. */
    public Stream<BackupCheckResult> streamChecks(CheckLevel kind) {
        return listChecks().reversed().stream().filter(check -> check.kind() == kind);
    }

    /** Returns the results of all checks, including those of removed backups, oldest first. */
    public List<BackupCheckResult> listChecks() {
        return Stream.concat(backups.stream(), removed.stream())
                .flatMap(backup -> backup.checks().stream())
                .sorted(Comparator.comparing(BackupCheckResult::at))
                .toList();
    }

    public Optional<BackupCheckResult> findLastPassedCheck(CheckLevel kind) {
        return streamChecks(kind).filter(BackupCheckResult::passed).findFirst();
    }

    /** Returns the usable backup that has passed a drill most recently. */
    Optional<Backup> findLastDrilled() {
        return listDated().stream()
                .filter(backup -> backup.isUsable() && findLastDrill(backup).isPresent())
                .max(Comparator.comparing(backup -> findLastDrill(backup).orElseThrow()));
    }

    /** Returns when a backup last passed a drill. */
    static Optional<Instant> findLastDrill(Backup backup) {
        return backup.checks().reversed().stream()
                .filter(check -> check.kind() == CheckLevel.DRILLED && check.passed())
                .map(BackupCheckResult::at)
                .findFirst();
    }
}
