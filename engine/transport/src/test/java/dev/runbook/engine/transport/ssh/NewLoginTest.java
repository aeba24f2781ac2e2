package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withAgent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection.SshClientType;
import dev.runbook.engine.transport.LoginRequest;
import dev.runbook.engine.transport.LoginResult;
import dev.runbook.engine.transport.LoginResult.Kind;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how a new login to a real sshd is classified while an older session is open. */
@Timeout(120)
@Tag("slow")
@Order(1) // a long class
class NewLoginTest {
    @TempDir
    private Path directory;

    private TestSshd sshd;
    private final AtomicInteger attempts = new AtomicInteger();
    private final List<String> statuses = new CopyOnWriteArrayList<>();
    private Duration reconnectTimeout = Duration.ZERO;
    private boolean isAttended;

    @BeforeEach
    void startServer() throws IOException {
        sshd = TestSshd.start(directory.resolve("sshd"));
    }

    @AfterEach
    void stopServer() {
        sshd.close();
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void refusesRemovedKeyAfterTwoAttemptsAndKeepsSession(SshClientType client) throws Exception {
        reconnectTimeout = Duration.ofMinutes(10);
        try (var node = connect(sshd.settings(), sshd.connection().withSshClientType(client))) {
            assertThat(check(node)).isEqualTo(Kind.ACCEPTED);
            assertThat(attempts).hasValue(1);

            sshd.write(sshd.directory().resolve("authorized_keys"), "");

            assertThat(check(node)).isEqualTo(Kind.REFUSED);
            node.listRuns();
            assertThat(attempts).hasValue(3);
        }
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void blamesHostForFailedConnectionOnlyWhileSessionResponds(SshClientType client) throws Exception {
        try (var node = connect(sshd.settings(), sshd.connection().withSshClientType(client))) {
            var sessions = sshd.stopListening();
            assertThat(check(node)).isEqualTo(Kind.REFUSED);

            sessions.forEach(ProcessHandle::destroyForcibly);
            assertThat(check(node)).isEqualTo(Kind.UNREACHABLE);
        }
    }

    /** Such a login ends without the message "Permission denied". */
    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void countsAccountThatPamDeniesAsDenial(SshClientType client) throws Exception {
        reconnectTimeout = Duration.ofSeconds(10);
        sshd.enablePasswordLogin("PasswordAuthentication", "unused");
        try (var node = connect(sshd.settings(), sshd.connection().withSshClientType(client))) {
            sshd.write(sshd.directory().resolve("pam"), "account required pam_deny.so\n");

            assertThat(check(node)).isEqualTo(Kind.REFUSED);
            assertThat(attempts).hasValue(2);
        }
    }

    @Test
    void repeatsLoginWhoseShellHasFailedOnce() throws Exception {
        var fault = directory.resolve("fault");
        sshd.configure(
                "ForceCommand if rm " + fault + " 2>/dev/null; then exit 254; fi; eval \"$SSH_ORIGINAL_COMMAND\"");
        try (var node = connect(sshd.settings(), sshd.connection())) {
            sshd.write(fault, "");

            assertThat(check(node)).isEqualTo(Kind.ACCEPTED);
            assertThat(attempts).hasValue(2);
        }
    }

    @Test
    void retriesUntilFaultHasPassed() throws Exception {
        reconnectTimeout = Duration.ofMinutes(10);
        try (var node = connect(sshd.settings(), sshd.connection())) {
            var _ = sshd.stopListening();

            var result = node.checkNewLogin(new LoginRequest(false, true, 2, () -> false, _ -> {
                try {
                    sshd.restart();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }));

            assertThat(result).isEqualTo(LoginResult.ACCEPTED);
            assertThat(attempts).hasValue(3);
        }
    }

    @ParameterizedTest
    @CsvSource({"BUILT_IN,ed25519", "BUILT_IN,rsa", "OPENSSH,ecdsa"})
    void recognizesExpiredCertificate(SshClientType client, String type) throws Exception {
        var key = directory.resolve("user");
        var ca = directory.resolve("ca");
        TestSshd.generateKey(key, type, "");
        TestSshd.generateKey(ca, "ed25519", "");
        sshd.configure("TrustedUserCAKeys " + ca + ".pub");
        TestSshd.run("ssh-keygen", "-qs", ca.toString(), "-I", "a", "-n", "root", "-V", "-1h:+1h", key + ".pub");
        try (var node = connect(sshd.settings(), sshd.connection(key, null).withSshClientType(client))) {
            TestSshd.run("ssh-keygen", "-qs", ca.toString(), "-I", "a", "-n", "root", "-V", "-2h:-1h", key + ".pub");

            assertThat(check(node)).isEqualTo(Kind.CREDENTIAL_EXPIRED);
        }
    }

    @ParameterizedTest
    @EnumSource(SshClientType.class)
    void usesSecurityKeyOnlyIfPersonAttends(SshClientType client) throws Exception {
        var socket = directory.resolve("agent");
        var direct = sshd.connection();
        var withoutKeys = new SshConnection(
                direct.address(),
                direct.port(),
                direct.user(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                direct.become());
        var agent = new SecurityKeyAgent(socket);
        sshd.write(sshd.directory().resolve("authorized_keys"), agent.publicKey());
        try (var node = connect(withAgent(sshd.settings(), socket), withoutKeys.withSshClientType(client))) {
            try (agent) {
                assertThat(check(node)).isEqualTo(Kind.NEEDS_PERSON);
                assertThat(attempts).hasValue(0);

                isAttended = true;
                assertThat(check(node)).isEqualTo(Kind.ACCEPTED);
                assertThat(statuses).singleElement().asString().startsWith("touch your security key");

                agent.refuseToSign();
                assertThat(check(node)).isEqualTo(Kind.NEEDS_PERSON);
            }
            assertThat(check(node)).as("without the agent").isEqualTo(Kind.CREDENTIAL_EXPIRED);
        }
    }

    @Test
    void doesNotBlameHostForDenialOfJumpHost() throws Exception {
        try (var jump = TestSshd.start(directory.resolve("jump"))) {
            sshd.write(sshd.knownHosts(), sshd.knownHostsLine(sshd.name()) + jump.knownHostsLine(jump.name()));
            try (var node = connect(sshd.settings(), sshd.connectionThrough(jump.connection()))) {
                jump.write(jump.directory().resolve("authorized_keys"), "");

                assertThat(check(node)).isEqualTo(Kind.UNREACHABLE);
            }
        }
    }

    /** Returns a host with an open session. Only later logins count as attempts. */
    private RemoteShellNode connect(SshSettings settings, SshConnection ssh) throws NodeUnreachableException {
        var connector = new SshConnector(settings);
        var shell = ShellSettings.forDirectory(directory + "/state").withReconnectTimeout(reconnectTimeout);
        var opener = new HostTransport.TransportFactory() {
            @Override
            public HostTransport open() throws NodeUnreachableException {
                attempts.incrementAndGet();
                return connector.connect("cp1", ssh);
            }

            @Override
            public HostTransport openWithNewLogins() throws NodeUnreachableException {
                attempts.incrementAndGet();
                return connector.connect("cp1", ssh, /* needsNewLogins= */ true);
            }
        };
        var node = new RemoteShellNode("cp1", ssh.user(), ssh.become(), opener, shell);
        node.listRuns();
        attempts.set(0);
        return node;
    }

    private Kind check(RemoteShellNode node) {
        return node.checkNewLogin(new LoginRequest(isAttended, true, 2, () -> false, statuses::add))
                .kind();
    }
}
