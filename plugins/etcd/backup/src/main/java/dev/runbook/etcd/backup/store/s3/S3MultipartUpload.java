package dev.runbook.etcd.backup.store.s3;

import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.AbortedException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/** A multipart upload that sends a few parts concurrently. */
final class S3MultipartUpload implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 2;

    private static final int MAX_PARTS = 10_000;

    /**
     * The number of parts of a multipart upload that have the initial part size. These parts hold 62 GiB in total.
     * Later parts are larger, so that an object of 5 TiB fits within the S3 limit of 10,000 parts.
     */
    private static final int FIXED_SIZE_PARTS = 4_000;

    private static final int PART_SIZE_INCREMENT = 296 << 10;

    private final S3Bucket bucket;
    private final String name;
    private final String uploadId;
    private final @Nullable ServerSideEncryption encryption;
    private final ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor();
    private final Deque<Future<CompletedPart>> inFlight = new ArrayDeque<>();
    private final List<CompletedPart> sent = new ArrayList<>();
    private int lastPartNumber;
    private boolean completed;

    S3MultipartUpload(S3Bucket bucket, String name, Map<String, String> metadata) throws BackupStoreException {
        this.bucket = bucket;
        this.name = name;
        var location = bucket.location();
        var response = bucket.sendRequest(
                S3ErrorTranslator.MULTIPART_UPLOAD,
                name,
                s3 -> s3.createMultipartUpload(request -> request.bucket(bucket.name())
                        .key(bucket.toKey(name))
                        .metadata(metadata)
                        .serverSideEncryption(location.encryption().orElse(null))
                        .ssekmsKeyId(location.kmsKey().orElse(null))));
        this.uploadId = response.uploadId();
        this.encryption = response.serverSideEncryption();
    }

    /** Returns the size in bytes of the part with the given number. Part numbers start at 1. */
    static int computePartSize(int first, int number) {
        return first + Math.max(0, number - FIXED_SIZE_PARTS) * PART_SIZE_INCREMENT;
    }

    int computeNextPartSize() {
        return computePartSize(bucket.limits().partSize(), lastPartNumber + 1);
    }

    /**
     * Sends one part of the multipart upload, blocking while too many are in flight. The caller must not reuse the
     * buffer.
     */
    void sendPart(byte[] buffer, int length) throws BackupStoreException {
        if (lastPartNumber == MAX_PARTS) {
            throw new BackupStoreException(
                    FailureKind.OTHER,
                    bucket.formatUrl(name) + " exceeds the maximum S3 object size (5 TiB)",
                    "split the data into smaller objects");
        }
        if (inFlight.size() == MAX_IN_FLIGHT) {
            sent.add(awaitPart(inFlight.remove()));
        }
        var number = ++lastPartNumber;
        inFlight.add(senders.submit(() -> uploadPart(number, buffer, length)));
    }

    /** Completes the upload, unless an object with the same name exists. */
    void complete() throws BackupStoreException {
        while (!inFlight.isEmpty()) {
            sent.add(awaitPart(inFlight.remove()));
        }
        var response = bucket.sendRequest(
                S3ErrorTranslator.MULTIPART_UPLOAD,
                name,
                s3 -> S3Bucket.sendConditionalWrite(
                        condition -> s3.completeMultipartUpload(request -> request.bucket(bucket.name())
                                .key(bucket.toKey(name))
                                .uploadId(uploadId)
                                .ifNoneMatch(condition)
                                .overrideConfiguration(bucket::setTransferTimeout)
                                .multipartUpload(parts -> parts.parts(sent)))));
        // AWS sends the status 200 before it assembles the parts, so only the body shows the result.
        if (response.eTag() == null) {
            throw BackupStoreException.forUnreachableStore(
                    bucket.formatUrl(name) + ": the server did not confirm the upload", S3ErrorTranslator.RETRY_HINT);
        }
        completed = true;
    }

    /** Aborts the upload unless it is complete. Cancels the parts in flight and asks the server to delete all parts. */
    @Override
    public void close() {
        senders.shutdownNow();
        if (completed) {
            return;
        }
        var interrupted = false;
        try {
            // Wait for the upload threads, because a part that arrives after the abort would remain on the server.
            senders.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            interrupted = true;
        }
        try {
            bucket.client()
                    .abortMultipartUpload(request -> request.bucket(bucket.name())
                            .key(bucket.toKey(name))
                            .uploadId(uploadId));
        } catch (SdkException e) {
            // Ignore a failed abort. Pruning removes the leftover parts.
            interrupted |= e instanceof AbortedException;
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletedPart uploadPart(int number, byte[] buffer, int length) throws BackupStoreException {
        var md5 = S3Md5.computeChecksum(buffer, length);
        var response = bucket.sendUpload(
                S3ErrorTranslator.MULTIPART_UPLOAD,
                name,
                buffer,
                length,
                (s3, body) -> s3.uploadPart(
                        request -> request.bucket(bucket.name())
                                .key(bucket.toKey(name))
                                .uploadId(uploadId)
                                .partNumber(number)
                                .contentMD5(md5.toHeaderValue())
                                .overrideConfiguration(bucket::setTransferTimeout),
                        body));
        md5.verifyAgainstEtag(bucket.formatUrl(name), response.eTag(), response.serverSideEncryption());
        bucket.requireEncryption(encryption == null ? response.serverSideEncryption() : encryption);
        return CompletedPart.builder().partNumber(number).eTag(response.eTag()).build();
    }

    private CompletedPart awaitPart(Future<CompletedPart> part) throws BackupStoreException {
        try {
            return part.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof BackupStoreException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BackupStoreException(
                    FailureKind.OTHER,
                    bucket.formatUrl(name) + ": the upload was interrupted",
                    "start the upload again");
        }
    }
}
