package dev.runbook.cli.undelete;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import dev.runbook.etcd.objects.undelete.ApiClient;
import dev.runbook.etcd.objects.undelete.Kubeconfig;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connects to one TLS server with kubectl and with our client. The server must see the same user and server name. */
@Tag("fleet")
@Tag("kubernetes")
@Execution(ExecutionMode.SAME_THREAD)
class KubeconfigDifferentialTest {
    private static final List<String> REQUESTS = new CopyOnWriteArrayList<>();

    @TempDir
    private static Path directory;

    private static ClusterShell shell;
    private static HttpsServer server;

    @BeforeAll
    static void startServer() throws Exception {
        shell = new ClusterShell(directory, Map.of("KUBECONFIG", "kubeconfig"));
        shell.run("""
            openssl genrsa -traditional -out rsa-pkcs1.key 2048
            openssl pkey -in rsa-pkcs1.key -out rsa-pkcs8.key
            openssl ecparam -name secp384r1 -genkey -out ec-parameters.key
            openssl ecparam -name prime256v1 -genkey -noout -out ec-sec1.key
            openssl pkey -in ec-sec1.key -out ec-pkcs8.key
            openssl genpkey -algorithm ed25519 -out ed25519.key
            for key in *.key; do openssl req -x509 -key "$key" -subj "/CN=$key" -out "${key%.key}.crt"; done
            cat ./*.crt >clients.pem
            openssl req -x509 -key ec-sec1.key -subj /CN=server -out server.crt \\
                -addext subjectAltName=DNS:kubernetes,DNS:kubernetes.default.svc,DNS:localhost,IP:192.0.2.1
            openssl pkcs12 -export -in server.crt -inkey ec-sec1.key -passout pass:test -out server.p12
            """);
        var password = "test".toCharArray();
        var keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(KeyStore.getInstance(directory.resolve("server.p12").toFile(), password), password);
        var context = TunnelledHttpClient.createSslContext(
                Optional.of(Files.readString(directory.resolve("clients.pem"))), Optional.of(keys.getKeyManagers()[0]));
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/api", exchange -> {
            try (exchange) {
                var session = (ExtendedSSLSession) ((HttpsExchange) exchange).getSSLSession();
                REQUESTS.add(session.getPeerPrincipal() + " " + session.getRequestedServerNames());
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write("{}".getBytes(StandardCharsets.UTF_8));
            }
        });
        server.setHttpsConfigurator(new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                var tls = context.getDefaultSSLParameters();
                tls.setNeedClientAuth(true);
                parameters.setSSLParameters(tls);
            }
        });
        server.start();
    }

    @AfterAll
    static void stopServer() {
        server.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rsa-pkcs1", "rsa-pkcs8", "ec-sec1", "ec-pkcs8", "ec-parameters", "ed25519"})
    void acceptsTheSameKeys(String name) throws IOException {
        var kubeconfig = formatKubeconfig(
                "localhost",
                "certificate-authority-data: " + embed("server.crt"),
                "client-certificate-data: " + embed(name + ".crt") + ", client-key-data: " + embed(name + ".key"));

        compareWithKubectl(kubeconfig, true);
        try (var client = ApiClient.createForHost(
                "cp1",
                kubeconfig,
                HostAndPort.fromParts("127.0.0.1", server.getAddress().getPort()))) {
            assertThat(client.isResponding()).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | 127.0.0.1 | certificate-authority: server.crt, tls-server-name: kubernetes
            true  | localhost | certificate-authority: server.crt, tls-server-name: kubernetes.default.svc
            true  | localhost | certificate-authority: server.crt, tls-server-name: 192.0.2.1
            true  | 127.0.0.1 | insecure-skip-tls-verify: true, tls-server-name: other
            false | 127.0.0.1 | certificate-authority: server.crt
            false | localhost | certificate-authority: server.crt, tls-server-name: other
            false | localhost | certificate-authority: ed25519.crt, tls-server-name: kubernetes
            false | localhost | certificate-authority: server.crt, proxy-url: "http://127.0.0.1:1"
            """)
    void connectsToTheSameServers(boolean connects, String host, String cluster) throws IOException {
        compareWithKubectl(
                formatKubeconfig(host, cluster, "client-certificate: ec-pkcs8.crt, client-key: ec-pkcs8.key"),
                connects);
    }

    private static void compareWithKubectl(String kubeconfig, boolean connects) throws IOException {
        var file = Files.writeString(directory.resolve("kubeconfig"), kubeconfig);
        REQUESTS.clear();
        shell.run((connects ? "" : "! ") + "kubectl get --raw /api");
        var expected = List.copyOf(REQUESTS);
        REQUESTS.clear();

        try (var client = ApiClient.create(new Kubeconfig(
                Optional.of(file), Optional.empty(), Map.of(), Path.of(""), OutputStream.nullOutputStream()))) {
            assertThat(client.isResponding()).isEqualTo(connects);
        }
        assertThat(REQUESTS).isEqualTo(expected);
    }

    private static String formatKubeconfig(String host, String cluster, String user) {
        return """
            current-context: test
            contexts: [{name: test, context: {cluster: test, user: test}}]
            clusters: [{name: test, cluster: {server: "https://%s:%d", %s}}]
            users: [{name: test, user: {%s}}]
            """.formatted(host, server.getAddress().getPort(), cluster, user);
    }

    /** Returns a file as a YAML string, with the line breaks that base64(1) writes by default. */
    private static String embed(String file) throws IOException {
        return '"'
                + Base64.getMimeEncoder()
                        .encodeToString(Files.readAllBytes(directory.resolve(file)))
                        .replace("\r\n", "\\n")
                + '"';
    }
}
