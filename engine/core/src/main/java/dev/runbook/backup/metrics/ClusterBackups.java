package dev.runbook.backup.metrics;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What is known of the backups of one cluster.
 *
 * @param latest the newest complete backup; empty where there is none
 * @param checks all known, in any order
 * @param futureDated number of backups that are ignored because they are dated in the future
 */
public record ClusterBackups(String cluster, Optional<Latest> latest, List<BackupCheck> checks, int futureDated) {
    public ClusterBackups {
        checks = List.copyOf(checks);
    }

    /**
     * A complete backup.
     *
     * @param size in bytes, as stored
     * @param duration of taking and storing it, where it was measured
     */
    public record Latest(BackupName name, long size, Optional<Duration> duration) {}

    Optional<BackupCheck> lastCheck(BackupCheck.Kind kind) {
        return checks.stream().filter(check -> check.kind() == kind).max(Comparator.comparing(BackupCheck::at));
    }

    Optional<BackupCheck> lastPassed(BackupCheck.Kind kind) {
        return checks.stream()
                .filter(check -> check.kind() == kind && check.passed())
                .max(Comparator.comparing(BackupCheck::at));
    }
}
