package dev.runbook.engine.transport.ssh;

import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withAgent;
import static dev.runbook.engine.transport.ssh.ChangedSshSettings.withOpenSshConfig;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.crypto.SshSigner;
import dev.runbook.engine.formats.ssh.HostConnectionConfig;
import dev.runbook.engine.transport.shell.TestWaits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests certificates, agents, security keys and passwords against a real sshd that accepts only one of them at a time.
 */
@Timeout(60)
@Tag("slow")
class SshCredentialsTest {
    @TempDir
    Path directory;

    private TestSshd sshd;
    private Path key;

    @BeforeEach
    void start() throws IOException {
        sshd = TestSshd.start(directory.resolve("sshd"));
        sshd.write(sshd.directory().resolve("authorized_keys"), "");
        key = directory.resolve("user");
    }

    @AfterEach
    void stop() {
        sshd.close();
    }

    private void assertConnects(SshSettings settings, HostConnectionConfig.SshConnection ssh)
            throws NodeUnreachableException {
        new SshConnector(settings).connect("cp1", ssh).close();
    }

    private String captureConnectError(SshSettings settings, HostConnectionConfig.SshConnection ssh) {
        var thrown = catchThrowableOfType(NodeUnreachableException.class, () -> assertConnects(settings, ssh));
        assertThat(thrown).as("the connection was accepted").isNotNull();
        return String.valueOf(thrown.getMessage());
    }

    private HostConnectionConfig.SshConnection connectionWithoutKeys(Optional<SensitiveString> password) {
        return new HostConnectionConfig.SshConnection(
                "127.0.0.1",
                sshd.port(),
                "root",
                List.of(),
                Optional.empty(),
                password,
                List.of(),
                new HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation());
    }

    /** Generates a user key and signs it as a Vault CA does, using SHA-2 for RSA. */
    private void issueCertificate(String caKeyType, String type, String principal) throws IOException {
        TestSshd.generateKey(key, type, "");
        issueCertificate(caKeyType, principal);
    }

    private void issueCertificate(String caKeyType, String principal) throws IOException {
        var ca = directory.resolve("ca");
        TestSshd.generateKey(ca, caKeyType, "");
        TestSshd.run("ssh-keygen", "-q", "-s", ca.toString(), "-I", "test", "-n", principal, key + ".pub");
        sshd.configure("TrustedUserCAKeys " + ca + ".pub");
    }

    @ParameterizedTest
    @CsvSource({"ed25519,ed25519", "rsa,rsa", "ed25519,ecdsa"})
    void authenticatesWithCertificateNextToKeyFile(String caKeyType, String type) throws Exception {
        issueCertificate(caKeyType, type, "root");
        assertConnects(sshd.settings(), sshd.connection(key, null));
        Files.delete(directory.resolve("user-cert.pub"));
        captureConnectError(sshd.settings(), sshd.connection(key, null));
    }

    @Test
    void listsRejectedCertificateInAuthenticationError() throws Exception {
        issueCertificate("ed25519", "ed25519", "other");
        assertThat(captureConnectError(sshd.settings(), sshd.connection(key, null)))
                .contains("certificate for " + key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "rsa"})
    void authenticatesWithAgentKeyAndCertificateFile(String type) throws Exception {
        issueCertificate("rsa", type, "root");
        var certificate = Files.move(directory.resolve("user-cert.pub"), directory.resolve("signed.pub"));
        var config = Files.writeString(directory.resolve("config"), "CertificateFile " + certificate + "\n");
        var socket = directory.resolve("agent");
        var agent = new ProcessBuilder("ssh-agent", "-D", "-a", socket.toString()).start();
        try {
            TestWaits.waitUntil(() -> Files.exists(socket));
            TestSshd.run("env", "SSH_AUTH_SOCK=" + socket, "ssh-add", "-q", key.toString());
            var openSshConfig = new SshSettings.OpenSshConfigLocation(directory, Optional.of(config), false);
            var direct = connectionWithoutKeys(Optional.empty());
            var withArguments = new HostConnectionConfig.SshConnection(
                    direct.address(),
                    direct.port(),
                    direct.user(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    direct.become(),
                    List.of("-p", "" + sshd.port(), "-l", "root", "127.0.0.1"));
            assertConnects(withOpenSshConfig(withAgent(sshd.settings(), socket), openSshConfig), withArguments);
            // Test a certificate that is stored in the SSH agent instead of a file.
            captureConnectError(withAgent(sshd.settings(), socket), direct);
            Files.move(certificate, directory.resolve("user-cert.pub"));
            TestSshd.run("env", "SSH_AUTH_SOCK=" + socket, "ssh-add", "-q", key.toString());
            assertConnects(withAgent(sshd.settings(), socket), direct);
            // With IdentitiesOnly, an agent key is offered only if its public key file is configured.
            Files.writeString(config, "IdentitiesOnly yes\nIdentityFile " + directory.resolve("other") + "\n");
            assertThat(captureConnectError(
                            withOpenSshConfig(withAgent(sshd.settings(), socket), openSshConfig), withArguments))
                    .contains("no SSH credentials are available");
            Files.writeString(config, "IdentitiesOnly yes\nIdentityFile " + key + ".pub\n");
            assertConnects(withOpenSshConfig(withAgent(sshd.settings(), socket), openSshConfig), withArguments);
        } finally {
            agent.destroy();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "rsa"})
    void verifiesHostCertificateForEachCaKeyType(String type) throws Exception {
        var ca = directory.resolve("ca");
        TestSshd.generateKey(ca, type, "");
        sshd.replaceHostKey(type);
        sshd.certifyHostKey(ca, "127.0.0.1");
        sshd.write(
                sshd.directory().resolve("authorized_keys"),
                Files.readString(sshd.directory().resolve("id.pub")));
        sshd.write(sshd.knownHosts(), "@cert-authority * " + Files.readString(directory.resolve("ca.pub")));
        assertConnects(sshd.settings(), sshd.connection());
        sshd.write(
                sshd.knownHosts(),
                Files.readString(sshd.knownHosts()) + "@revoked * " + Files.readString(directory.resolve("ca.pub")));
        assertThat(captureConnectError(sshd.settings(), sshd.connection())).contains("revokes");
        TestSshd.generateKey(directory.resolve("other"), type, "");
        sshd.write(sshd.knownHosts(), "@cert-authority * " + Files.readString(directory.resolve("other.pub")));
        assertThat(captureConnectError(sshd.settings(), sshd.connection())).contains("is not a known host");
    }

    @Test
    void authenticatesWithSecurityKeyThroughAgent() throws Exception {
        var socket = directory.resolve("agent");
        try (var agent = new SecurityKeyAgent(socket)) {
            sshd.write(sshd.directory().resolve("authorized_keys"), agent.publicKey());
            assertConnects(withAgent(sshd.settings(), socket), connectionWithoutKeys(Optional.empty()));
            // Also connect with the identity file of the FIDO security key. The file contains only a reference to the
            // key on the device, so ssh-agent must create the signature.
            sshd.write(key, agent.privateKey());
            TestSshd.run("chmod", "600", key.toString());
            assertConnects(withAgent(sshd.settings(), socket), sshd.connection(key, null));
        }
        assertThatThrownBy(() -> SshSigner.read(key, Optional.empty())).hasMessageContaining("not a private SSH key");
        assertThat(captureConnectError(sshd.settings(), sshd.connection(key, null)))
                .contains("that is supported only through ssh-agent");
    }

    @Test
    void authenticatesWithSecurityKeyCertificateInAgent() throws Exception {
        var socket = directory.resolve("agent");
        try (var agent = new SecurityKeyAgent(socket)) {
            sshd.write(directory.resolve("user.pub"), agent.publicKey());
            issueCertificate("ed25519", "root");
            agent.useCertificate(directory.resolve("user-cert.pub"));
            assertConnects(withAgent(sshd.settings(), socket), connectionWithoutKeys(Optional.empty()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PasswordAuthentication", "KbdInteractiveAuthentication"})
    void supportsPasswordAndKeyboardInteractiveAuthentication(String authMethod) throws Exception {
        sshd.enablePasswordLogin(authMethod, "s3cret-1");
        assertConnects(sshd.settings(), connectionWithoutKeys(Optional.of(new SensitiveString("s3cret-1"))));
        assertThat(captureConnectError(
                        sshd.settings(), connectionWithoutKeys(Optional.of(new SensitiveString("s3cret-2")))))
                .contains("(tried password)")
                .doesNotContain("s3cret");
    }
}
