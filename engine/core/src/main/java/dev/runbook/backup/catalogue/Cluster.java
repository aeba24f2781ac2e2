package dev.runbook.backup.catalogue;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.retention.StoredBackup.Condition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The backups of one cluster.
 *
 * @param name its folder in the store; the cluster's own name where the store is that folder
 * @param backups newest first
 * @param removed removed backups of which checks are left
 */
public record Cluster(String name, List<Backup> backups, List<Backup> removed) {
    public Cluster {
        backups = List.copyOf(backups);
        removed = List.copyOf(removed);
    }

    public List<Backup> futureDated() {
        return backups.stream().filter(Backup::futureDated).toList();
    }

    /** Returns the newest complete backup that is not dated in the future. */
    public Optional<Backup> newestComplete() {
        return backups.stream()
                .filter(backup -> !backup.futureDated())
                .filter(backup -> backup.condition() != Condition.INCOMPLETE)
                .findFirst();
    }

    /** Of all backups, also of removed ones; oldest first. */
    public List<BackupCheck> checks() {
        return java.util.stream.Stream.concat(backups.stream(), removed.stream())
                .flatMap(backup -> backup.checks().stream())
                .sorted(Comparator.comparing(BackupCheck::at))
                .toList();
    }

    public Optional<BackupCheck> lastPassed(BackupCheck.Kind kind) {
        return checks().reversed().stream()
                .filter(check -> check.kind() == kind && check.passed())
                .findFirst();
    }
}
