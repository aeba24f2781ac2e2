package dev.runbook.etcd.history.old;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.etcd.backup.catalog.BackupException;

/** Thrown when a store has backups, but none of them is known to be the latest backup of the current cluster. */
public sealed class UnknownLatestException extends BackupException permits LatestAfterLossException {
    UnknownLatestException(String message, String hint) {
        super(message, hint);
    }

    UnknownLatestException(String message) {
        super(
                message,
                "select a backup by appending its name to the store. "
                        + SuggestedCommand.of("doctor").withInventory().inBackticks()
                        + " shows the evidence for each side");
    }
}
