package dev.runbook.engine.transport.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TunnelledHttpClientTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(Thread::startVirtualThread);
        server.start();
    }

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @Test
    void sendsRequestsUnchangedOverOneConnection() throws IOException {
        var clients = ConcurrentHashMap.<InetSocketAddress>newKeySet();
        server.createContext("/", exchange -> {
            clients.add(exchange.getRemoteAddress());
            var echo = exchange.getRequestMethod() + " "
                    + exchange.getRequestHeaders().getFirst("Host") + exchange.getRequestURI() + " "
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(echo.getBytes(UTF_8));
            exchange.close();
        });
        try (var http = connect(TIMEOUT)) {
            assertThat(http.get("/a?continue=x%2By").body()).isEqualTo("GET [::1]:6443/a?continue=x%2By ");
            assertThat(http.send("PATCH", "/b", Map.of(), "{}").body()).isEqualTo("PATCH [::1]:6443/b {}");
        }
        assertThat(clients).hasSize(1);
    }

    @Test
    void limitsTheSizeOfABodyThatItReads() throws IOException {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            for (int part = 0; part < 40; part++) {
                exchange.getResponseBody().write(new byte[1 << 20]);
            }
            exchange.close();
        });
        try (var http = connect(TIMEOUT)) {
            assertThatThrownBy(() -> http.get("/")).hasMessageContaining("larger than 32 MiB");
            assertThat(http.getWithoutBody("/").status()).isEqualTo(200);
        }
    }

    @Test
    void waitsForABodyOnlyIfItIsNeeded() throws IOException {
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().flush();
        });
        try (var patient = connect(Duration.ofSeconds(90));
                var impatient = connect(Duration.ofMillis(300))) {
            assertThat(patient.getWithoutBody("/").statusLine()).isEqualTo("HTTP/1.1 200 OK");
            assertThatThrownBy(() -> impatient.get("/")).isInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void sendsServerNameThatHasNoDot() throws Exception {
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var http = new TunnelledHttpClient(
                        (InetSocketAddress) listener.getLocalSocketAddress(),
                        InetSocketAddress.createUnresolved("node01", 443),
                        Optional.of(SSLContext.getDefault()),
                        Duration.ofSeconds(1))) {
            assertThatThrownBy(() -> http.get("/")).isInstanceOf(IOException.class);

            try (var connection = listener.accept()) {
                assertThat(new String(connection.getInputStream().readAllBytes(), UTF_8))
                        .as("the ClientHello")
                        .contains("node01");
            }
        }
    }

    private TunnelledHttpClient connect(Duration timeout) {
        return new TunnelledHttpClient(
                server.getAddress(), InetSocketAddress.createUnresolved("::1", 6443), Optional.empty(), timeout);
    }
}
