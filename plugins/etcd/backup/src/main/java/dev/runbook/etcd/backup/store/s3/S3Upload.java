package dev.runbook.etcd.backup.store.s3;

import dev.runbook.engine.formats.io.BulkOutputStream;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.ObjectUpload;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/**
 * Uploads a new object. A small object is sent in one request, and a larger object is sent in parts while it is
 * written.
 */
final class S3Upload implements ObjectUpload {
    /** The S3 metadata key that stores a unique upload ID, so that an upload can recognize the object it created. */
    private static final String UPLOAD_ID_KEY = "runbook-upload";

    private final S3Bucket bucket;
    private final String name;
    private final String id = UUID.randomUUID().toString();
    private byte[] buffer = new byte[64 << 10];
    private int filled;
    private long total;
    private @Nullable S3MultipartUpload parts;

    S3Upload(S3Bucket bucket, String name) {
        this.bucket = bucket;
        this.name = name;
    }

    @Override
    public OutputStream outputStream() {
        return new BulkOutputStream() {

            @Override
            public void write(byte[] bytes, int offset, int length) throws BackupStoreException {
                for (var copied = 0; copied < length; ) {
                    copied += appendToPartBuffer(bytes, offset + copied, length - copied);
                }
            }
        };
    }

    /** Buffers as many bytes as fit into the current upload part. A full part is sent only when more bytes follow. */
    private int appendToPartBuffer(byte[] bytes, int offset, int length) throws BackupStoreException {
        var size = parts == null ? bucket.limits().partSize() : parts.computeNextPartSize();
        if (filled == size) {
            if (parts == null) {
                parts = new S3MultipartUpload(bucket, name, Map.of(UPLOAD_ID_KEY, id));
            }
            parts.sendPart(buffer, filled);
            size = parts.computeNextPartSize();
            buffer = new byte[size];
            filled = 0;
        }
        var copied = Math.min(length, size - filled);
        if (filled + copied > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.min(size, Math.max(filled + copied, 2 * buffer.length)));
        }
        System.arraycopy(bytes, offset, buffer, filled, copied);
        filled += copied;
        total += copied;
        return copied;
    }

    @Override
    public boolean tryRename(String fileName) {
        return false;
    }

    @Override
    public void publish() throws BackupStoreException {
        bucket.requireObjectAbsent(name);
        try {
            if (parts == null) {
                uploadInSingleRequest();
            } else {
                parts.sendPart(buffer, filled);
                parts.complete();
            }
        } catch (BackupStoreException e) {
            // Check whether the object was stored despite the error. If the response to a successful upload is lost,
            // the retry fails because the first attempt has already created the object.
            if (e.kind() == FailureKind.DAMAGED || e.kind() == FailureKind.INVALID || !isPublished()) {
                throw e;
            }
        }
        verifyStoredObject();
    }

    private boolean isPublished() {
        try {
            return bucket.headObject(name).filter(this::isFromThisUpload).isPresent();
        } catch (BackupStoreException e) {
            // Ignore the failure of this check, because the original upload error is more informative.
            return false;
        }
    }

    private void uploadInSingleRequest() throws BackupStoreException {
        var location = bucket.location();
        var md5 = S3Md5.computeChecksum(buffer, filled);
        var response = bucket.sendUpload(
                "s3:PutObject",
                name,
                buffer,
                filled,
                (s3, body) -> S3Bucket.sendConditionalWrite(condition -> s3.putObject(
                        request -> request.bucket(bucket.name())
                                .key(bucket.toKey(name))
                                .ifNoneMatch(condition)
                                .contentMD5(md5.toHeaderValue())
                                .metadata(Map.of(UPLOAD_ID_KEY, id))
                                .serverSideEncryption(location.encryption().orElse(null))
                                .ssekmsKeyId(location.kmsKey().orElse(null))
                                .overrideConfiguration(bucket::setTransferTimeout),
                        body)));
        try {
            md5.verifyAgainstEtag(bucket.formatUrl(name), response.eTag(), response.serverSideEncryption());
            bucket.requireEncryption(response.serverSideEncryption());
        } catch (BackupStoreException e) {
            deleteObjectIfFromThisUpload();
            throw e;
        }
    }

    /**
     * Verifies the stored object against the server's metadata. With write-only credentials, the MD5 checksum of each
     * part is the only check.
     */
    private void verifyStoredObject() throws BackupStoreException {
        var stored = bucket.headObject(name);
        if (stored.flatMap(S3Upload::findUploadId)
                .filter(other -> !other.equals(id))
                .isPresent()) {
            throw BackupStoreException.forExistingObject(bucket.formatUrl(name));
        }
        if (stored.isPresent() && stored.get().contentLength() != total) {
            deleteObjectIfFromThisUpload();
            throw BackupStoreException.forCorruptData(
                    bucket.formatUrl(name) + ": the server stored "
                            + stored.get().contentLength() + " bytes, but " + total + " bytes were sent",
                    "try again; if the error persists, check the storage server");
        }
    }

    private boolean isFromThisUpload(HeadObjectResponse stored) {
        return findUploadId(stored).equals(Optional.of(id));
    }

    /** Servers and proxies may change the case of a metadata name, or drop the metadata. */
    private static Optional<String> findUploadId(HeadObjectResponse stored) {
        return stored.metadata().entrySet().stream()
                .filter(entry -> entry.getKey().equalsIgnoreCase(UPLOAD_ID_KEY))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Deletes the object if this upload created it, so that a corrupt object does not remain in the store. */
    private void deleteObjectIfFromThisUpload() {
        try {
            if (bucket.headObject(name).filter(this::isFromThisUpload).isPresent()) {
                bucket.deleteObject(name, Optional.empty());
            }
        } catch (BackupStoreException e) {
            // A writer needs no permission to delete. The caller reports the real cause, and pruning removes the
            // object.
        }
    }

    @Override
    public void close() {
        if (parts != null) {
            parts.close();
            parts = null;
        }
    }
}
