package dev.runbook.etcd.backup.store;

import java.io.IOException;

/**
 * Thrown when a store rejects a request or is unreachable. Extends {@link IOException} so that streams can throw it.
 */
public final class BackupStoreException extends IOException {
    /** The category of a backup store failure, which callers use to decide how to react. */
    public enum FailureKind {
        /** The store URL or the object name is invalid. */
        INVALID,
        /** The object, directory or bucket does not exist in the backup store. */
        MISSING,
        /** An object with this name already exists, and objects are never replaced. */
        ALREADY_EXISTS,
        /** The credentials are missing, wrong, expired or insufficient. */
        DENIED,
        /** The store works, but cannot deliver this object now, for example because it is in an archive storage class. */
        UNREADABLE,
        /** The stored object is protected by an object lock or a retention rule. */
        RETAINED,
        /** The connection to the backup store failed or timed out, even after the last retry. */
        UNREACHABLE,
        /** The stored data differs from the data that was sent. */
        DAMAGED,
        OTHER
    }

    private final FailureKind kind;
    private final String hint;

    /** Creates a backup store exception. The message states what failed and where, and must not contain secrets. */
    public BackupStoreException(FailureKind kind, String message, String hint) {
        super(message);
        this.kind = kind;
        this.hint = hint;
    }

    public FailureKind kind() {
        return kind;
    }

    /** Returns whether any failure is a store's failure of the given kind. */
    public static boolean hasKind(Exception failure, FailureKind kind) {
        return failure instanceof BackupStoreException refusal && refusal.kind == kind;
    }

    /** Returns whether the user must correct a URL or a name, rather than the store or its credentials. */
    public boolean isCausedByInput() {
        return kind == FailureKind.INVALID || kind == FailureKind.MISSING;
    }

    /** Returns this failure as the fault of one object, which hides no other. */
    public BackupStoreException toUnreadable() {
        return kind == FailureKind.OTHER || kind == FailureKind.DENIED
                ? new BackupStoreException(FailureKind.UNREADABLE, String.valueOf(getMessage()), hint)
                : this;
    }

    public String hint() {
        return hint;
    }

    public static BackupStoreException forExistingObject(Object object) {
        return new BackupStoreException(
                FailureKind.ALREADY_EXISTS,
                object + " already exists and will not be overwritten",
                "use a different name");
    }

    public static BackupStoreException forMissingObject(String message) {
        return new BackupStoreException(
                FailureKind.MISSING, message, "list the contents of the store to check the name");
    }

    public static BackupStoreException forInvalidArgument(String message, String hint) {
        return new BackupStoreException(FailureKind.INVALID, message, hint);
    }

    public static BackupStoreException forAccessDenied(String message, String hint) {
        return new BackupStoreException(FailureKind.DENIED, message, hint);
    }

    public static BackupStoreException forUnreachableStore(String message, String hint) {
        return new BackupStoreException(FailureKind.UNREACHABLE, message, hint);
    }

    public static BackupStoreException forCorruptData(String message, String hint) {
        return new BackupStoreException(FailureKind.DAMAGED, message, hint);
    }
}
