package dev.runbook.etcd.history.shipping;

import java.time.Duration;

/**
 * Why a backup must be taken.
 *
 * @param reason completes the sentence "a backup is needed because"
 */
public record BackupNeed(Kind kind, String reason) {
    /** Each kind has its own pause between attempts, so that a persistent fault does not delay the repair of a new one. */
    public enum Kind {
        NEW_HISTORY,
        REPAIR,
        NEW_KEYS,
        NEW_SETTINGS_OR_MEMBERS,
        SCHEDULE,
        /** Every attempt stores a snapshot that nothing else needs. */
        HOST_FILES;

        Duration firstPause() {
            return this == HOST_FILES ? Duration.ofMinutes(15) : Duration.ofSeconds(10);
        }

        Duration longestPause() {
            return Duration.ofHours(this == HOST_FILES ? 6 : 1);
        }
    }
}
