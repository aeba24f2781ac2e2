package dev.runbook.etcd.cluster.probes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.runbook.LocalBinaries;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.factory.NodeFactory;
import dev.runbook.engine.transport.shell.TunnelledHttpClient;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.SshSettings;
import dev.runbook.etcd.cluster.client.UnreachableMemberDialer;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.core.client.TestPki;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the probe against the startup phases of an API server, which first rejects all requests, then accepts
 * authorized requests, and only then becomes ready.
 */
class HttpsProbeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir
    private Path directory;

    private volatile int readyz;

    @Test
    void apiServerProbeAcceptsSuccessfulAuthorizedRequestEvenIfReadyzFails() throws Exception {
        LocalBinaries.require("openssl");
        var pki = TestPki.create(directory);
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(createClientAuthConfigurator(pki));
        server.createContext("/readyz", exchange -> respond(exchange, readyz));
        server.createContext("/api/v1/nodes", exchange -> respond(exchange, isAuthorized(exchange) ? 200 : 403));
        server.start();
        try {
            var port = server.getAddress().getPort();
            readyz = 403;
            assertThat(probeApiServer(pki, port, "client")).isInstanceOf(ProbeResult.ProbeFailure.class);
            readyz = 500;
            assertThat(probeApiServer(pki, port, "client")).isEqualTo(new ProbeResult.ProbeSuccess());
            assertThat(probeApiServer(pki, port, "server")).isInstanceOf(ProbeResult.ProbeFailure.class);
            // If the probe's client is unauthorized or has no certificate files, only the /readyz response determines
            // the result. The run would otherwise wait until the timeout.
            readyz = 200;
            assertThat(probeApiServer(pki, port, "server").toString())
                    .contains("only /readyz was verified", "403", "create clusterrolebinding");
            assertThat(probeApiServer(pki, port, "none").toString()).contains("only /readyz was verified", "none.crt");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void addressesAndVerifiesTheServerInsteadOfTheTunnel() throws Exception {
        var pki = TestPki.create(directory);
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(createClientAuthConfigurator(pki));
        server.createContext(
                "/",
                exchange -> respond(
                        exchange,
                        "127.0.0.1:6443".equals(exchange.getRequestHeaders().getFirst("Host")) ? 200 : 421));
        server.start();
        var tls = Optional.of(TunnelledHttpClient.createSslContext(
                Optional.of(Files.readString(Path.of(pki.path("ca.crt")))), Optional.empty()));
        try (var named = new TunnelledHttpClient(
                        server.getAddress(), InetSocketAddress.createUnresolved("127.0.0.1", 6443), tls, TIMEOUT);
                var other = new TunnelledHttpClient(
                        server.getAddress(), InetSocketAddress.createUnresolved("127.0.0.99", 6443), tls, TIMEOUT)) {
            assertThat(named.get("/").status()).isEqualTo(200);
            assertThatThrownBy(() -> other.get("/"))
                    .isInstanceOf(SSLException.class)
                    .hasMessageContaining("127.0.0.99");
        } finally {
            server.stop(0);
        }
    }

    private ProbeResult probeApiServer(TestPki pki, int port, String clientName) throws Exception {
        var ready = new Probe.HttpsHealthProbe("127.0.0.1", port, "/readyz", Optional.of(pki.path("ca.crt")));
        var identity = new EtcdConnectionConfig.ClientCertificate(
                pki.path(clientName + ".crt"), pki.path(clientName + ".key"));
        var shell = new ShellSettings(directory + "/state", List.of(), TIMEOUT, TIMEOUT);
        try (var node = new NodeFactory(SshSettings.defaults(directory), shell, UnreachableMemberDialer.INSTANCE)
                .createNode(
                        "cp1",
                        new HostConnectionConfig.LocalConnection(
                                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation()))) {
            return node.evaluateProbe(new AuthenticatedApiRequestProbe(ready, identity), TIMEOUT);
        }
    }

    private static boolean isAuthorized(HttpExchange exchange) {
        try {
            var session = ((HttpsExchange) exchange).getSSLSession();
            return session.getPeerPrincipal().getName().equals("CN=client");
        } catch (SSLPeerUnverifiedException anonymous) {
            return false;
        }
    }

    private static void respond(HttpExchange exchange, int status) throws IOException {
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    private HttpsConfigurator createClientAuthConfigurator(TestPki pki) throws Exception {
        LocalBinaries.run(
                directory,
                ("openssl pkcs12 -export -in server.crt -inkey server.key -certfile ca.crt -passout pass:changeit"
                                + " -out server.p12")
                        .split(" "));
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(Path.of(pki.path("server.p12")).toFile(), PASSWORD), PASSWORD);
        var context = TunnelledHttpClient.createSslContext(
                Optional.of(Files.readString(Path.of(pki.path("ca.crt")))), Optional.of(keys.getKeyManagers()[0]));
        return new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                var sslParameters = getSSLContext().getDefaultSSLParameters();
                sslParameters.setWantClientAuth(true);
                parameters.setSSLParameters(sslParameters);
            }
        };
    }
}
