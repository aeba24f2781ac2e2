package dev.runbook.etcd.backup.store.s3;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.runbook.LocalPorts;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoreContractTest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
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

/** Tests proxies, and the error messages for servers that are unreachable or untrusted. */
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

    /** The name of the store does not resolve, so only the proxy reaches the server. */
    @Test
    void tunnelsThroughHttpsProxyAndSendsPasswordOnlyToProxy() throws Exception {
        var certificate = directory.resolve("ca.pem");
        var https = createSelfSignedServer(certificate);
        try (var server = new FaultyS3(https);
                var proxy = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            var leak = FaultyS3.error(400, "Leak", "The server has received the password of the proxy");
            server.injectFault(
                    "",
                    99,
                    exchange ->
                            exchange.getRequestHeaders().containsKey("Proxy-Authorization") && leak.respond(exchange));
            Thread.startVirtualThread(() -> serveTunnels(proxy, https.getAddress()));
            var variables = Map.of(
                    "HTTPS_PROXY", "http://me:p%40ss@127.0.0.1:" + proxy.getLocalPort(), "NO_PROXY", ".other.invalid");
            try (var store =
                    S3Store.open("s3://backups/prod?endpoint=https://store.invalid&ca=" + certificate, variables)) {
                StoreContractTest.write(store, "name", "text");
                assertThat(store.read("name")).hasContent("text");
            }
        }
    }

    @Test
    void refusesUnsupportedProxyWithoutPrintingPassword() throws Exception {
        var variables = Map.of(
                "HTTPS_PROXY", "socks5://me:secret@127.0.0.1:" + LocalPorts.freePort(), "NO_PROXY", "other.invalid");
        try (var store = S3Store.open("s3://backups/prod?endpoint=https://store.invalid", variables)) {
            var failure = catchThrowableOfType(BackupStoreException.class, () -> store.list(""));
            assertThat(failure).hasMessageContaining("HTTPS_PROXY").hasMessageNotContaining("secret");
            assertThat(failure.hint()).endsWith("NO_PROXY=store.invalid");
        }
    }

    /** Acts as a proxy that requires a password, and connects every tunnel to one server. */
    private static void serveTunnels(ServerSocket proxy, InetSocketAddress server) {
        try {
            while (true) {
                var client = proxy.accept();
                var request = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
                        .lines()
                        .takeWhile(line -> !line.isEmpty())
                        .toList();
                var login = ": Basic " + Base64.getEncoder().encodeToString("me:p@ss".getBytes(UTF_8));
                if (request.stream().anyMatch(line -> line.startsWith("Proxy-") && line.endsWith(login))) {
                    var upstream = new Socket(server.getAddress(), server.getPort());
                    client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
                    relay(client, upstream);
                    relay(upstream, client);
                } else {
                    try (client) {
                        client.getOutputStream()
                                .write(
                                        "HTTP/1.1 407 No\r\nProxy-Authenticate: Basic realm=\"x\"\r\nConnection: close\r\n\r\n"
                                                .getBytes(UTF_8));
                    }
                }
            }
        } catch (IOException _) {
            // The test has closed the proxy.
        }
    }

    private static void relay(Socket from, Socket to) {
        Thread.startVirtualThread(() -> {
            try (to) {
                from.getInputStream().transferTo(to.getOutputStream());
            } catch (IOException _) {
                // The other direction has ended.
            }
        });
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
                        "san=ip:127.0.0.1,dns:store.invalid",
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
