package dev.runbook.etcd.backup.catalog;

import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.IOException;

/** Thrown when a backup cannot be found or cannot be saved locally. */
public class BackupException extends IOException {
    private final String hint;

    public BackupException(String message, String hint) {
        super(message);
        this.hint = hint;
    }

    /** Returns the hint of a failure of a store, a key or a backup, or an empty string for any other failure. */
    public static String extractHint(Exception cause) {
        return switch (cause) {
            case BackupStoreException failure -> failure.hint();
            case BackupCryptoException failure -> failure.hint();
            case BackupException failure -> failure.hint();
            default -> "";
        };
    }

    /** Adds the hint to the message, for a caller that shows only the message. */
    public static IOException appendHint(IOException cause) {
        var hint = extractHint(cause);
        return hint.isEmpty() ? cause : new IOException(cause.getMessage() + "; " + hint, cause);
    }

    public String hint() {
        return hint;
    }
}
