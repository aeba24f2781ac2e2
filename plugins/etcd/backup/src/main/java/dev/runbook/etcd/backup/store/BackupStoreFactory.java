package dev.runbook.etcd.backup.store;

import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;

/**
 * Opens a store by URL: {@code s3://bucket/prefix}, {@code sftp://user@host/directory}, or the absolute path of a
 * directory.
 */
@FunctionalInterface
public interface BackupStoreFactory {
    /**
     * Opens a store and validates only its URL. A missing S3 bucket is not detected until the first call.
     *
     * @throws BackupStoreException with {@link FailureKind#INVALID} if the URL is invalid
     */
    BackupStore open(String url) throws BackupStoreException;
}
