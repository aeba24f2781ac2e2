package dev.runbook.etcd.backup.store;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;

/**
 * Stores immutable objects by name. An object is either complete or absent, and is never replaced. Implementations are
 * thread-safe, and every call has a timeout that the store defines. Some servers cannot keep two simultaneous uploads
 * to one name apart, so each writer must use names of its own.
 *
 * <p>Names are relative, as described in {@link ObjectNameValidator}. Files with other names in the same location are
 * not objects, and are neither listed nor changed.
 */
public interface BackupStore extends AutoCloseable {
    /** Returns the store's URL without secrets, for use in messages. */
    String url();

    /** Returns the URL that opens this store again, for use in a suggested command. Options hold no secrets. */
    default String urlWithOptions() {
        return url();
    }

    /** Returns the objects whose names begin with the prefix, sorted by name. Directories are not listed. */
    List<StoredObject> list(String prefix) throws BackupStoreException;

    /**
     * Opens an object for reading. The caller must close the stream. Reads from the stream may also throw
     * {@link BackupStoreException}.
     */
    InputStream read(String name) throws BackupStoreException;

    /** Returns a presigned URL for reading an object without credentials, or empty if the store has no such URLs. */
    default Optional<PresignedUrl> presign(String name) throws BackupStoreException {
        return Optional.empty();
    }

    /**
     * Starts the upload of a new object. The object becomes visible only when it is {@linkplain ObjectUpload#publish()
     * published}.
     */
    ObjectUpload create(String name) throws BackupStoreException;

    default void put(String name, byte[] content) throws IOException {
        try (var upload = create(name)) {
            upload.outputStream().write(content);
            upload.publish();
        }
    }

    /**
     * Deletes an object. Succeeds if the object does not exist, and fails if the store's retention rules protect the
     * object.
     */
    void delete(String name) throws BackupStoreException;

    /** Fails if the credentials may not read objects, so that a writer learns of it before a long upload. */
    default void checkReadable() throws IOException {}

    /** Opens a listed object, which may be an earlier version. */
    default InputStream readVersion(StoredObject object) throws BackupStoreException {
        return read(object.name());
    }

    /** Returns whether the store reports that it would keep an object as an earlier version after its deletion. */
    default boolean isVersioned(String name) throws BackupStoreException {
        return false;
    }

    /** Returns the versions of deleted or overwritten objects, sorted by name, with the oldest version first. */
    default List<StoredObject> listEarlierVersions(String prefix) throws BackupStoreException {
        return List.of();
    }

    /** Returns the oldest version of each object that was deleted, or was overwritten with other content. */
    default List<StoredObject> listOriginals(String prefix) throws BackupStoreException {
        return List.of();
    }

    /** Permanently deletes the earlier versions of the objects, in order. Deletes none if the store reports a lock on any. */
    default void deleteEarlierVersions(List<String> names) throws BackupStoreException {}

    /** Returns the uploads of all writers that have been neither published nor closed. */
    default List<UnfinishedUpload> listUnfinishedUploads() throws BackupStoreException {
        return List.of();
    }

    /** Deletes the data of an upload that {@link #listUnfinishedUploads} has returned. */
    default void abortUpload(UnfinishedUpload upload) throws BackupStoreException {}

    @Override
    void close();

    /**
     * A presigned URL with which anyone can read one object for a few minutes.
     *
     * @param url the URL, which is a secret
     * @param caCertificates the CA certificates in PEM format that verify the server, or empty to use the system trust
     *     store
     */
    record PresignedUrl(String url, Optional<String> caCertificates) {
        @Override
        public String toString() {
            return "********";
        }
    }
}
