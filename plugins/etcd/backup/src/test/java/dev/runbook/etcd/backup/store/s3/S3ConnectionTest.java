package dev.runbook.etcd.backup.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.runbook.LocalPorts;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoreContractTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the error messages for servers that are unreachable or untrusted. */
@Timeout(60)
class S3ConnectionTest {
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir
    Path directory;

    @BeforeEach
    void setUpCredentials() {
        FaultyS3.useCredentials();
    }

    private static BackupStoreException assertUnreachable(String options) throws Exception {
        var limits = new S3RequestSettings(
                2,
                Duration.ofMillis(10),
                Duration.ofSeconds(5),
                Duration.ofSeconds(20),
                Duration.ofSeconds(20),
                1 << 20);
        try (var store = S3Store.open("s3://backups/prod?endpoint=" + options, limits, Map.of())) {
            var failure = catchThrowableOfType(BackupStoreException.class, () -> store.list(""));
            assertThat(failure.kind()).isEqualTo(BackupStoreException.FailureKind.UNREACHABLE);
            return failure;
        }
    }

    @Test
    void includesAddressOfUnreachableServerInErrorMessage() throws Exception {
        int port = LocalPorts.freePort();
        assertThat(assertUnreachable("http://127.0.0.1:" + port))
                .hasMessageContaining("cannot connect to http://127.0.0.1:" + port);
        assertThat(assertUnreachable("http://no-such-host.invalid")).hasMessageContaining("no-such-host.invalid");
    }

    @Test
    void trustsPrivateCaGivenInUrl() throws Exception {
        var certificate = directory.resolve("ca.pem");
        try (var server = new FaultyS3(createSelfSignedServer(certificate))) {
            var url = "https://" + server.endpoint();
            assertThat(assertUnreachable(url).hint()).contains("ca=/path/ca.pem");
            try (var store = S3Store.open("s3://backups/prod?endpoint=" + url + "&ca=" + certificate, Map.of())) {
                StoreContractTest.write(store, "name", "text");
                assertThat(store.read("name")).hasContent("text");
            }
        }
        assertThat(catchThrowableOfType(
                                BackupStoreException.class,
                                () -> S3Store.open(
                                        "s3://backups?endpoint=https://localhost&ca=" + directory + "/none", Map.of()))
                        .kind())
                .isEqualTo(BackupStoreException.FailureKind.INVALID);
    }

    /** Creates a server with a self-signed certificate, and writes the certificate to a file. */
    private HttpsServer createSelfSignedServer(Path certificate) throws Exception {
        var file = directory.resolve("keys");
        var keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        var exitCode = new ProcessBuilder(
                        keytool,
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=storage",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        new String(PASSWORD),
                        "-keystore",
                        file.toString())
                .inheritIO()
                .start()
                .waitFor();
        assertThat(exitCode).isZero();
        var keys = KeyStore.getInstance(file.toFile(), PASSWORD);
        var encoded = keys.getCertificate(keys.aliases().nextElement()).getEncoded();
        Files.writeString(
                certificate,
                "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(encoded)
                        + "\n-----END CERTIFICATE-----\n");
        var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, PASSWORD);
        var context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        return createHttpsServer(context);
    }

    private static HttpsServer createHttpsServer(SSLContext context) throws IOException {
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        return server;
    }
}
