package dev.runbook.etcd.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The result of checking an entire backup, stored next to the backup as {@code <stem>.check-<time>.json}.
 *
 * @param result a one-sentence description of the outcome
 * @param recovery the duration of a restore drill, from the first byte fetched until the temporary cluster was verified
 *     and removed
 * @param trial empty for a verification, and for a drill of a version that had no trial API server
 */
public record BackupCheckResult(
        int format,
        String backup,
        CheckLevel kind,
        Instant at,
        boolean passed,
        String result,
        Optional<Duration> recovery,
        Optional<TrialResult> trial) {
    public static final int FORMAT = 1;

    public static BackupCheckResult ofFailedDrill(BackupName backup, Instant at, String result) {
        return new BackupCheckResult(
                FORMAT, backup.baseName(), CheckLevel.DRILLED, at, false, result, Optional.empty(), Optional.empty());
    }

    /** What the trial API server of a successful drill has found. */
    public enum TrialResult {
        /** The server became ready, and listed every stored resource. */
        PASSED,
        /** The server could not read some objects. */
        FOUND_ERRORS,
        /** Only etcd was tested. */
        NOT_TESTED
    }

    /** The level of a backup check: an integrity check or a full restore drill. */
    public enum CheckLevel {
        /** The backup was fetched and decrypted, and every page and hash was checked. */
        VERIFIED,
        /** The backup was restored and started as a temporary cluster. */
        DRILLED
    }
}
