package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.HostQuery;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests rejected logins. Since OpenSSH 9.8, sshd temporarily answers an address with a single line after failed logins
 * and then closes the connection.
 */
@Timeout(30)
class LoginRefusedTest {
    @TempDir
    private Path directory;

    @Test
    void suggestsRetryingLaterWhenSshServerTemporarilyRejectsConnections() throws Exception {
        TestSshd.generateKey(directory.resolve("id"), "ed25519", "");
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> rejectConnections(server));
            var host = connectionTo(server.getLocalPort(), List.of());
            var refused = captureRejection(host);
            assertThat(refused)
                    .hasMessageContaining(
                            "is temporarily rejecting connections from this machine: \"Not allowed at this time\"");
            assertThat(refused.advice()).startsWith("wait a minute, then try once");
            assertThat(refused.isRejectedByTargetHost()).isTrue();

            // If a jump host rejects the login, it is still unknown whether the target host is up.
            assertThat(captureRejection(connectionTo(1, List.of(host))).isRejectedByTargetHost())
                    .isFalse();
        }
    }

    private static LoginRejectedException captureRejection(HostConnectionConfig.SshConnection host) {

        return Objects.requireNonNull(catchThrowableOfType(
                LoginRejectedException.class, () -> new SshConnector(settings()).connect("cp1", host)));
    }

    private static void rejectConnections(ServerSocket server) {
        while (!server.isClosed()) {
            try (var socket = server.accept()) {
                socket.getOutputStream().write("Not allowed at this time\r\n".getBytes(StandardCharsets.US_ASCII));
                // Closing a socket with unread input could discard the message.
                socket.shutdownOutput();
                var _ = socket.getInputStream().readAllBytes();
            } catch (IOException _) {
                // The client has reset its connection, or the test has ended.
            }
        }
    }

    private static SshSettings settings() {
        return new SshSettings(
                List.of(),
                false,
                Duration.ofSeconds(5),
                Duration.ofSeconds(1),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    private HostConnectionConfig.SshConnection connectionTo(int port, List<HostConnectionConfig.SshConnection> jumps) {
        return new HostConnectionConfig.SshConnection(
                "127.0.0.1",
                port,
                "root",
                List.of(directory.resolve("id")),
                Optional.empty(),
                Optional.empty(),
                jumps,
                new PrivilegeEscalation.NoPrivilegeEscalation());
    }

    /** A disconnected host is retried once per second, but the retries stop if the host rejects the login. */
    @Test
    void doesNotRetryHostThatRejectsLogin() throws Exception {
        var attempts = new AtomicInteger();
        HostTransport.TransportFactory opener = () -> {
            if (attempts.getAndIncrement() == 0) {
                return new LocalTransport();
            }
            throw new LoginRejectedException("cp1 does not let root in", "");
        };
        var settings = new ShellSettings(directory + "/state", List.of(), Duration.ofMinutes(1), Duration.ofSeconds(1))
                .withReconnectTimeout(Duration.ofSeconds(4));
        var node =
                new RemoteShellNode("cp1", "root", new PrivilegeEscalation.NoPrivilegeEscalation(), opener, settings);
        var query = List.<HostQuery>of(new HostQuery.HostIdentityQuery());
        node.query(query, Duration.ofMinutes(1));
        node.close();
        assertThat(catchThrowableOfType(LoginRejectedException.class, () -> node.query(query, Duration.ofSeconds(5))))
                .isNotNull();
        assertThat(attempts).hasValue(2);
    }
}
