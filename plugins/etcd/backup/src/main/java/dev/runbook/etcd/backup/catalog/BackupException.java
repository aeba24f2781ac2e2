package dev.runbook.etcd.backup.catalog;

import java.io.IOException;

/** Thrown when a backup cannot be found or cannot be saved locally. */
public sealed class BackupException extends IOException permits UnknownLatestException {
    private final String hint;

    public BackupException(String message, String hint) {
        super(message);
        this.hint = hint;
    }

    public String hint() {
        return hint;
    }
}
