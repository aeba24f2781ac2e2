package dev.runbook.etcd.backup.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoredObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the store's contract against the documented replies of AWS, Google Cloud Storage and Cloudflare R2. */
@Timeout(60)
class HostedStoresTest {
    private static final int PART = 1024;

    private FaultyS3 server;
    private S3Store store;

    @BeforeEach
    void start() throws IOException {
        server = new FaultyS3(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0));
        var minute = Duration.ofMinutes(1);
        store = S3Store.open(
                "s3://backups/prod?endpoint=http://" + server.endpoint(),
                new S3RequestSettings(2, Duration.ofMillis(10), minute, minute, minute, PART),
                Map.of(
                        "AWS_ACCESS_KEY_ID",
                        "key-1234",
                        "AWS_SECRET_ACCESS_KEY",
                        "secret",
                        "AWS_SESSION_TOKEN",
                        "token"));
        store.put("old", new byte[1]);
    }

    @AfterEach
    void stop() {
        store.close();
        server.close();
    }

    private static BackupStoreException catchFailure(ThrowingCallable call) {
        var failure = catchThrowableOfType(BackupStoreException.class, call);
        assertThat(failure).as("the failure").isNotNull();
        return failure;
    }

    private void reply(String request, int times, String body) {
        server.injectFault(request, times, exchange -> {
            exchange.getRequestBody().readAllBytes();
            FaultyS3.respond(exchange, 200, body);
            return true;
        });
    }

    private static String formatGeneration(String name, int generation, boolean isLatest) {
        return """
                <Version><Key>prod/%s</Key><Generation>%2$d</Generation><MetaGeneration>1</MetaGeneration>
                <IsLatest>%3$s</IsLatest><LastModified>2026-03-01T00:00:0%2$d.000Z</LastModified>
                <ETag>"%2$d"</ETag><Size>5</Size></Version>""".formatted(name, generation, isLatest);
    }

    @Test
    void listsReadsAndDeletesGenerationsOfGoogleCloudStorage() throws IOException {
        server.injectFault("GET versions", 99, exchange -> {
            var query = List.of(exchange.getRequestURI().getQuery().split("&", -1));
            var page = query.containsAll(List.of("marker=prod/old", "generation-marker=2"))
                    ? "<IsTruncated>false</IsTruncated>" + formatGeneration("old", 3, true)
                    : "<NextMarker>prod/old</NextMarker><NextGenerationMarker>2</NextGenerationMarker>"
                            + "<IsTruncated>true</IsTruncated>" + formatGeneration("gone", 1, false)
                            + formatGeneration("old", 2, false);
            FaultyS3.respond(exchange, 200, "<ListBucketResult>" + page + "</ListBucketResult>");
            return true;
        });
        reply("GET generation=2", 1, "first");

        var originals = store.listOriginals("");

        assertThat(originals).extracting(StoredObject::name).containsExactly("gone", "old");
        assertThat(store.readVersion(originals.getLast())).hasContent("first");
        store.deleteEarlierVersions(List.of("old"));
        assertThat(server.requests)
                .filteredOn(request -> request.startsWith("DELETE"))
                .containsExactly("DELETE generation=2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<Version><Key>prod/old</Key><IsLatest>false</IsLatest></Version>",
                "<IsTruncated>true</IsTruncated><NextKeyMarker>always-the-same</NextKeyMarker>"
            })
    void rejectsVersionsWithoutIdsOrProgress(String page) {
        reply("GET versions", 99, "<ListVersionsResult>" + page + "</ListVersionsResult>");

        assertThat(catchFailure(() -> store.listEarlierVersions(""))).hasMessageContaining("IncompleteListing");
    }

    @ParameterizedTest
    @CsvSource({"403, InvalidObjectState, restore-object", "400, KMS.DisabledException, KMS key is enabled"})
    void tellsUnreadableObjectFromFailedStore(int status, String code, String hint) {
        server.injectFault("GET", 1, FaultyS3.error(status, code, "No"));

        var failure = catchFailure(() -> store.read("old"));

        assertThat(failure.kind()).isEqualTo(FailureKind.UNREADABLE);
        assertThat(failure.hint()).contains(hint);
    }

    @ParameterizedTest
    @CsvSource({
        "403, ObjectLockedByBucketPolicy",
        "409, ObjectLockedByBucketPolicy",
        "403, RetentionPolicyNotMet",
        "403, ObjectUnderActiveHold"
    })
    void recognizesLockByItsCode(int status, String code) {
        server.injectFault("DELETE", 1, FaultyS3.error(status, code, "No"));

        assertThat(catchFailure(() -> store.delete("old")).kind()).isEqualTo(FailureKind.RETAINED);
    }

    @Test
    void keepsOptionsInUrlForSuggestedCommands() {
        assertThat(store.urlWithOptions()).isEqualTo("s3://backups/prod?endpoint=http://" + server.endpoint());
    }

    @Test
    void listsNothingAfterFirstUploadAndStillReplacesNothing() throws IOException {
        long listings = server.count("GET list-type");

        try (var slower = store.create("new")) {
            store.put("new", new byte[2]);
            long writes = server.count("PUT");
            assertThat(catchFailure(slower::publish).kind()).isEqualTo(FailureKind.ALREADY_EXISTS);
            assertThat(catchFailure(() -> store.put("old", new byte[2])).kind()).isEqualTo(FailureKind.ALREADY_EXISTS);
            assertThat(server.count("PUT"))
                    .as("a server may ignore the condition of a write")
                    .isEqualTo(writes);
        }

        assertThat(server.count("GET list-type")).isEqualTo(listings);
    }

    /** AWS sends the status and then blanks while it assembles the parts. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "  <Error><Code>InternalError</Code><Message>No</Message></Error>",
                "<Error><Code>InvalidPart</Code><Message>No</Message></Error>",
                "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n  ",
                "  ",
                ""
            })
    void failsUploadWhoseCompletionHasStatus200WithoutResult(String body) {
        reply("POST uploadId", 99, body);

        assertThat(catchFailure(() -> store.put("new", new byte[2 * PART])).hint())
                .contains("try again");

        assertThat(server.objects).containsOnlyKeys("prod/old");
        assertThat(server.uploads).isEmpty();
    }

    @Test
    void repeatsCompletionAfterInternalErrorWithStatus200() throws IOException {
        reply("POST uploadId", 1, "<Error><Code>InternalError</Code><Message>No</Message></Error>");
        var content = "x".repeat(2 * PART);

        store.put("new", content.getBytes(UTF_8));

        assertThat(store.read("new")).hasContent(content);
    }

    @Test
    void namesExpiredTokenAlthoughHeadResponseHasNoBody() {
        var expiry = FaultyS3.error(400, "ExpiredToken", "The token has expired");
        server.injectFault(
                "",
                99,
                exchange ->
                        exchange.getRequestHeaders().containsKey("x-amz-security-token") && expiry.respond(exchange));

        var failure = catchFailure(() -> store.put("new", new byte[1]));

        assertThat(failure.kind()).isEqualTo(FailureKind.DENIED);
        assertThat(failure).hasMessageContaining("ExpiredToken");
        assertThat(failure.hint()).startsWith("renew the access key ...1234");
    }

    @Test
    void renewsCredentialsOfProfileWhileStoreIsOpen(@TempDir Path directory) throws IOException {
        var session = """
                {"Version": 1, "AccessKeyId": "key", "SecretAccessKey": "secret", "SessionToken": "%s", "Expiration": "%s"}""";
        var issued = Files.writeString(directory.resolve("issued"), session.formatted("first", Instant.now()));
        var config = Files.writeString(
                directory.resolve("config"), "[profile renewing]\ncredential_process = cat " + issued + "\n");
        System.setProperty("aws.configFile", config.toString());
        try (var renewing =
                S3Store.open("s3://backups/prod?profile=renewing&endpoint=http://" + server.endpoint(), Map.of())) {
            renewing.put("one", new byte[1]);
            var expiry = FaultyS3.error(400, "ExpiredToken", "The token has expired");
            server.injectFault(
                    "",
                    99,
                    exchange -> "first".equals(exchange.getRequestHeaders().getFirst("x-amz-security-token"))
                            && expiry.respond(exchange));
            Files.writeString(issued, session.formatted("second", Instant.now().plus(Duration.ofHours(1))));

            renewing.put("two", new byte[1]);
        } finally {
            System.clearProperty("aws.configFile");
        }
        assertThat(server.objects).containsKeys("prod/one", "prod/two");
    }
}
