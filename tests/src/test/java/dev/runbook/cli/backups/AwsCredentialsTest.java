package dev.runbook.cli.backups;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SecretMarkers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Lists a store with each kind of AWS profile. One loopback server stands for S3, STS and the single sign-on services.
 * Every token and secret key is a marker, which must not appear in the output or in the diagnostic log.
 */
@Tag("slow")
class AwsCredentialsTest {
    private static final String PROFILES = """
        [sso-session company]
        sso_start_url = https://company.invalid/start
        sso_region = us-east-1
        [profile sso]
        sso_session = company
        sso_account_id = 111122223333
        sso_role_name = Backup
        [profile legacy-sso]
        sso_start_url = https://legacy.invalid/start
        sso_region = us-east-1
        sso_account_id = 111122223333
        sso_role_name = Backup
        [profile role]
        role_arn = arn:aws:iam::111122223333:role/backup
        source_profile = sso
        [profile web]
        role_arn = arn:aws:iam::111122223333:role/backup
        web_identity_token_file = DIR/token
        [profile process]
        credential_process = cat DIR/process.json
        """;

    @TempDir
    private Path directory;

    private final Set<String> keysSeenByS3 = ConcurrentHashMap.newKeySet();
    private HttpServer server;

    @BeforeEach
    void logInAndStartServer() throws Exception {
        Files.createDirectories(directory.resolve(".aws/sso/cache"));
        Files.writeString(directory.resolve(".aws/config"), PROFILES.replace("DIR", directory.toString()));
        Files.writeString(directory.resolve("token"), "zq-web-token");
        Files.writeString(directory.resolve("process.json"), """
            {"Version": 1, "AccessKeyId": "process", "SecretAccessKey": "zq-secret"}""");
        writeToken("https://legacy.invalid/start", """
            {"accessToken": "zq-cached", "expiresAt": "2200-01-01T00:00:00Z"}""");
        writeToken("company", """
            {"accessToken": "zq-expired", "expiresAt": "2000-01-01T00:00:00Z", "refreshToken": "zq-refresh",
             "region": "us-east-1", "startUrl": "https://company.invalid/start",
             "clientId": "client", "clientSecret": "zq-secret", "registrationExpiresAt": "2200-01-01T00:00:00Z"}""");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                var body = answer(exchange).getBytes(UTF_8);
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"legacy-sso, sso-cached", "role, role-of-sso-refreshed", "web, role-of-web-token"})
    void signsRequestsWithTheKeyOfTheProfile(String profile, String key) throws IOException {
        var result = listBackups("", Map.of("AWS_PROFILE", profile));

        assertThat(keysSeenByS3).as("%s", result).containsExactly(key);
    }

    @Test
    void prefersProfileInUrlToKeyInEnvironment() throws IOException {
        var result = listBackups(
                "&profile=process", Map.of("AWS_ACCESS_KEY_ID", "other", "AWS_SECRET_ACCESS_KEY", "zq-secret"));

        assertThat(keysSeenByS3).as("%s", result).containsExactly("process");
    }

    @Test
    void refusesUnknownProfileInsteadOfUsingAnotherKey() throws IOException {
        var result = listBackups(
                "&profile=typo", Map.of("AWS_ACCESS_KEY_ID", "other", "AWS_SECRET_ACCESS_KEY", "zq-secret"));

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.stderr()).contains("the AWS profile typo does not exist");
        assertThat(keysSeenByS3).isEmpty();
    }

    @Test
    void suggestsLoginWhenSessionHasExpired() throws Exception {
        writeToken("company", """
            {"accessToken": "zq-expired", "expiresAt": "2000-01-01T00:00:00Z"}""");

        var result = listBackups("&profile=sso", Map.of());

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.stderr())
                .contains("cannot get credentials from the AWS profile sso", "aws sso login --profile sso")
                .doesNotContain("zq-expired");
        assertThat(keysSeenByS3).isEmpty();
    }

    /** The name of the service does not resolve, so only the proxy reaches it. The test's server acts as both. */
    @Test
    void assumesRoleThroughProxy() throws IOException {
        var result = listBackups(
                "&profile=web",
                Map.of(
                        "AWS_ENDPOINT_URL_STS",
                        "http://sts.invalid",
                        "HTTP_PROXY",
                        "127.0.0.1:" + server.getAddress().getPort(),
                        "NO_PROXY",
                        "other.invalid"));

        assertThat(keysSeenByS3).as("%s", result).containsExactly("role-of-web-token");
    }

    private void writeToken(String session, String json) throws Exception {
        var name = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(session.getBytes(UTF_8)));
        Files.writeString(directory.resolve(".aws/sso/cache/" + name + ".json"), json);
    }

    /** Each issued key is named after the credential that requested it. */
    private String answer(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        var key = String.valueOf(headers.getFirst("Authorization")).replaceFirst(".*Credential=([^/]+).*", "$1");
        var form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        return switch (exchange.getRequestURI().getPath()) {
            case "/token" -> """
                {"accessToken": "zq-refreshed", "expiresIn": 3600}""";
            case "/federation/credentials" ->
                """
                {"roleCredentials": {"accessKeyId": "sso-%s", "secretAccessKey": "zq-secret", "sessionToken": "zq-session",
                 "expiration": 7258118400000}}""".formatted(String.valueOf(headers.getFirst("x-amz-sso_bearer_token"))
                        .replace("zq-", ""));
            case "/" ->
                """
                <%1$sResponse><%1$sResult><Credentials><AccessKeyId>role-of-%2$s</AccessKeyId>
                <SecretAccessKey>zq-role-secret</SecretAccessKey><SessionToken>zq-role-session</SessionToken>
                <Expiration>2200-01-01T00:00:00Z</Expiration></Credentials></%1$sResult></%1$sResponse>
                """.formatted(
                                form.replaceFirst(".*Action=(\\w+).*", "$1"),
                                form.contains("=zq-web-token") ? "web-token" : key);
            case String _ -> {
                keysSeenByS3.add(key);
                yield "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>";
            }
        };
    }

    private CliResult listBackups(String query, Map<String, String> variables) throws IOException {
        var endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        var environment = new HashMap<>(Map.of(
                "HOME", directory.toString(),
                "AWS_CONFIG_FILE", directory.resolve(".aws/config").toString(),
                "AWS_ACCESS_KEY_ID", "",
                "AWS_ROLE_ARN", "",
                "AWS_REGION", "us-east-1",
                "AWS_ENDPOINT_URL", endpoint,
                "AWS_EC2_METADATA_DISABLED", "true"));
        environment.putAll(variables);
        var result = new CliRunner(directory.resolve("state"))
                .run(
                        directory,
                        environment,
                        List.of("backups", "list", "s3://backups/prod?endpoint=" + endpoint + query, "--debug"));
        assertThat(SecretMarkers.find(result.toString(), List.of()))
                .as("secrets in%n%s", result)
                .isEmpty();
        try (var logs = Files.list(directory.resolve("state/logs"))) {
            assertThat(logs)
                    .isNotEmpty()
                    .allSatisfy(log -> assertThat(SecretMarkers.find(Files.readString(log), List.of()))
                            .as("secrets in %s", log)
                            .isEmpty());
        }
        return result;
    }
}
