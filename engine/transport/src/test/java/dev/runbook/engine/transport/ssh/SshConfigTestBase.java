package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withOpenSshConfig;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.CommandText;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A base class for tests with three real sshd servers, a host and two jump hosts, which are described only in an
 * OpenSSH configuration file.
 */
@Timeout(180)
abstract class SshConfigTestBase {
    @TempDir
    Path directory;

    TestSshd host;
    TestSshd first;
    TestSshd second;

    /** The equivalent of {@code ~/.ssh/config}, which each test writes. */
    Path config;

    private final HostConnectionConfig.SshConnection.SshClientType client;

    SshConfigTestBase(HostConnectionConfig.SshConnection.SshClientType client) {
        this.client = client;
    }

    @BeforeEach
    void start() throws IOException {
        host = TestSshd.start(directory.resolve("host"));
        first = TestSshd.start(directory.resolve("first"));
        second = TestSshd.start(directory.resolve("second"));
        config = directory.resolve("config");
    }

    @AfterEach
    void stop() {
        List.of(host, first, second).forEach(TestSshd::close);
    }

    /** Names a key exchange, because the default of OpenSSH 9 takes most of the CPU time of a short connection. */
    static String hostConfigBlock(String name, TestSshd sshd) {
        return """
            Host %s
                HostName 127.0.0.1
                Port %d
                User root
                IdentityFile %s/id
                UserKnownHostsFile %s
                HostKeyAlias %s
                KexAlgorithms curve25519-sha256
            """.formatted(name, sshd.port(), sshd.directory(), sshd.knownHosts(), name);
    }

    static void trustHostKey(String name, TestSshd sshd) throws IOException {
        sshd.write(sshd.knownHosts(), sshd.knownHostsLine(name));
    }

    void assertRunsCommand(SshSettings settings, HostConnectionConfig.SshConnection ssh)
            throws NodeUnreachableException {
        try (var transport = new SshConnector(settings).connect("cp1", ssh.withSshClientType(client));
                var program = transport.start("exit 7", false)) {
            assertThat(program.awaitTermination(Duration.ofSeconds(10)))
                    .isEqualTo(new ProcessTermination.NormalExit(7));
        }
    }

    /** Asserts that an SSH connection succeeds when the inventory specifies nothing but ssh command-line arguments. */
    void assertConnects(String commandLine) throws NodeUnreachableException {
        var arguments = CommandText.splitCommandLine(commandLine);
        var ssh = new HostConnectionConfig.SshConnection(
                arguments.getLast(),
                22,
                "unknown",
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation(),
                arguments);
        assertRunsCommand(
                withOpenSshConfig(
                        SshSettings.defaults(directory),
                        new SshSettings.OpenSshConfigLocation(directory, Optional.of(config), true)),
                ssh);
    }

    String captureConnectError(String commandLine) {
        var thrown = catchThrowableOfType(NodeUnreachableException.class, () -> assertConnects(commandLine));
        assertThat(thrown).as("it was let in").isNotNull();
        return String.valueOf(thrown.getMessage());
    }
}
