package dev.runbook.etcd.backup.store;

import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import java.io.OutputStream;

/** An upload of a new object. If the upload is closed before it is published, no object is created. */
public interface ObjectUpload extends AutoCloseable {
    /**
     * Returns the stream that receives the object's content. Writes may throw {@link BackupStoreException}. Closing the
     * stream does not publish the object.
     */
    OutputStream outputStream();

    /**
     * Changes the last segment of the name under which the object will be published.
     *
     * @return false if the name stays, because the store fixes the name at the start of an upload, as S3 does
     */
    boolean tryRename(String fileName);

    /**
     * Completes the upload, so that the object is durable and visible under its name.
     *
     * @throws BackupStoreException with {@link FailureKind#ALREADY_EXISTS} if another object has been published under
     *     the name in the meantime
     */
    void publish() throws BackupStoreException;

    @Override
    void close();
}
