package dev.runbook.etcd.backup.store.s3;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import javax.xml.stream.XMLStreamException;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.useragent.BusinessMetricFeatureId;

/** Converts the failure of an S3 request into a readable message with a hint. */
record S3ErrorTranslator(S3Location location, AwsCredentialsProvider credentials, String permission, String objectUrl) {
    /** Stands for the permission of the requests of a multipart upload, which depends on the server. */
    static final String MULTIPART_UPLOAD = "multipart upload";

    static final String SSE_HINT =
            "enable that encryption on the server, or remove sse from the store URL and encrypt the backups with age";

    static final String RETRY_HINT = "check the status of the storage server, then try again";

    private static final Pattern EXPECTED_REGION = Pattern.compile("expecting '([\\w.-]+)'");

    /** The messages of Garage for a wrong key. Its code is AccessDenied, as for a missing permission or a full quota. */
    private static final Pattern WRONG_KEY = Pattern.compile("Forbidden: (Invalid signature|No such key).*");

    private static final Pattern FULL = Pattern.compile(
            "quota(exceeded| is reached| exceeded)|StorageFull|no space left", Pattern.CASE_INSENSITIVE);

    /** R2 reports ObjectLockedByBucketPolicy, and Google Cloud Storage RetentionPolicyNotMet or ObjectUnderActiveHold. */
    private static final Pattern LOCKED =
            Pattern.compile("object ?lock|worm|retention|retained|legal hold|ActiveHold", Pattern.CASE_INSENSITIVE);

    private static final Map<String, String> CREDENTIAL_SOURCES = Map.of(
            BusinessMetricFeatureId.CREDENTIALS_JVM_SYSTEM_PROPERTIES.value(), " from the JVM system properties",
            BusinessMetricFeatureId.CREDENTIALS_ENV_VARS.value(), " from the environment (AWS_ACCESS_KEY_ID)",
            BusinessMetricFeatureId.CREDENTIALS_PROFILE.value(), " from a profile (~/.aws)",
            BusinessMetricFeatureId.CREDENTIALS_IMDS.value(), " from the IAM role of this machine");

    BackupStoreException translateSdkException(SdkException failure) {
        var setupFailure = findCause(failure, S3SetupException.class);
        if (setupFailure.isPresent()) {
            return setupFailure.get().toStoreException();
        }
        return failure instanceof AwsServiceException error ? fromErrorResponse(error) : fromConnectionFailure(failure);
    }

    /**
     * Returns the server's error code, such as {@code NoSuchBucket}, or an empty string if the response has no body.
     */
    static String getErrorCode(AwsServiceException error) {
        return WRONG_KEY.matcher(getErrorMessage(error)).matches()
                ? "InvalidCredentials"
                : Optional.ofNullable(error.awsErrorDetails())
                        .map(AwsErrorDetails::errorCode)
                        .orElse("");
    }

    private static String getErrorMessage(AwsServiceException error) {
        return Optional.ofNullable(error.awsErrorDetails())
                .map(AwsErrorDetails::errorMessage)
                .orElse("");
    }

    static boolean isNotImplemented(AwsServiceException error) {
        return error.statusCode() == 501 || getErrorCode(error).equals("NotImplemented");
    }

    private BackupStoreException fromErrorResponse(AwsServiceException error) {
        var code = getErrorCode(error);
        // Garage repeats an unknown access key, which is the secret key if the user has swapped the two.
        var text = WRONG_KEY.matcher(getErrorMessage(error)).replaceFirst("$1");
        var message = objectUrl + ": " + (code.isEmpty() ? "HTTP status " + error.statusCode() : code)
                + (text.isEmpty() ? "" : ": " + text);
        if (error.statusCode() == 301 || error.statusCode() == 307 || code.equals("AuthorizationHeaderMalformed")) {
            var region = findRegion(error);
            if (region.isEmpty() && location.endpoint().isPresent() && code.isEmpty()) {
                return createWrongEndpointError("redirects to "
                        + findHeader(error, "Location")
                                .map(url -> url.replaceFirst("\\?.*", ""))
                                .orElse("another address"));
            }
            return BackupStoreException.forInvalidArgument(
                    "bucket " + location.bucket() + " is in "
                            + region.map(name -> "region " + name).orElse("a different region"),
                    "add region=" + region.orElse("REGION") + " to the store URL");
        }
        if (permission.startsWith("s3:DeleteObject")
                && LOCKED.matcher(code + " " + text.replaceAll("arn:\\S+", "")).find()) {
            return new BackupStoreException(
                    FailureKind.RETAINED, message, "wait until the retention period of the object ends");
        }
        if (error.statusCode() == 507 || FULL.matcher(code + " " + text).find()) {
            return new BackupStoreException(
                    FailureKind.OTHER, message, "free up space on the storage server, or increase the quota");
        }
        if (code.startsWith("KMS.") || (error.statusCode() == 403 && text.contains("kms:"))) {
            // Each object can have another key.
            return new BackupStoreException(
                    permission.startsWith("s3:GetObject") ? FailureKind.UNREADABLE : FailureKind.DENIED,
                    message,
                    "check that the KMS key is enabled, and that " + describeCredentials()
                            + " has kms:GenerateDataKey and kms:Decrypt for it");
        }
        return switch (code) {
            case "InvalidObjectState" ->
                new BackupStoreException(
                        FailureKind.UNREADABLE,
                        message,
                        "the object is in an archive storage class; restore it with `aws s3api restore-object`, then try again");
            // R2 checks its lock before the condition of a write.
            case "ObjectLockedByBucketPolicy" -> BackupStoreException.forExistingObject(objectUrl);
            case "NoSuchBucket" ->
                new BackupStoreException(
                        FailureKind.MISSING,
                        "bucket " + location.bucket() + " does not exist"
                                + location.endpoint().map(url -> " at " + url).orElse(""),
                        "create the bucket, or correct the store URL");
            case "RequestTimeTooSkewed" ->
                BackupStoreException.forAccessDenied(
                        objectUrl + ": the clock skew between this machine ("
                                + Instant.now().truncatedTo(ChronoUnit.SECONDS) + ") and the server ("
                                + findHeader(error, "Date").orElse("unknown") + ") is too large",
                        "correct the clock of this machine; run `timedatectl` to check whether it is synchronized");
            case "ExpiredToken", "TokenRefreshRequired", "InvalidToken" ->
                BackupStoreException.forAccessDenied(
                        message,
                        "renew " + describeCredentials()
                                + ". A running command can get new credentials from a profile or a role, but not from environment variables");
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "InvalidCredentials" ->
                BackupStoreException.forAccessDenied(
                        message, "check the credentials; the server rejected " + describeCredentials());
            case "BadDigest", "InvalidDigest", "XAmzContentSHA256Mismatch", "IncompleteBody" ->
                BackupStoreException.forCorruptData(
                        message, "try again; if the error persists, check for memory or network faults");
            default -> fromHttpStatus(error, message);
        };
    }

    private BackupStoreException fromHttpStatus(AwsServiceException error, String message) {
        if (error.statusCode() == 401 || error.statusCode() == 403) {
            var needed = permission.equals(MULTIPART_UPLOAD)
                    ? "s3:PutObject, and on SeaweedFS also s3:CreateMultipartUpload, s3:UploadPart and s3:CompleteMultipartUpload,"
                    : "the " + permission + " permission";
            return BackupStoreException.forAccessDenied(
                    message + " (" + permission + ")",
                    "grant " + describeCredentials() + " " + needed + " on " + location.bucket()
                            + (permission.startsWith("s3:ListBucket") ? "" : "/" + location.prefix() + "*"));
        }
        if (isNotImplemented(error) && location.encryption().isPresent()) {
            return BackupStoreException.forInvalidArgument(message, SSE_HINT);
        }
        if (error.statusCode() == 413) {
            return new BackupStoreException(
                    FailureKind.OTHER,
                    message,
                    "let the proxy in front of the server accept requests of at least 32 MiB");
        }
        if (error.statusCode() == 404
                && permission.equals("s3:ListBucket")
                && getErrorCode(error).isEmpty()) {
            return createWrongEndpointError("answers with HTTP status 404");
        }
        if (error.statusCode() == 404) {
            return BackupStoreException.forMissingObject(objectUrl + " does not exist");
        }
        if (error.statusCode() == 412 || getErrorCode(error).equals("ConditionalRequestConflict")) {
            return permission.startsWith("s3:GetObject")
                    ? BackupStoreException.forCorruptData(
                            objectUrl + " was replaced while it was being read", "try again")
                    : BackupStoreException.forExistingObject(objectUrl);
        }
        if ((error.statusCode() >= 500 && !isNotImplemented(error))
                || error.isThrottlingException()
                || (error.statusCode() == 200 && permission.equals(MULTIPART_UPLOAD))) {
            return BackupStoreException.forUnreachableStore(
                    message + " (" + CountFormatter.format(countAttempts(error), "attempt") + ")", RETRY_HINT);
        }
        return new BackupStoreException(FailureKind.OTHER, message, "fix the error that the server reported");
    }

    /** Returns the number of attempts made for a request, or 1 if the SDK does not report it. */
    private static int countAttempts(SdkException failure) {
        return Math.max(1, Optional.ofNullable(failure.numAttempts()).orElse(1));
    }

    private BackupStoreException createWrongEndpointError(String symptom) {
        return BackupStoreException.forInvalidArgument(
                location.endpoint().map(Object::toString).orElse("AWS") + " " + symptom + " instead of an S3 response",
                "set endpoint in the store URL to the scheme, host and port of the S3 API");
    }

    private static Optional<String> findRegion(AwsServiceException error) {
        var expected = EXPECTED_REGION.matcher(getErrorMessage(error));
        return expected.find() ? Optional.of(expected.group(1)) : findHeader(error, "x-amz-bucket-region");
    }

    private static Optional<String> findHeader(AwsServiceException error, String name) {
        return Optional.ofNullable(error.awsErrorDetails())
                .flatMap(details -> Optional.ofNullable(details.sdkHttpResponse()))
                .flatMap(response -> response.firstMatchingHeader(name));
    }

    /** Describes the S3 credentials for a message, as in {@code the access key ...MPLE from the environment}. */
    private String describeCredentials() {
        try {
            var resolved = credentials.resolveCredentials();
            var key = resolved.accessKeyId();
            // The AWS SDK reports credential sources as a comma-separated list of codes, most recently used first.
            var source = resolved.providerName().orElse("").replaceFirst(",.*", "");
            return "the access key ..." + key.substring(Math.max(0, key.length() - 4))
                    + CREDENTIAL_SOURCES.getOrDefault(source, "");
        } catch (SdkException unavailable) {
            return "the credentials";
        }
    }

    /** Converts a failure without a server response, such as missing credentials, a TLS error or a timeout. */
    private BackupStoreException fromConnectionFailure(SdkException failure) {
        var server = location.endpoint().map(Object::toString).orElse("AWS");
        var untrusted = findCause(failure, SSLException.class);
        if (untrusted.isPresent()) {
            return BackupStoreException.forUnreachableStore(
                    "cannot establish a trusted TLS connection to " + server + ": "
                            + untrusted.get().getMessage(),
                    location.ca().isPresent()
                            ? "check that " + location.ca().get()
                                    + " contains the CA that signed the server certificate, and that the certificate"
                                    + " is valid for the host name"
                            : "if the server certificate is signed by a private CA, add ca=/path/ca.pem to the store"
                                    + " URL");
        }
        // The reply to the completion of an upload can break off after its status.
        if (!permission.equals(MULTIPART_UPLOAD)
                && findCause(failure, XMLStreamException.class)
                        .filter(cause -> cause.getNestedException() == null)
                        .isPresent()) {
            return createWrongEndpointError("sends something that is not XML");
        }
        var unknown = findCause(failure, UnknownHostException.class);
        if (unknown.isPresent()) {
            return BackupStoreException.forUnreachableStore(
                    "cannot resolve a host name to reach " + server + ": "
                            + unknown.get().getMessage(),
                    "check the store URL, the proxy settings and the DNS configuration");
        }
        var refused = findCause(failure, ConnectException.class);
        if (refused.isPresent()) {
            return BackupStoreException.forUnreachableStore(
                    "cannot connect to " + server + ": " + refused.get().getMessage(),
                    "check that the server is running and that the port and proxy settings are correct");
        }
        var text = String.valueOf(failure.getMessage());
        if (text.startsWith("Unable to load credentials")) {
            return BackupStoreException.forAccessDenied(
                    "no credentials found for " + location.url(),
                    "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add profile=NAME to the store URL");
        }
        return BackupStoreException.forUnreachableStore(
                "no response for " + objectUrl + " after " + CountFormatter.format(countAttempts(failure), "attempt")
                        + ": " + text,
                "check the network, then try again");
    }

    private static <E extends Throwable> Optional<E> findCause(Throwable failure, Class<E> kind) {
        for (Throwable next = failure; next != null; next = next.getCause()) {
            if (kind.isInstance(next)) {
                return Optional.of(kind.cast(next));
            }
        }
        return Optional.empty();
    }
}
