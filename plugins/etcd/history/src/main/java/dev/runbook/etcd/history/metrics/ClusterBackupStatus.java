package dev.runbook.etcd.history.metrics;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupName;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The backup status of one cluster.
 *
 * @param latest the newest complete backup, or empty if there is none
 * @param checks all known check results, in any order
 * @param futureDatedCount the number of backups that are ignored because they are dated in the future
 * @param newestPoint the time up to which the store can restore every write, or empty if it has no shipped log
 * @param hasLostData whether a loss of data waits for the operator's decision
 */
public record ClusterBackupStatus(
        String cluster,
        Optional<LatestBackup> latest,
        List<BackupCheckResult> checks,
        int futureDatedCount,
        Optional<Instant> newestPoint,
        boolean hasLostData) {
    public ClusterBackupStatus {
        checks = List.copyOf(checks);
    }

    /** The newest complete backup, with its stored size in bytes. */
    public record LatestBackup(BackupName name, long size) {}

    Optional<BackupCheckResult> findLastCheck(BackupCheckResult.CheckLevel kind) {
        return checks.stream().filter(check -> check.kind() == kind).max(Comparator.comparing(BackupCheckResult::at));
    }

    Optional<BackupCheckResult> findLastPassedCheck(BackupCheckResult.CheckLevel kind) {
        return checks.stream()
                .filter(check -> check.kind() == kind && check.passed())
                .max(Comparator.comparing(BackupCheckResult::at));
    }
}
