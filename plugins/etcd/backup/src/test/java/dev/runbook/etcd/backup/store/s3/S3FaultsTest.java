package dev.runbook.etcd.backup.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoreContractTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no server fault leaves a partial object visible, and that each error message includes a hint. */
@Timeout(60)
class S3FaultsTest {
    private static final int PART = 256 << 10;
    private static final int ATTEMPTS = 3;

    /** The large object spans more than two parts, and the small object fits into one part. */
    private static final int LARGE = 3 * PART - 5;

    private static final int SMALL = 1000;

    private FaultyS3 server;
    private S3Store store;

    @BeforeEach
    void start() throws IOException {
        FaultyS3.useCredentials();
        server = new FaultyS3(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
        store = openStore(Duration.ofMinutes(1));
        upload("old", SMALL);
    }

    private S3Store openStore(Duration readTimeout) throws IOException {
        var never = Duration.ofHours(1);
        var limits = new S3RequestSettings(ATTEMPTS, Duration.ofMillis(10), readTimeout, never, never, PART);
        return S3Store.open("s3://backups/prod?endpoint=http://" + server.endpoint(), limits, Map.of());
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
    }

    private void upload(String name, int length) throws IOException {
        try (var upload = store.create(name)) {
            StoreContractTest.copy(StoreContractTest.randomStream(length, length), upload.outputStream());
            upload.publish();
        }
    }

    private BackupStoreException assertUploadFails(int length) {
        var failure = catchThrowableOfType(BackupStoreException.class, () -> upload("new", length));
        assertThat(failure).as("the upload succeeded").isNotNull();
        assertThat(failure.hint()).isNotBlank();
        assertThat(server.objects).containsOnlyKeys("prod/old");
        assertThat(server.object("prod/old").size()).isEqualTo(SMALL);
        assertThat(server.uploads).as("parts that stay").isEmpty();
        return failure;
    }

    private void assertStoredIntact(int length) throws Exception {
        assertThat(StoreContractTest.hash(store.read("new")))
                .isEqualTo(StoreContractTest.hash(StoreContractTest.randomStream(length, length)));
    }

    @Test
    void resendsPartAfterDisconnect() throws Exception {
        server.injectFault("PUT partNumber=2", ATTEMPTS - 1, FaultyS3.disconnectAfter(PART / 2));
        upload("new", LARGE);
        assertStoredIntact(LARGE);
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void abandonsUploadAfterRepeatedDisconnects(int length) {
        var before = server.count("PUT");
        server.injectFault(length == SMALL ? "PUT" : "PUT partNumber=2", 99, FaultyS3.disconnectAfter(SMALL / 2));
        var failure = assertUploadFails(length);
        assertThat(failure.kind()).isEqualTo(FailureKind.UNREACHABLE);
        assertThat(failure).hasMessageContaining("prod/new").hasMessageContaining(ATTEMPTS + " attempts");
        assertThat(server.count("PUT") - before).isLessThanOrEqualTo(ATTEMPTS + 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void retriesBusyServerLimitedNumberOfTimes(int length) throws Exception {
        server.injectFault("PUT", ATTEMPTS - 1, FaultyS3.error(503, "SlowDown", "Please reduce your request rate."));
        upload("new", length);
        assertStoredIntact(length);
        store.delete("new");
        server.injectFault("PUT", 99, FaultyS3.error(503, "SlowDown", "Please reduce your request rate."));
        assertThat(assertUploadFails(length).kind()).isEqualTo(FailureKind.UNREACHABLE);
    }

    @ParameterizedTest
    @CsvSource({
        "403, AccessDenied, Access Denied, DENIED, s3:PutObject",
        "403, InvalidAccessKeyId, Unknown key, DENIED, ...1234 from the JVM system properties",
        "403, RequestTimeTooSkewed, The difference is too large, DENIED, clock",
        "404, NoSuchBucket, It does not exist, MISSING, bucket backups",
        "400, AuthorizationHeaderMalformed, the region 'us-east-1' is wrong; expecting 'eu-west-1', INVALID,"
                + " region=eu-west-1",
        "403, AccessDenied, Forbidden: Invalid signature, DENIED, check the credentials",
        "403, AccessDenied, Forbidden: Bucket size quota is reached, OTHER, free up space",
        "403, AccessDenied, not authorized to perform: kms:GenerateDataKey, DENIED, KMS key",
        "413, EntityTooLarge, Too large, OTHER, proxy",
        "301, PermanentRedirect, Use another endpoint, INVALID, region=REGION",
        "507, QuotaExceeded, Bucket is full, OTHER, free up space",
        "400, BadDigest, The MD5 did not match, DAMAGED, BadDigest"
    })
    void explainsServerRejection(int status, String code, String text, FailureKind kind, String expectedMessage) {
        server.injectFault("PUT", 99, FaultyS3.error(status, code, text));
        for (var length : new int[] {SMALL, LARGE}) {
            var failure = assertUploadFails(length);
            assertThat(failure.kind()).isEqualTo(kind);
            assertThat(failure.getMessage() + " " + failure.hint()).contains(expectedMessage);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {SMALL, LARGE})
    void discardsObjectOnChecksumMismatch(int length) {
        server.injectFault("PUT", 1, exchange -> {
            exchange.getResponseHeaders().set("ETag", "\"00000000000000000000000000000000\"");
            exchange.getRequestBody().readAllBytes();
            FaultyS3.respond(exchange, 200, "");
            return true;
        });
        assertThat(assertUploadFails(length).kind()).isEqualTo(FailureKind.DAMAGED);
    }

    @Test
    void namesRegionThatGarageExpects() throws IOException {
        store.close();
        store = openStore(Duration.ofMinutes(1));
        server.injectFault("GET", 1, exchange -> {
            FaultyS3.respond(
                    exchange,
                    400,
                    "<Error><Code>AuthorizationHeaderMalformed</Code><Message>scope</Message><Region>garage</Region></Error>");
            return true;
        });
        assertThat(assertUploadFails(SMALL).hint()).contains("region=garage");
    }

    @Test
    void namesPermissionsOfRefusedMultipartUpload() {
        server.injectFault("POST uploads", 1, FaultyS3.error(403, "AccessDenied", "Access Denied."));
        var failure = assertUploadFails(LARGE);
        assertThat(failure).hasMessageContaining("multipart upload");
        assertThat(failure.hint()).contains("s3:CreateMultipartUpload");
    }

    @ParameterizedTest
    @CsvSource({
        "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>, truncated the listing",
        "<html><br></html>, instead of an S3 response"
    })
    void rejectsListingThatMayLackObjects(String body, String message) {
        server.injectFault("GET list-type", 99, exchange -> {
            FaultyS3.respond(exchange, 200, body);
            return true;
        });
        assertThat(catchThrowableOfType(BackupStoreException.class, () -> store.list("")))
                .hasMessageContaining(message);
    }

    /** AWS hides the absence of an object from a key that may not list the bucket. */
    @Test
    void acceptsKeyThatMayReadButNotList() throws IOException {
        var denial = FaultyS3.error(403, "AccessDenied", "No");
        server.injectFault(
                "GET",
                99,
                exchange -> !server.objects.containsKey(
                                exchange.getRequestURI().getPath().replace("/backups/", ""))
                        && denial.respond(exchange));
        store.checkReadable();

        server.injectFault("GET", 99, denial);
        assertThat(catchThrowableOfType(BackupStoreException.class, store::checkReadable)
                        .hint())
                .contains("s3:GetObject");
    }

    @Test
    void acceptsUploadWhoseMetadataTheServerDrops() throws Exception {
        server.injectFault("HEAD", 99, exchange -> {
            if (!server.objects.containsKey("prod/new")) {
                return false;
            }
            exchange.getResponseHeaders().set("Content-Length", String.valueOf(SMALL));
            FaultyS3.respond(exchange, 200, "");
            return true;
        });
        upload("new", SMALL);
        assertStoredIntact(SMALL);
    }

    @Test
    void timesOutWhenServerNeverResponds() throws IOException {
        var end = new CompletableFuture<Boolean>();
        server.injectFault("PUT", 99, _ -> end.join());
        store.close();
        store = openStore(Duration.ofSeconds(1));
        try {
            assertThat(assertUploadFails(SMALL).kind()).isEqualTo(FailureKind.UNREACHABLE);
        } finally {
            end.complete(true);
        }
    }

    /** The object is larger than the socket buffers, so the client blocks in a write, which has no timeout. */
    @Test
    void failsUploadWhenServerStopsReading() throws Exception {
        var end = new CompletableFuture<Boolean>();
        server.injectFault("PUT", 99, _ -> end.join());
        var never = Duration.ofHours(1);
        var limits = new S3RequestSettings(1, Duration.ofMillis(10), never, Duration.ofSeconds(1), never, 16 << 20);
        var content = new byte[limits.partSize()];
        try (var stalled = S3Store.open("s3://backups/prod?endpoint=http://" + server.endpoint(), limits, Map.of())) {
            var bucket = stalled.bucket();
            assertThat(catchThrowableOfType(
                            BackupStoreException.class,
                            () -> bucket.sendUpload(
                                    "s3:PutObject",
                                    "new",
                                    content,
                                    content.length,
                                    (s3, body) -> s3.putObject(
                                            request -> request.bucket("backups")
                                                    .key("prod/new")
                                                    .overrideConfiguration(bucket::setTransferTimeout),
                                            body))))
                    .hasMessageEndingWith("no progress for 1 s");
        } finally {
            end.complete(true);
        }
    }

    /** The retry must not mistake the object that it has already uploaded for another client's object. */
    @Test
    void completesUploadWhenResponseIsLost() throws Exception {
        server.injectFault("POST uploadId", 1, exchange -> {
            var upload = exchange.getRequestURI().getRawQuery();
            server.objects.put("prod/new", server.assembleParts(upload));
            server.uploads.remove(upload);
            exchange.close();
            return true;
        });
        upload("new", LARGE);
        assertStoredIntact(LARGE);
    }

    @Test
    void checksForExistingObjectWhenServerLacksConditionalWrites() throws Exception {
        var refusal = FaultyS3.error(501, "NotImplemented", "A header is not implemented");
        server.injectFault(
                "PUT",
                99,
                exchange -> exchange.getRequestHeaders().containsKey("If-None-Match") && refusal.respond(exchange));
        upload("new", SMALL);
        assertStoredIntact(SMALL);
        assertThat(catchThrowableOfType(BackupStoreException.class, () -> upload("new", SMALL))
                        .kind())
                .isEqualTo(FailureKind.ALREADY_EXISTS);
    }

    /** A store may use write-only credentials, so that the machine that creates backups cannot read or delete them. */
    @Test
    void supportsWriteOnlyCredentials() throws Exception {
        server.injectFault("GET", 99, FaultyS3.error(403, "AccessDenied", "No"));
        server.injectFault("HEAD", 99, FaultyS3.error(403, "AccessDenied", "No"));
        upload("new", SMALL);
        assertThat(server.object("prod/new").size()).isEqualTo(SMALL);
        assertThat(catchThrowableOfType(BackupStoreException.class, () -> upload("old", LARGE))
                        .kind())
                .isEqualTo(FailureKind.ALREADY_EXISTS);
    }

    @Test
    void reportsLockedObjectWhenDeletionFails() {
        server.injectFault("DELETE", 1, FaultyS3.error(403, "AccessDenied", "object protected by object lock"));
        assertThat(catchThrowableOfType(BackupStoreException.class, () -> store.delete("old"))
                        .kind())
                .isEqualTo(FailureKind.RETAINED);
    }

    @Test
    void resumesReadAfterDisconnect() throws Exception {
        upload("new", LARGE);
        server.injectFault("GET", 1, server.truncateResponseAfter("prod/new", LARGE / 2));
        assertStoredIntact(LARGE);
        assertThat(server.count("GET ")).isGreaterThanOrEqualTo(2);
    }

    @Test
    void failsReadWhenObjectIsReplacedOrTruncated() throws Exception {
        upload("new", LARGE);
        server.injectFault("GET", 1, server.truncateResponseAfter("prod/new", LARGE / 2));
        try (var stream = store.read("new")) {
            stream.readNBytes(LARGE / 4);
            server.objects.put("prod/new", server.object("prod/old"));
            assertThat(catchThrowableOfType(BackupStoreException.class, stream::readAllBytes)
                            .kind())
                    .isEqualTo(FailureKind.DAMAGED);
        }
        server.injectFault("GET", 99, server.truncateResponseAfter("prod/old", 0));
        try (var stream = store.read("old")) {
            assertThat(catchThrowableOfType(BackupStoreException.class, stream::readAllBytes)
                            .kind())
                    .isEqualTo(FailureKind.UNREACHABLE);
        }
    }

    @Test
    void choosesPartSizesThatAllowMaximumObjectSize() {
        var first = S3RequestSettings.DEFAULTS.partSize();
        var total = 0L;
        for (var number = 1; number <= 10_000; number++) {
            assertThat(S3MultipartUpload.computePartSize(first, number)).isBetween(first, Integer.MAX_VALUE);
            total += S3MultipartUpload.computePartSize(first, number);
        }
        assertThat(total).isGreaterThanOrEqualTo(5L << 40);
    }
}
