package dev.runbook.etcd.backup.store.s3;

import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;

/**
 * Carries a fault of the credentials or the proxy through the SDK. It is not an IOException, for which the SDK would
 * repeat the request.
 */
final class S3SetupException extends Exception {
    private static final long serialVersionUID = 1L;
    private final FailureKind kind;
    private final String hint;

    S3SetupException(FailureKind kind, String message, String hint) {
        super(message);
        this.kind = kind;
        this.hint = hint;
    }

    BackupStoreException toStoreException() {
        return new BackupStoreException(kind, String.valueOf(getMessage()), hint);
    }
}
