package dev.runbook.node.shell;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.etcd.client.TestPki;
import dev.runbook.model.Connection;
import dev.runbook.model.EtcdAccess;
import dev.runbook.model.Probe;
import dev.runbook.node.ProbeResult;
import dev.runbook.node.open.NodeFactory;
import dev.runbook.node.shell.script.ShellSettings;
import dev.runbook.node.ssh.SshSettings;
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
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An API server that starts refuses everybody, then serves those who have rights, and is ready only after that. */
class HttpsProbeTest {
    private static final Duration SOON = Duration.ofSeconds(10);
    private static final char[] PASSWORD = "changeit".toCharArray();

    @TempDir
    private Path folder;

    private volatile int readyz;

    @Test
    void anApiServerServesWhoHasRightsBeforeItIsReady() throws Exception {
        LocalPrograms.require("openssl");
        var pki = TestPki.create(folder);
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(asksForCertificates(pki));
        server.createContext("/readyz", exchange -> answer(exchange, readyz));
        server.createContext("/api/v1/nodes", exchange -> answer(exchange, hasRights(exchange) ? 200 : 403));
        server.start();
        try {
            var port = server.getAddress().getPort();
            readyz = 403;
            assertThat(serves(pki, port, "client")).isInstanceOf(ProbeResult.DoesNotHold.class);
            readyz = 500;
            assertThat(serves(pki, port, "client")).isEqualTo(new ProbeResult.Holds());
            assertThat(serves(pki, port, "server")).isInstanceOf(ProbeResult.DoesNotHold.class);
            // Without rights, or without the files, /readyz decides, and no run waits longer than for that.
            readyz = 200;
            assertThat(serves(pki, port, "server").toString())
                    .contains("only /readyz tells", "403", "create clusterrolebinding");
            assertThat(serves(pki, port, "none").toString()).contains("only /readyz tells", "none.crt");
        } finally {
            server.stop(0);
        }
    }

    private ProbeResult serves(TestPki pki, int port, String who) throws Exception {
        var ready = new Probe.HttpsOk("127.0.0.1", port, "/readyz", Optional.of(pki.path("ca.crt")));
        var identity = new EtcdAccess.Identity(pki.path(who + ".crt"), pki.path(who + ".key"));
        var shell = new ShellSettings(folder + "/state", List.of(), SOON, SOON);
        try (var node = new NodeFactory(SshSettings.usual(folder), shell, NoMembers.INSTANCE)
                .node("cp1", new Connection.Local(new Connection.Become.No()))) {
            return node.check(new Probe.ApiServes(ready, identity), SOON);
        }
    }

    private static boolean hasRights(HttpExchange exchange) {
        try {
            var session = ((HttpsExchange) exchange).getSSLSession();
            return session.getPeerPrincipal().getName().equals("CN=client");
        } catch (SSLPeerUnverifiedException anybody) {
            return false;
        }
    }

    private static void answer(HttpExchange exchange, int status) throws IOException {
        exchange.sendResponseHeaders(status, -1);
        exchange.close();
    }

    private HttpsConfigurator asksForCertificates(TestPki pki) throws Exception {
        LocalPrograms.run(
                folder,
                ("openssl pkcs12 -export -in server.crt -inkey server.key -certfile ca.crt -passout pass:changeit"
                                + " -out server.p12")
                        .split(" "));
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(Path.of(pki.path("server.p12")).toFile(), PASSWORD), PASSWORD);
        var context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), HttpsProbe.trust(Files.readString(Path.of(pki.path("ca.crt")))), null);
        return new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                var wanted = getSSLContext().getDefaultSSLParameters();
                wanted.setWantClientAuth(true);
                parameters.setSSLParameters(wanted);
            }
        };
    }
}
