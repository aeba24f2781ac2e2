package dev.runbook.etcd.backup.bundle;

import java.util.Locale;

/**
 * The result of one check on the files in a backup.
 *
 * @param message a description of what is present or missing, and why that matters
 */
public record BackupCompletenessFinding(FindingSeverity state, String host, String message) {
    /** How severely a missing or unusable file in a backup affects a control plane that is rebuilt from that backup. */
    public enum FindingSeverity {
        OK,
        /**
         * A control plane rebuilt from the backup can start, but a file that it depends on is not in the backup or
         * expires soon.
         */
        WARNING,
        /** A control plane rebuilt from the backup cannot start, because a required file is missing or unusable. */
        MISSING
    }

    public String formatLine() {
        return "%-7s  %s: %s".formatted(state.name().toLowerCase(Locale.ROOT), host, message);
    }
}
