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
 */
public record BackupCheckResult(
        int format,
        String backup,
        CheckLevel kind,
        Instant at,
        boolean passed,
        String result,
        Optional<Duration> recovery) {
    public static final int FORMAT = 1;

    /** The level of a backup check: an integrity check or a full restore drill. */
    public enum CheckLevel {
        /** The backup was fetched and decrypted, and every page and hash was checked. */
        VERIFIED,
        /** The backup was restored and started as a temporary cluster. */
        DRILLED
    }
}
