package dev.runbook.etcd.backup.store.s3;

import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.transport.local.LocalEnvironment;
import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStore.PresignedUrl;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.ObjectNameValidator;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.backup.store.UnfinishedUpload;
import dev.runbook.etcd.core.client.PemCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.presigner.S3Presigner;

/** A store that keeps objects under a prefix in an S3 bucket. */
public final class S3Store implements BackupStore {
    /** The validity period of a presigned URL. A download must start within this time, but may take longer. */
    private static final Duration PRESIGNED_URL_VALIDITY = Duration.ofMinutes(10);

    /** The object that tests the permission to read. It is created only if its absence does not show the answer. */
    private static final String PROBE = "runbook-read-test";

    private final S3Bucket bucket;

    private S3Store(S3Bucket bucket) {
        this.bucket = bucket;
    }

    /**
     * Opens the store at {@code s3://bucket/prefix}. An access key or a proxy in the given environment variables takes
     * precedence over that of this process.
     */
    public static S3Store open(String url, Map<String, String> variables) throws BackupStoreException {
        return open(url, S3RequestSettings.DEFAULTS, variables);
    }

    static S3Store open(String url, S3RequestSettings limits, Map<String, String> variables)
            throws BackupStoreException {
        var location = S3Location.parse(url);
        S3Connections.useForCredentialServices();
        var provider = S3Credentials.select(location, variables);
        var client = createClient(location, limits, provider, variables);
        return new S3Store(new S3Bucket(client, location, limits, provider, new AtomicBoolean()));
    }

    S3Bucket bucket() {
        return bucket;
    }

    @Override
    public String url() {
        return bucket.location().url();
    }

    @Override
    public String urlWithOptions() {
        return url() + bucket.location().query();
    }

    @Override
    public List<StoredObject> list(String prefix) throws BackupStoreException {
        var request = ListObjectsV2Request.builder()
                .bucket(bucket.name())
                .prefix(bucket.toKey(ObjectNameValidator.validateNamePrefix(prefix)))
                .build();
        var listed = bucket.sendRequest(
                "s3:ListBucket",
                "",
                s3 -> s3.listObjectsV2Paginator(request).stream()
                        .flatMap(page ->
                                S3Bucket.requireContinuation(page, page.isTruncated(), page.nextContinuationToken())
                                        .contents()
                                        .stream())
                        .toList());
        return listed.stream()
                .map(found -> new StoredObject(bucket.toName(found.key()), found.size(), found.lastModified()))
                .filter(found -> ObjectNameValidator.isValidObjectName(found.name()))
                .sorted(Comparator.comparing(StoredObject::name))
                .toList();
    }

    @Override
    public InputStream read(String name) throws BackupStoreException {
        return new S3Reader(bucket, ObjectNameValidator.validateObjectName(name), Optional.empty());
    }

    @Override
    public InputStream readVersion(StoredObject object) throws BackupStoreException {
        return new S3Reader(bucket, ObjectNameValidator.validateObjectName(object.name()), object.version());
    }

    @Override
    public void checkReadable() throws IOException {
        try {
            read(PROBE).close();
        } catch (BackupStoreException e) {
            if (e.kind() == FailureKind.MISSING) {
                return;
            }
            if (e.kind() != FailureKind.DENIED
                    || bucket.listKeysIfPermitted("", 1).isPresent()) {
                throw e;
            }
            // AWS also denies the read of a missing object to a key that may not list the whole bucket.
            try {
                put(PROBE, new byte[0]);
            } catch (BackupStoreException refusal) {
                if (refusal.kind() != FailureKind.ALREADY_EXISTS) {
                    throw refusal;
                }
            }
            read(PROBE).close();
        }
    }

    @Override
    public Optional<PresignedUrl> presign(String name) throws BackupStoreException {
        ObjectNameValidator.validateObjectName(name);
        var location = bucket.location();
        var settings = bucket.client().serviceClientConfiguration();
        var signer = S3Presigner.builder()
                .region(settings.region())
                .credentialsProvider(settings.credentialsProvider())
                .serviceConfiguration(S3Configuration.builder()
                        .pathStyleAccessEnabled(location.pathStyle())
                        .build());
        location.endpoint().ifPresent(signer::endpointOverride);
        try (var signing = signer.build()) {
            var url = bucket.sendRequest(
                    "s3:GetObject",
                    name,
                    _ -> signing.presignGetObject(request -> request.signatureDuration(PRESIGNED_URL_VALIDITY)
                                    .getObjectRequest(object ->
                                            object.bucket(bucket.name()).key(bucket.toKey(name))))
                            .url());
            return Optional.of(new PresignedUrl(url.toString(), readCaCertificates(location)));
        }
    }

    @Override
    public ObjectUpload create(String name) throws BackupStoreException {
        bucket.requireObjectAbsent(ObjectNameValidator.validateObjectName(name));
        return new S3Upload(bucket, name);
    }

    @Override
    public void delete(String name) throws BackupStoreException {
        ObjectNameValidator.validateObjectName(name);
        bucket.requireUnlocked(name, Optional.empty());
        bucket.deleteObject(name, Optional.empty());
    }

    @Override
    public boolean isVersioned(String name) throws BackupStoreException {
        return bucket.headObject(ObjectNameValidator.validateObjectName(name))
                .map(HeadObjectResponse::versionId)
                .filter(version -> !version.equals("null"))
                .isPresent();
    }

    @Override
    public List<StoredObject> listEarlierVersions(String prefix) throws BackupStoreException {
        return new S3Leftovers(bucket).listEarlierVersions(ObjectNameValidator.validateNamePrefix(prefix));
    }

    @Override
    public List<StoredObject> listOriginals(String prefix) throws BackupStoreException {
        return new S3Leftovers(bucket).listOriginals(ObjectNameValidator.validateNamePrefix(prefix));
    }

    @Override
    public void deleteEarlierVersions(List<String> names) throws BackupStoreException {
        new S3Leftovers(bucket).deleteEarlierVersions(names);
    }

    @Override
    public List<UnfinishedUpload> listUnfinishedUploads() throws BackupStoreException {
        return new S3Leftovers(bucket).listUnfinishedUploads();
    }

    @Override
    public void abortUpload(UnfinishedUpload upload) throws BackupStoreException {
        new S3Leftovers(bucket).abortUpload(upload);
    }

    @Override
    public void close() {
        bucket.client().close();
    }

    private static Optional<String> readCaCertificates(S3Location location) throws BackupStoreException {
        return location.ca().isPresent() ? Optional.of(readCaFile(location.ca().get())) : Optional.empty();
    }

    private static S3Client createClient(
            S3Location location,
            S3RequestSettings limits,
            AwsCredentialsProvider credentials,
            Map<String, String> variables)
            throws BackupStoreException {
        var environment = new HashMap<>(LocalEnvironment.INHERITED.readVariables());
        environment.putAll(variables);
        var tls = location.ca().isPresent()
                ? Optional.of(createSocketFactory(location.ca().get()))
                : Optional.<SSLSocketFactory>empty();
        var client = S3Client.builder()
                .httpClient(UrlConnectionHttpClient.create(new S3Connections(environment, limits.readTimeout(), tls)))
                .credentialsProvider(credentials)
                .overrideConfiguration(buildClientOverrideConfiguration(location, limits))
                .forcePathStyle(location.pathStyle())
                // Each upload has an MD5 checksum, which every server verifies. Some servers reject the SDK's own
                // checksums or chunked encoding.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false));
        location.region().map(Region::of).ifPresent(client::region);
        if (location.endpoint().isPresent()) {
            client.endpointOverride(location.endpoint().get());
            client.region(Region.of(location.region().orElse("us-east-1")));
        }
        try {
            return client.build();
        } catch (SdkClientException e) {
            throw BackupStoreException.forInvalidArgument(
                    "cannot determine the region of bucket " + location.bucket() + ": " + e.getMessage(),
                    "add region=REGION to the store URL, or endpoint=https://HOST:PORT if the server is not AWS");
        }
    }

    private static ClientOverrideConfiguration buildClientOverrideConfiguration(
            S3Location location, S3RequestSettings limits) {
        var pause = BackoffStrategy.exponentialDelayHalfJitter(limits.initialBackoff(), Duration.ofSeconds(20));
        var retries = AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(limits.attempts())
                .backoffStrategy(pause)
                .throttlingBackoffStrategy(pause)
                .build();
        var overrides =
                ClientOverrideConfiguration.builder().retryStrategy(retries).apiCallTimeout(limits.callTimeout());
        overrides.addExecutionInterceptor(new ExpectedRegionInterceptor());
        overrides.addExecutionInterceptor(new GenerationInterceptor());
        location.profile().ifPresent(overrides::defaultProfileName);
        return overrides.build();
    }

    private static String readCaFile(Path file) throws BackupStoreException {
        return TextFile.read(
                file,
                "ca=" + file + " in the store URL",
                problem -> BackupStoreException.forInvalidArgument(problem.summary(), problem.next()));
    }

    private static SSLSocketFactory createSocketFactory(Path file) throws BackupStoreException {
        var pem = readCaFile(file);
        try {
            var trusted = TunnelledHttpClient.createTrustManagers(
                    PemCertificates.parse(pem).certificates());
            var context = SSLContext.getInstance("TLS");
            context.init(null, trusted, null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException e) {
            throw createInvalidCaFileException(file, String.valueOf(e.getMessage()));
        }
    }

    private static BackupStoreException createInvalidCaFileException(Path file, String reason) {
        return BackupStoreException.forInvalidArgument(
                "cannot use ca=" + file + " in the store URL: " + reason,
                "specify a PEM file that contains the certificate of the CA that signed the server certificate");
    }
}
