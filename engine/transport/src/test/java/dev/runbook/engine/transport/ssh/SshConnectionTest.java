package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withAcceptNewHostKeys;
import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withAgent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.LocalBinaries;
import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.ssh.KnownHosts.KnownHostEntry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests host key verification and authentication against a real sshd. */
@Timeout(60)
@Tag("slow")
class SshConnectionTest {
    @TempDir
    Path directory;

    private TestSshd sshd;

    @BeforeEach
    void start() throws IOException {
        sshd = TestSshd.start(directory.resolve("sshd"));
    }

    @AfterEach
    void stop() {
        sshd.close();
    }

    private Node createNode(SshSettings settings, HostConnectionConfig.SshConnection ssh) {
        var connector = new SshConnector(settings);
        var shell = ShellSettings.forDirectory(directory + "/state");
        return new RemoteShellNode("cp1", ssh.user(), ssh.become(), () -> connector.connect("cp1", ssh), shell);
    }

    private void assertConnects(SshSettings settings, HostConnectionConfig.SshConnection ssh)
            throws NodeUnreachableException {
        try (var node = createNode(settings, ssh)) {
            node.query(List.of(new HostQuery.HostIdentityQuery()), Duration.ofSeconds(10));
        }
    }

    private AbstractStringAssert<?> assertThatConnectError(
            SshSettings settings, HostConnectionConfig.SshConnection ssh) {
        var thrown = catchThrowableOfType(NodeUnreachableException.class, () -> assertConnects(settings, ssh));
        assertThat(thrown).as("the connection was accepted").isNotNull();
        assertThat(thrown.advice()).isNotEmpty();
        return assertThat(thrown.getMessage());
    }

    private String fingerprint() throws IOException {
        var key = Files.readString(directory.resolve("sshd/host.pub")).split(" ", 3)[1];
        return KnownHostEntry.computeFingerprint(java.util.Base64.getDecoder().decode(key));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "ecdsa", "rsa"})
    void trustsKnownHost(String type) throws Exception {
        sshd.replaceHostKey(type);
        sshd.write(sshd.knownHosts(), sshd.knownHostsLine(sshd.name()));
        assertConnects(sshd.settings(), sshd.connection());
    }

    @Test
    void connectsToIpv6Address() throws Exception {
        assertThat(Path.of("/proc/net/if_inet6"))
                .as("IPv6 is available on localhost")
                .content()
                .contains("00000000000000000000000000000001");
        sshd.configure("ListenAddress ::1");
        var ipv4 = sshd.connection();
        var ipv6 = new HostConnectionConfig.SshConnection(
                "::1",
                ipv4.port(),
                ipv4.user(),
                ipv4.keys(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                ipv4.become());
        assertThatConnectError(sshd.settings(), ipv6).contains("[::1]:" + ipv4.port(), fingerprint());
        sshd.write(sshd.knownHosts(), sshd.knownHostsLine("[::1]:" + ipv4.port()) + sshd.knownHostsLine(sshd.name()));
        assertConnects(sshd.settings(), ipv6);
        assertConnects(sshd.settings(), sshd.connectionThrough(ipv6));
    }

    @Test
    void trustsHostCertifiedByKnownCa() throws Exception {
        TestSshd.generateKey(directory.resolve("authority"), "ed25519", "");
        sshd.certifyHostKey(directory.resolve("authority"), "127.0.0.1");
        var caPublicKey = Files.readString(directory.resolve("authority.pub"));
        sshd.write(sshd.knownHosts(), "@cert-authority [127.0.0.1]:* " + caPublicKey);
        assertConnects(sshd.settings(), sshd.connection());
        sshd.certifyHostKey(directory.resolve("authority"), "other.example");
        assertThatConnectError(sshd.settings(), sshd.connection()).contains("principals", "other.example");
    }

    @Test
    void matchesHashedKnownHostsEntry() throws Exception {
        TestSshd.run("ssh-keygen", "-q", "-H", "-f", sshd.knownHosts().toString());
        assertThat(Files.readString(sshd.knownHosts())).startsWith("|1|");
        assertConnects(sshd.settings(), sshd.connection());
    }

    @Test
    void rejectsUnknownHostAndReportsFingerprint() throws Exception {
        sshd.write(sshd.knownHosts(), "# no host\n");
        assertThatConnectError(sshd.settings(), sshd.connection()).contains(sshd.name(), "ssh-ed25519", fingerprint());
        assertThat(Files.readString(sshd.knownHosts())).isEqualTo("# no host\n");
    }

    @Test
    void addsUnknownHostWhenAcceptingNewKeys() throws Exception {
        sshd.write(sshd.knownHosts(), "# without a line feed");
        assertConnects(withAcceptNewHostKeys(sshd.settings()), sshd.connection());
        assertThat(Files.readString(sshd.knownHosts()))
                .startsWith("# without a line feed\n" + sshd.name() + " ssh-ed25519 ")
                .endsWith("\n");
        assertConnects(sshd.settings(), sshd.connection());
        Files.delete(sshd.knownHosts());
        assertConnects(withAcceptNewHostKeys(sshd.settings()), sshd.connection());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(sshd.knownHosts())))
                .isEqualTo("rw-------");
    }

    /** An attacker chooses the type of the key, so a key of another type than the known one is a changed key too. */
    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "ecdsa"})
    void rejectsChangedHostKeyAndReportsBothFingerprints(String type) throws Exception {
        var before = fingerprint();
        var known = Files.readString(sshd.knownHosts());
        sshd.replaceHostKey(type);
        assertThatConnectError(sshd.settings(), sshd.connection())
                .contains(sshd.knownHosts() + ":1", before, fingerprint());
        assertThatConnectError(withAcceptNewHostKeys(sshd.settings()), sshd.connection())
                .contains(before);
        assertThat(sshd.knownHosts()).hasContent(known);
    }

    @Test
    void trustsHostWithSeveralKeysIfAnyOfThemIsKnown() throws Exception {
        var second = directory.resolve("second");
        TestSshd.generateKey(second, "ecdsa", "");
        sshd.configure("HostKey " + second);
        assertConnects(sshd.settings(), sshd.connection());

        sshd.write(sshd.knownHosts(), sshd.name() + " " + Files.readString(directory.resolve("second.pub")));
        assertConnects(sshd.settings(), sshd.connection());
    }

    @Test
    void rejectsHostIfKnownHostsFileIsUnreadable() throws Exception {
        // File permissions do not stop root, but nobody can read a directory as a file.
        Files.delete(sshd.knownHosts());
        Files.createDirectory(sshd.knownHosts());

        assertThatConnectError(withAcceptNewHostKeys(sshd.settings()), sshd.connection())
                .contains("cannot read or write the known_hosts file");
    }

    @Test
    void doesNotTakeKnownHostKeyForCa() throws Exception {
        TestSshd.generateKey(directory.resolve("authority"), "ed25519", "");
        sshd.certifyHostKey(directory.resolve("authority"), "127.0.0.1");
        TestSshd.generateKey(directory.resolve("other"), "ed25519", "");
        // The entry of the other CA makes the client ask for the certificate.
        sshd.write(
                sshd.knownHosts(),
                "@cert-authority * " + Files.readString(directory.resolve("other.pub")) + sshd.name() + " "
                        + Files.readString(directory.resolve("authority.pub")));

        assertThatConnectError(sshd.settings(), sshd.connection()).contains("has changed");
    }

    @Test
    void rejectsRevokedHostKey() throws Exception {
        var line = sshd.knownHostsLine(sshd.name());
        sshd.write(sshd.knownHosts(), line + "@revoked * " + line.substring(line.indexOf(' ') + 1));
        assertThatConnectError(sshd.settings(), sshd.connection()).contains("revokes", sshd.knownHosts() + ":2");
    }

    @Test
    void failsToLogInWithUnauthorizedKey() throws Exception {
        TestSshd.generateKey(directory.resolve("other"), "ed25519", "");
        assertThatConnectError(sshd.settings(), sshd.connection(directory.resolve("other"), null))
                .contains(
                        "SSH authentication failed for user root",
                        directory.resolve("other").toString());
    }

    @ParameterizedTest
    @CsvSource({"ed25519,", "rsa,", "rsa,PEM", "rsa,PKCS8", "ecdsa,", "ecdsa,PEM", "ecdsa,PKCS8"})
    void loadsPassphraseProtectedKeys(String type, String format) throws Exception {
        var key = directory.resolve("locked");
        if (format == null) {
            TestSshd.generateKey(key, type, "open sesame");
        } else {
            TestSshd.generateKey(key, type, "open sesame", "-m", format);
        }
        sshd.write(directory.resolve("sshd/authorized_keys"), Files.readString(directory.resolve("locked.pub")));
        assertConnects(sshd.settings(), sshd.connection(key, "open sesame"));
        assertThatConnectError(sshd.settings(), sshd.connection(key, "wrong"))
                .contains("incorrect passphrase for " + key);
        assertThatConnectError(sshd.settings(), sshd.connection(key, null))
                .contains(key + " is protected by a passphrase");
    }

    @Test
    void reportsUnusableKeyBeforeConnecting() throws Exception {
        var key = directory.resolve("id");
        Files.writeString(key, "nonsense");
        assertThatConnectError(sshd.settings(), sshd.connection(key, null)).contains("accessible by other users");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        assertThatConnectError(sshd.settings(), sshd.connection(key, null)).contains("not a supported private key");
        assertThatConnectError(sshd.settings(), sshd.connection(directory.resolve("none"), null))
                .contains("does not exist");
    }

    @Test
    void connectsThroughJumpHostAndIdentifiesItInErrors() throws Exception {
        assertConnects(sshd.settings(), sshd.connectionThrough(sshd.connection()));
        TestSshd.generateKey(directory.resolve("other"), "ed25519", "");
        assertThatConnectError(
                        sshd.settings(), sshd.connectionThrough(sshd.connection(directory.resolve("other"), null)))
                .contains("jump host 127.0.0.1 for cp1");
    }

    @Test
    void suggestsWorkingFixWhenServerRequiresPostQuantumKeyExchange() throws Exception {
        sshd.configure("KexAlgorithms sntrup761x25519-sha512@openssh.com");

        var thrown = catchThrowableOfType(
                LoginRejectedException.class, () -> assertConnects(sshd.settings(), sshd.connection()));
        assertThat(thrown).hasMessageEndingWith("does not support: sntrup761x25519-sha512@openssh.com");
        assertThat(thrown.advice()).contains("set ansible_connection to openssh", "enable curve25519-sha256");

        assertConnects(
                sshd.settings(),
                sshd.connection().withSshClientType(HostConnectionConfig.SshConnection.SshClientType.OPENSSH));
        sshd.configure("KexAlgorithms sntrup761x25519-sha512@openssh.com,curve25519-sha256");
        assertConnects(sshd.settings(), sshd.connection());
    }

    @Test
    void knowsThatHostIsUpIfOpenSshHasNoCommonAlgorithm() throws Exception {
        sshd.configure("Ciphers 3des-cbc");
        var connection = sshd.connection().withSshClientType(HostConnectionConfig.SshConnection.SshClientType.OPENSSH);

        var thrown =
                catchThrowableOfType(LoginRejectedException.class, () -> assertConnects(sshd.settings(), connection));

        assertThat(thrown.isRejectedByTargetHost()).isTrue();
    }

    @Test
    void connectsToRecentServerUnlessItRequiresMlKem() throws Exception {
        // The algorithm needs OpenSSH 9.9 or newer, which Debian 12 does not have.
        try (var recent = TestSshd.start(directory.resolve("recent"), LocalBinaries.fromDebian("sshd", "trixie"))) {
            assertConnects(recent.settings(), recent.connection());

            recent.configure("KexAlgorithms mlkem768x25519-sha256");
            assertThatConnectError(recent.settings(), recent.connection())
                    .endsWith("does not support: mlkem768x25519-sha256");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"aes128-gcm@openssh.com", "aes256-gcm@openssh.com", "chacha20-poly1305@openssh.com,aes128-ctr"})
    void connectsToServerWithRestrictedCiphers(String cipher) throws Exception {
        sshd.configure("Ciphers " + cipher);

        assertConnects(sshd.settings(), sshd.connection());
    }

    @Test
    void authenticatesWithAgentKey() throws Exception {
        var socket = directory.resolve("agent");
        var agent = new ProcessBuilder("ssh-agent", "-D", "-a", socket.toString()).start();
        try {
            dev.runbook.engine.transport.shell.TestWaits.waitUntil(() -> Files.exists(socket));
            TestSshd.run(
                    "env",
                    "SSH_AUTH_SOCK=" + socket,
                    "ssh-add",
                    "-q",
                    sshd.directory().resolve("id").toString());
            var direct = sshd.connection();
            var withoutKeys = new HostConnectionConfig.SshConnection(
                    direct.address(),
                    direct.port(),
                    "root",
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    direct.become());
            assertConnects(withAgent(sshd.settings(), socket), withoutKeys);
            assertThatConnectError(sshd.settings(), withoutKeys).contains("no SSH credentials are available");
        } finally {
            agent.destroy();
        }
    }

    @Test
    void reportsUnreachableHostPromptly() {
        sshd.stop();
        assertThatConnectError(sshd.settings(), sshd.connection()).contains("127.0.0.1", String.valueOf(sshd.port()));
    }
}
