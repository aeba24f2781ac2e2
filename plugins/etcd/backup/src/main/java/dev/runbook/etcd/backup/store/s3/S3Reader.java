package dev.runbook.etcd.backup.store.s3;

import dev.runbook.engine.formats.io.BulkInputStream;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/** Reads an S3 object. If the connection is lost, reconnects and continues at the same position. */
final class S3Reader extends BulkInputStream {
    /** The number of bytes that must be downloaded over one connection before the count of failed attempts is reset. */
    private static final long MIN_PROGRESS_BYTES = 1 << 20;

    /** The size of an object that a proxy sends in chunks. The HTTP client notices if such a response is cut off. */
    private static final long UNKNOWN_SIZE = Long.MAX_VALUE;

    private final S3Bucket bucket;
    private final String name;
    private final Optional<String> version;
    private final long size;
    private final String etag;
    private ResponseInputStream<GetObjectResponse> stream;
    private long position;
    private long progressThreshold = MIN_PROGRESS_BYTES;
    private int disconnects;

    S3Reader(S3Bucket bucket, String name, Optional<String> version) throws BackupStoreException {
        this.bucket = bucket;
        this.name = name;
        this.version = version;
        this.stream = bucket.sendRequest(
                version.isPresent() ? "s3:GetObjectVersion" : "s3:GetObject",
                name,
                s3 -> s3.getObject(request ->
                        request.bucket(bucket.name()).key(bucket.toKey(name)).versionId(version.orElse(null))));
        this.size = Objects.requireNonNullElse(stream.response().contentLength(), UNKNOWN_SIZE);
        this.etag = stream.response().eTag();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        var stall = Deadline.after(bucket.limits().callTimeout());
        while (position < size) {
            String reason;
            try {
                var read = stream.read(bytes, offset, (int) Math.min(length, size - position));
                if (read > 0) {
                    position += read;
                    return read;
                }
                if (size == UNKNOWN_SIZE) {
                    return -1;
                }
                reason = "the connection was closed by the S3 server";
            } catch (IOException e) {
                reason = String.valueOf(e.getMessage());
            }
            resumeDownload(reason, stall);
        }
        return -1;
    }

    private void resumeDownload(String reason, Deadline stall) throws BackupStoreException {
        stream.abort();
        disconnects = position >= progressThreshold ? 1 : disconnects + 1;
        progressThreshold = position + MIN_PROGRESS_BYTES;
        if (disconnects >= bucket.limits().attempts() || stall.isExpired()) {
            throw BackupStoreException.forUnreachableStore(
                    "download of " + bucket.formatUrl(name) + " stopped after " + position
                            + (size == UNKNOWN_SIZE ? "" : " of " + size) + " bytes (" + disconnects
                            + " consecutive failures): " + reason,
                    "check the network, then try again");
        }
        stream = bucket.sendRequest(
                version.isPresent() ? "s3:GetObjectVersion" : "s3:GetObject",
                name,
                s3 -> s3.getObject(request -> request.bucket(bucket.name())
                        .key(bucket.toKey(name))
                        .versionId(version.orElse(null))
                        .range("bytes=" + position + "-")
                        .ifMatch(etag)));
        if (!Objects.equals(stream.response().contentLength(), size - position)) {
            throw new BackupStoreException(
                    FailureKind.OTHER,
                    "the server did not resume the download of " + bucket.formatUrl(name)
                            + " after it was interrupted (" + reason + ")",
                    "try again; if the error persists, download the object with another tool");
        }
    }

    @Override
    public void close() throws IOException {
        if (position == size) {
            stream.close();
        } else {
            // Abort the connection, because a normal close would first read the remaining data.
            stream.abort();
        }
    }
}
