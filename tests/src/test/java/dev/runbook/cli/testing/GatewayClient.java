package dev.runbook.cli.testing;

import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A client of the JSON gateway of etcd. It runs outside the hosts, and costs far less CPU time than etcdctl. */
public final class GatewayClient implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    private static final String PASSWORD = "test";

    private final HttpClient client;

    /** Creates a client with the credentials of a test cluster, and leaves a key store in the given directory. */
    public GatewayClient(TestCluster fleet, Path directory) throws IOException, GeneralSecurityException {
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(createTlsContext(fleet.directory(), directory))
                .build();
    }

    private static SSLContext createTlsContext(Path credentials, Path directory)
            throws IOException, GeneralSecurityException {
        new ClusterShell(directory, Map.of("PKI", credentials.toString()))
                .run("openssl pkcs12 -export -in \"$PKI/etcd-client.crt\" -inkey \"$PKI/etcd-client.key\""
                        + " -out client.p12 -passout pass:" + PASSWORD);
        var store = KeyStore.getInstance(directory.resolve("client.p12").toFile(), PASSWORD.toCharArray());
        try (var ca = Files.newInputStream(credentials.resolve("etcd-ca.crt"))) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(ca));
        }
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, PASSWORD.toCharArray());
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        var tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return tls;
    }

    /**
     * Sends a request to a method such as {@code kv/put}.
     *
     * @return the response, or empty if the member is down, has no quorum or refuses, or if the thread is interrupted
     */
    public Optional<String> post(TestClusterNode node, String method, String body) {
        var request = HttpRequest.newBuilder(URI.create("https://" + node.address() + ":2379/v3/" + method))
                .timeout(REQUEST_TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        try {
            var response = client.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() == 200 ? Optional.of(response.body()) : Optional.empty();
        } catch (IOException noResponse) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** Encodes a key or a value for a request. */
    public static String encode(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    public static String decode(String encoded) {
        return new String(Base64.getDecoder().decode(encoded), StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
