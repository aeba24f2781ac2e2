package dev.runbook.etcd.history.old;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.LossReport;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The backups of one cluster.
 *
 * @param name the cluster's directory in the store, or the cluster name if the store itself is that directory
 * @param backups the backups, newest first
 * @param removed the deleted backups whose check results remain
 */
public record ClusterBackupCatalog(String name, List<Backup> backups, List<Backup> removed) {
    public ClusterBackupCatalog {
        backups = List.copyOf(backups);
        removed = List.copyOf(removed);
    }

    public List<Backup> listFutureDatedBackups() {
        return backups.stream().filter(Backup::futureDated).toList();
    }

    /** Returns the backups of the current side that are not dated in the future, newest first. */
    private Stream<Backup> streamCurrent() {
        return backups.stream()
                .filter(backup -> !backup.futureDated())
                .filter(new BackupSides(backups, List.of())::isCurrent);
    }

    /** Returns the newest complete backup of the current side that is not dated in the future. */
    public Optional<Backup> findNewestCompleteBackup() {
        return streamCurrent()
                .filter(backup -> backup.determineIntegrityStatus() != IntegrityStatus.INCOMPLETE)
                .findFirst();
    }

    /** Returns the usable backups of the current side that do not follow an open loss, newest first. */
    public Stream<Backup> streamReliableBackups() {
        var losses = losses();
        return streamCurrent()
                .filter(backup -> backup.isUsable() && losses.listOpen(backup).isEmpty());
    }

    public BackupLosses losses() {
        return new BackupContinuity(backups).losses();
    }

    /**
     * Returns the loss that waits for the operator's decision. A replaced site has none, because its successor is current.
     *
     * @param store the URL or the path of the store in which the backups were listed
     */
    public Optional<LossReport> findLossOfNewestBackup(String store) {
        return streamCurrent()
                .filter(Backup::hasCompleteSnapshot)
                .findFirst()
                .flatMap(newest -> describeLoss(newest, store));
    }

    /** Returns the open loss of a backup, as listed in the store with the given URL or path. */
    public Optional<LossReport> describeLoss(Backup backup, String store) {
        var losses = losses();
        var loss = losses.findLoss(backup);
        var earlier = losses.listChoices(backup).reversed().stream()
                .skip(1)
                .map(it -> it.name().baseName())
                .toList();
        var name = backup.name().baseName();
        return Optional.of(new LossReport(
                        backup.formatLocationIn(store).replace("/" + name, ""),
                        name,
                        earlier,
                        loss.successor(),
                        loss.logged()))
                .filter(_ -> !earlier.isEmpty());
    }

    /**
     * Returns the newest backup with the files of each host. If that backup is damaged, follows a loss or is of another
     * side, the newest reliable backup with those files is returned too.
     */
    public Set<BackupName> listLastHostFiles() {
        var kept = selectLastHostFiles(backups.stream().filter(backup -> !backup.futureDated()));
        kept.addAll(selectLastHostFiles(streamReliableBackups()));
        return kept;
    }

    /** Returns the earlier backup whose host files a restore uses, if a backup has none of its own. */
    public Optional<Backup> findEarlierHostFiles(Backup backup) {
        return streamCurrent()
                .filter(other -> other.hasCompleteSnapshot() && other.hasHostFiles() && !backup.hasHostFiles())
                .filter(other -> !other.name().taken().isAfter(backup.name().taken()))
                .findFirst();
    }

    /** Returns, for each host, the first of the backups that has its complete files. */
    private static Set<BackupName> selectLastHostFiles(Stream<Backup> newestFirst) {
        var byHost = new HashMap<String, BackupName>();
        newestFirst.forEachOrdered(backup -> backup.hostFileParts().stream()
                .filter(part -> part.findProblem().isEmpty())
                .forEach(part -> byHost.putIfAbsent(part.name(), backup.name())));
        return new HashSet<>(byHost.values());
    }

    /** Returns the check results of all backups, including deleted backups, oldest first. */
    public List<BackupCheckResult> listCheckResults() {
        return Stream.concat(backups.stream(), removed.stream())
                .flatMap(backup -> backup.checks().stream())
                .sorted(Comparator.comparing(BackupCheckResult::at))
                .toList();
    }

    public Optional<BackupCheckResult> findLastPassedCheck(BackupCheckResult.CheckLevel kind) {
        return listCheckResults().reversed().stream()
                .filter(check -> check.kind() == kind && check.passed())
                .findFirst();
    }

    /** Returns the backups that pruning deletes only by name, because they may hold the only copy of some writes. */
    public Set<BackupName> listProtected() {
        var kept = new HashSet<>(new BackupContinuity(backups).listProtected());
        kept.addAll(new BackupSides(backups, List.of()).listLastOfOtherSides());
        return kept;
    }
}
