package dev.runbook.etcd.backup.catalog;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.retention.StoredBackup.IntegrityStatus;
import java.util.Comparator;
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

    /** Returns the newest complete backup of the current side that is not dated in the future. */
    public Optional<Backup> findNewestCompleteBackup() {
        return backups.stream()
                .filter(backup -> !backup.futureDated())
                .filter(new BackupSides(backups, List.of())::isCurrent)
                .filter(backup -> backup.determineIntegrityStatus() != IntegrityStatus.INCOMPLETE)
                .findFirst();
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
