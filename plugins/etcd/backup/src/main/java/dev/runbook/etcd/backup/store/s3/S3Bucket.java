package dev.runbook.etcd.backup.store.s3;

import dev.runbook.engine.transport.shell.TaskWatchdog;
import dev.runbook.engine.transport.shell.TaskWatchdog.TaskStoppedException;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.ServerSideEncryption;

/**
 * The client and settings shared by all requests to one bucket.
 *
 * @param hasReadMetadata whether a HEAD request has found an object, which shows that the credentials may read
 */
record S3Bucket(
        S3Client client,
        S3Location location,
        S3RequestSettings limits,
        AwsCredentialsProvider credentials,
        AtomicBoolean hasReadMetadata) {
    String name() {
        return location.bucket();
    }

    String toKey(String objectName) {
        return location.prefix() + objectName;
    }

    String toName(String key) {
        return key.substring(location.prefix().length());
    }

    /** Returns the URL of an object, or of the whole store if the name is empty. */
    String formatUrl(String objectName) {
        return location.url() + (objectName.isEmpty() ? "" : "/" + objectName);
    }

    void setTransferTimeout(AwsRequestOverrideConfiguration.Builder request) {
        request.apiCallTimeout(limits.transferTimeout());
    }

    /** Sends a request that needs an AWS permission such as {@code s3:PutObject}, and translates SDK failures. */
    <T> T sendRequest(String permission, String objectName, Function<S3Client, T> request) throws BackupStoreException {
        try {
            return request.apply(client);
        } catch (SdkException e) {
            throw new S3ErrorTranslator(location, credentials, permission, formatUrl(objectName))
                    .translateSdkException(e);
        }
    }

    /** Sends a request with a body. A socket has no timeout for writing, so a watchdog notices a server that stops reading. */
    <T> T sendUpload(
            String permission,
            String objectName,
            byte[] buffer,
            int length,
            BiFunction<S3Client, RequestBody, T> request)
            throws BackupStoreException {
        try {
            return TaskWatchdog.runUntilStalled(
                    limits.callTimeout(),
                    watchdog -> sendRequest(
                            permission, objectName, s3 -> request.apply(s3, toRequestBody(buffer, length, watchdog))));
        } catch (TaskStoppedException e) {
            throw BackupStoreException.forUnreachableStore(
                    "upload of " + formatUrl(objectName) + " stopped: " + e.getMessage(),
                    "check the network and the S3 server, then try again");
        }
    }

    /** Wraps a buffer as a request body, avoiding the copy that the SDK would make of an array. */
    private static RequestBody toRequestBody(byte[] buffer, int length, TaskWatchdog watchdog) {
        return RequestBody.fromContentProvider(
                () -> new FilterInputStream(new ByteArrayInputStream(buffer, 0, length)) {
                    @Override
                    public int read(byte[] target, int offset, int count) throws IOException {
                        watchdog.recordProgress();
                        return super.read(target, offset, count);
                    }
                },
                length,
                "application/octet-stream");
    }

    void deleteObject(String name, Optional<String> version) throws BackupStoreException {
        sendRequest(
                version.isPresent() ? "s3:DeleteObjectVersion" : "s3:DeleteObject",
                name,
                s3 -> s3.deleteObject(
                        request -> request.bucket(name()).key(toKey(name)).versionId(version.orElse(null))));
    }

    /**
     * Fails if S3 Object Lock is seen to protect an object. The deletion of a locked object appears to succeed, but only
     * adds a delete marker.
     */
    void requireUnlocked(String name, Optional<String> version) throws BackupStoreException {
        var found = headObject(name, version);
        var until = found.map(HeadObjectResponse::objectLockRetainUntilDate).filter(Instant.now()::isBefore);
        var held = found.filter(object -> "ON".equals(object.objectLockLegalHoldStatusAsString()));
        if (until.isPresent() || held.isPresent()) {
            throw new BackupStoreException(
                    BackupStoreException.FailureKind.RETAINED,
                    formatUrl(name) + " is protected by S3 Object Lock"
                            + until.map(end -> " until " + end).orElse(" because the object has a legal hold"),
                    until.isPresent()
                            ? "delete the object after the retention period ends"
                            : "remove the legal hold from the S3 object before deleting the object");
        }
    }

    /** Fails if the URL asks for server-side encryption, and the response to a write does not confirm it. */
    void requireEncryption(@Nullable ServerSideEncryption confirmed) throws BackupStoreException {
        if (location.encryption().isPresent() && confirmed == null) {
            throw BackupStoreException.forInvalidArgument(
                    "the server of " + location.url() + " ignores sse="
                            + location.encryption().get() + ", and does not confirm that it encrypts the data",
                    S3ErrorTranslator.SSE_HINT);
        }
    }

    /** Returns a page of a listing, or fails if the rest of the listing cannot be requested. */
    static <T> T requireContinuation(T page, @Nullable Boolean truncated, @Nullable String marker) {
        if (Objects.equals(truncated, true) && (marker == null || marker.isEmpty())) {
            throw createInvalidResponseError(
                    "IncompleteListing", "the server truncated the listing without a marker for the next page");
        }
        return page;
    }

    /** Returns the error for a response that reports success, but is incomplete. */
    static AwsServiceException createInvalidResponseError(String code, String message) {
        return S3Exception.builder()
                .statusCode(200)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .build())
                .build();
    }

    /** Returns an object's metadata, or empty if the object does not exist or the credentials may not read it. */
    Optional<HeadObjectResponse> headObject(String name) throws BackupStoreException {
        return headObject(name, Optional.empty());
    }

    private Optional<HeadObjectResponse> headObject(String name, Optional<String> version) throws BackupStoreException {
        try {
            var found = sendRequest(
                    "s3:GetObject",
                    name,
                    _ -> client.headObject(
                            request -> request.bucket(name()).key(toKey(name)).versionId(version.orElse(null))));
            hasReadMetadata.set(true);
            return Optional.of(found);
        } catch (BackupStoreException e) {
            return switch (e.kind()) {
                case MISSING, DENIED -> Optional.empty();
                case INVALID, ALREADY_EXISTS, UNREADABLE, RETAINED, UNREACHABLE, DAMAGED, OTHER -> throw e;
            };
        }
    }

    /** Fails if an S3 object with this name exists. The check passes if the credentials permit only writes. */
    void requireObjectAbsent(String name) throws BackupStoreException {
        if (hasObject(name)) {
            throw BackupStoreException.forExistingObject(formatUrl(name));
        }
    }

    /**
     * A listing costs as much as a write, but its error response explains problems with the bucket, region or
     * credentials, whereas a HEAD response has no body. So a listing is used only while HEAD is not known to work.
     */
    private boolean hasObject(String name) throws BackupStoreException {
        if (hasReadMetadata.get()) {
            try {
                return headObject(name).isPresent();
            } catch (BackupStoreException e) {
                if (e.kind() == BackupStoreException.FailureKind.UNREACHABLE) {
                    throw e;
                }
            }
        }
        var key = toKey(name);
        // Some servers do not list by name, so the key need not be the first one with this prefix.
        var listed = listKeysIfPermitted(key, 1000);
        return listed.isPresent()
                ? listed.get().contains(key)
                : headObject(name).isPresent();
    }

    Optional<List<String>> listKeysIfPermitted(String prefix, int limit) throws BackupStoreException {
        return sendRequest("s3:ListBucket", "", _ -> {
            try {
                var found = client.listObjectsV2(request -> request.bucket(name())
                        .prefix(prefix.isEmpty() ? null : prefix)
                        .maxKeys(limit));
                return Optional.of(found.contents().stream().map(S3Object::key).toList());
            } catch (S3Exception e) {
                if (S3ErrorTranslator.getErrorCode(e).equals("AccessDenied")) {
                    return Optional.<List<String>>empty();
                }
                throw e;
            }
        });
    }

    /**
     * Sends an S3 write request with {@code If-None-Match: *}. Retries without the header if the server does not
     * support conditional writes.
     */
    static <T> T sendConditionalWrite(Function<@Nullable String, T> call) {
        try {
            return call.apply("*");
        } catch (S3Exception e) {
            if (S3ErrorTranslator.isNotImplemented(e)) {
                return call.apply(null);
            }
            throw e;
        }
    }
}
