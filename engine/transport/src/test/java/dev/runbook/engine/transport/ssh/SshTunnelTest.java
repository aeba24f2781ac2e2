package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.LocalPorts;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.shell.TestWaits;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that tunneled connections never break the underlying SSH connection. */
@Timeout(180)
@Tag("root")
class SshTunnelTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private TestSshd sshd;
    private HostTransport transport;

    @BeforeEach
    void start() throws Exception {
        sshd = TestSshd.start(directory.resolve("sshd"));
        // Replies to keep-alive and channel requests queue behind the streamed data, so they need more time than usual.
        var settings = new SshSettings(
                List.of(sshd.knownHosts()), false, TIMEOUT, TIMEOUT, List.of(), Optional.empty(), Optional.empty());
        transport = new SshConnector(settings).connect("cp1", sshd.connection().withSshClientType(client()));
    }

    protected HostConnectionConfig.SshConnection.SshClientType client() {
        return HostConnectionConfig.SshConnection.SshClientType.BUILT_IN;
    }

    @AfterEach
    void stop() {
        transport.close();
        sshd.close();
    }

    private static Socket connectThrough(PortForwardTunnel tunnel) throws IOException {
        return new Socket(tunnel.host(), tunnel.port());
    }

    private void assertAlive() throws Exception {
        try (var channel = transport.start("exit 7", false)) {
            assertThat(channel.awaitTermination(TIMEOUT)).isEqualTo(new ProcessTermination.NormalExit(7));
        }
    }

    @Test
    void keepsSshConnectionOpenWhenTunnelClientDisconnectsMidTransfer() throws Exception {
        var disconnects = new AtomicInteger();
        try (var server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> streamToClients(server, disconnects));
            var tunnel = transport.openTunnel("127.0.0.1", server.getLocalPort());
            for (var count = 0; count < 20; count++) {
                try (var socket = connectThrough(tunnel)) {
                    assertThat(socket.getInputStream().read())
                            .as(() -> "tunnel failure: " + tunnel.lastFailure())
                            .isZero();
                }
            }
            assertAlive();
            TestWaits.waitUntil(TIMEOUT, () -> disconnects.get() == 20);
            assertAlive();
        }
    }

    /** Sends data to every client until the client disconnects. */
    private static void streamToClients(ServerSocket server, AtomicInteger disconnects) {
        while (!server.isClosed()) {
            try {
                var socket = server.accept();
                Thread.ofVirtual().start(() -> {
                    try (socket) {
                        while (true) {
                            socket.getOutputStream().write(new byte[8192]);
                        }
                    } catch (IOException disconnected) {
                        disconnects.incrementAndGet();
                    }
                });
            } catch (IOException closed) {
                return;
            }
        }
    }

    @Test
    void reportsRefusedConnectionAndRetriesOnNextUse() throws Exception {
        int port = LocalPorts.freePort();
        var tunnel = transport.openTunnel("127.0.0.1", port);
        try (var socket = connectThrough(tunnel)) {
            assertThat(socket.getInputStream().read()).isNegative();
        }
        assertThat(tunnel.lastFailure())
                .hasValueSatisfying(error -> assertThat(error.message()).containsIgnoringCase("refused"));
        var disconnects = new AtomicInteger();
        try (var server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> streamToClients(server, disconnects));
            try (var socket = connectThrough(tunnel)) {
                assertThat(socket.getInputStream().read())
                        .as(() -> "tunnel failure: " + tunnel.lastFailure())
                        .isZero();
            }
        }
        assertAlive();
    }
}
