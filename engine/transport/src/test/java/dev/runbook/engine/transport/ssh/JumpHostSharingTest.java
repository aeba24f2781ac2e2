package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection.SshClientType;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.shell.TestWaits;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the logins of several hosts behind one real jump host. */
@Timeout(120)
class JumpHostSharingTest {
    private static final List<String> NAMES = List.of("cp1", "cp2", "cp3");

    private TestSshd host;
    private TestSshd jump;
    private SshConnector connector;

    @BeforeEach
    void startServers(@TempDir Path directory) throws IOException {
        host = TestSshd.start(directory.resolve("host"));
        jump = TestSshd.start(directory.resolve("jump"));
        var timeout = Duration.ofMinutes(1);
        connector = new SshConnector(new SshSettings(
                List.of(host.knownHosts(), jump.knownHosts()),
                false,
                timeout,
                timeout,
                List.of(),
                Optional.empty(),
                Optional.empty()));
    }

    @AfterEach
    void stopServers() {
        host.close();
        jump.close();
    }

    private SshConnection route(SshClientType client) {
        return host.connectionThrough(jump.connection()).withSshClientType(client);
    }

    private HostTransport connect(String name, SshClientType client) {
        try {
            return connector.connect(name, route(client));
        } catch (NodeUnreachableException e) {
            throw new AssertionError(e);
        }
    }

    private static long countLogLines(TestSshd sshd, String text) {
        try {
            return Files.readAllLines(sshd.directory().resolve("log")).stream()
                    .filter(line -> line.contains(text))
                    .count();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertRunsCommand(HostTransport transport) throws NodeUnreachableException {
        try (var process = transport.start("exit 7", false)) {
            assertThat(process.awaitTermination(Duration.ofMinutes(1))).isEqualTo(new ProcessTermination.NormalExit(7));
        }
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void logsInOnceUnlessNewLoginIsChecked(SshClientType client) throws Exception {
        var transports = NodeSet.runInParallel(NAMES, name -> connect(name, client));
        assertThat(countLogLines(jump, "Accepted publickey")).isEqualTo(1);

        // Data that is on its way to a closed connection must not break the shared one.
        var busy = transports.pollFirstEntry().getValue();
        assertThat(busy.start("yes", true).output().read()).isEqualTo('y');
        busy.close();
        TestWaits.waitUntil(() -> countLogLines(host, "Disconnected") + countLogLines(host, "Connection ") > 0);

        try (var checked = connector.connect("cp1", route(client), /* needsNewLogins= */ true)) {
            assertRunsCommand(checked);
        }
        assertThat(countLogLines(jump, "Accepted publickey")).isEqualTo(2);
        for (var transport : transports.values()) {
            assertRunsCommand(transport);
            transport.close();
        }
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void replacesLostConnectionThatHostsStillUse(SshClientType client) throws Exception {
        var earlier = connect("cp1", client);
        jump.killSessions();

        // The client may need a moment to notice the loss.
        var later = new ArrayList<HostTransport>();
        TestWaits.waitUntil(() -> {
            try {
                return later.add(connector.connect("cp2", route(client)));
            } catch (NodeUnreachableException _) {
                return false;
            }
        });
        earlier.close();

        try (var second = later.getFirst();
                var third = connect("cp3", client)) {
            assertRunsCommand(second);
            assertRunsCommand(third);
        }
        assertThat(countLogLines(jump, "Accepted publickey")).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void triesRefusedKeyOnce(SshClientType client) throws Exception {
        jump.configure("LogLevel VERBOSE");
        jump.write(jump.directory().resolve("authorized_keys"), "");
        NodeSet.runInParallel(
                        NAMES,
                        name -> catchThrowableOfType(
                                LoginRejectedException.class, () -> connector.connect(name, route(client))))
                .forEach((name, refusal) -> {
                    assertThat(refusal).hasMessageContaining(name + ":");
                    assertThat(refusal.isRejectedByTargetHost()).isFalse();
                });
        assertThat(countLogLines(jump, "Connection from")).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void repeatsLoginThatWasDroppedBeforeAuthentication(SshClientType client) throws Exception {
        host.configure("MaxStartups 1");
        var pending = new Socket(InetAddress.getLoopbackAddress(), host.port());
        assertThat(pending.getInputStream().read()).isEqualTo('S');
        var login = NodeSet.startAsync(() -> connect("cp1", client));
        TestWaits.waitUntil(() -> countLogLines(host, "drop connection") > 0);
        pending.close();
        try (var transport = login.get()) {
            assertRunsCommand(transport);
        }
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void namesMaxSessionsWhenRelayGetsNoSession(SshClientType client) throws Exception {
        host.configure("MaxSessions 1");
        try (var transport = connect("cp1", client);
                var first = transport.start("echo y; cat", true)) {
            assertThat(first.output().read()).isEqualTo('y');
            assertThatThrownBy(() -> SshTcpRelay.open(command -> transport.start(command, true), "127.0.0.1", 1))
                    .hasMessageContaining("MaxSessions");
        }
    }
}
