package dev.runbook.node.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.runbook.model.Connection;
import dev.runbook.model.Secret;
import dev.runbook.node.NodeUnreachable;
import dev.runbook.node.shell.Pauses;
import dev.runbook.seal.SshSigner;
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

/** Certificates, agents, security keys and passwords, against a real sshd that takes nothing else. */
@Timeout(60)
@Tag("slow")
class SshCredentialsTest {
    @TempDir
    Path folder;

    private TestSshd sshd;
    private Path key;

    @BeforeEach
    void start() throws IOException {
        sshd = TestSshd.start(folder.resolve("sshd"));
        sshd.write(sshd.folder().resolve("authorized_keys"), "");
        key = folder.resolve("user");
    }

    @AfterEach
    void stop() {
        sshd.close();
    }

    private void connects(SshSettings settings, Connection.Ssh ssh) throws NodeUnreachable {
        new SshConnector(settings).connect("cp1", ssh).close();
    }

    private String refused(SshSettings settings, Connection.Ssh ssh) {
        var thrown = catchThrowableOfType(NodeUnreachable.class, () -> connects(settings, ssh));
        assertThat(thrown).as("it was let in").isNotNull();
        return String.valueOf(thrown.getMessage());
    }

    private Connection.Ssh withoutKeys(Optional<Secret> password) {
        return new Connection.Ssh(
                "127.0.0.1",
                sshd.port(),
                "root",
                List.of(),
                Optional.empty(),
                password,
                List.of(),
                new Connection.Become.No());
    }

    /** As a Vault CA signs them: RSA with SHA-2. */
    private void sign(String authority, String type, String principal) throws IOException {
        TestSshd.keygen(key, type, "");
        sign(authority, principal);
    }

    private void sign(String authority, String principal) throws IOException {
        var ca = folder.resolve("ca");
        TestSshd.keygen(ca, authority, "");
        TestSshd.run("ssh-keygen", "-q", "-s", ca.toString(), "-I", "test", "-n", principal, key + ".pub");
        sshd.configure("TrustedUserCAKeys " + ca + ".pub");
    }

    @ParameterizedTest
    @CsvSource({"ed25519,ed25519", "rsa,rsa", "ed25519,ecdsa"})
    void aCertificateBesideTheKeyLogsIn(String authority, String type) throws Exception {
        sign(authority, type, "root");
        connects(sshd.settings(), sshd.connection(key, null));
        Files.delete(folder.resolve("user-cert.pub"));
        refused(sshd.settings(), sshd.connection(key, null));
    }

    @Test
    void aCertificateForAnotherUserIsNamedAmongWhatWasOffered() throws Exception {
        sign("ed25519", "ed25519", "other");
        assertThat(refused(sshd.settings(), sshd.connection(key, null))).contains("the certificate of " + key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "rsa"})
    void anAgentHasTheKeyAndAFileTheCertificate(String type) throws Exception {
        sign("rsa", type, "root");
        var certificate = Files.move(folder.resolve("user-cert.pub"), folder.resolve("signed.pub"));
        var config = Files.writeString(folder.resolve("config"), "CertificateFile " + certificate + "\n");
        var socket = folder.resolve("agent");
        var agent = new ProcessBuilder("ssh-agent", "-D", "-a", socket.toString()).start();
        try {
            Pauses.until(() -> Files.exists(socket));
            TestSshd.run("env", "SSH_AUTH_SOCK=" + socket, "ssh-add", "-q", key.toString());
            var own = new SshSettings.OpenSsh(folder, Optional.of(config), false);
            var direct = withoutKeys(Optional.empty());
            var asked = new Connection.Ssh(
                    direct.address(),
                    direct.port(),
                    direct.user(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    direct.become(),
                    List.of("-p", "" + sshd.port(), "-l", "root", "127.0.0.1"));
            connects(sshd.settings().withAgent(socket).with(own), asked);
            // One that the agent has itself.
            refused(sshd.settings().withAgent(socket), direct);
            Files.move(certificate, folder.resolve("user-cert.pub"));
            TestSshd.run("env", "SSH_AUTH_SOCK=" + socket, "ssh-add", "-q", key.toString());
            connects(sshd.settings().withAgent(socket), direct);
            // Only named keys: with its public half in a file, the agent's counts.
            Files.writeString(config, "IdentitiesOnly yes\nIdentityFile " + folder.resolve("other") + "\n");
            assertThat(refused(sshd.settings().withAgent(socket).with(own), asked))
                    .contains("nothing to log in with");
            Files.writeString(config, "IdentitiesOnly yes\nIdentityFile " + key + ".pub\n");
            connects(sshd.settings().withAgent(socket).with(own), asked);
        } finally {
            agent.destroy();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "rsa"})
    void anAuthorityOfEveryKindVouchesForAHost(String type) throws Exception {
        var ca = folder.resolve("ca");
        TestSshd.keygen(ca, type, "");
        sshd.newHostKey(type);
        sshd.certify(ca, "127.0.0.1");
        sshd.write(
                sshd.folder().resolve("authorized_keys"),
                Files.readString(sshd.folder().resolve("id.pub")));
        sshd.write(sshd.knownHosts(), "@cert-authority * " + Files.readString(folder.resolve("ca.pub")));
        connects(sshd.settings(), sshd.connection());
        sshd.write(
                sshd.knownHosts(),
                Files.readString(sshd.knownHosts()) + "@revoked * " + Files.readString(folder.resolve("ca.pub")));
        assertThat(refused(sshd.settings(), sshd.connection())).contains("revokes");
        TestSshd.keygen(folder.resolve("other"), type, "");
        sshd.write(sshd.knownHosts(), "@cert-authority * " + Files.readString(folder.resolve("other.pub")));
        assertThat(refused(sshd.settings(), sshd.connection())).contains("no known host is");
    }

    @Test
    void aSecurityKeySignsThroughAnAgent() throws Exception {
        var socket = folder.resolve("agent");
        try (var agent = new SecurityKeyAgent(socket)) {
            sshd.write(sshd.folder().resolve("authorized_keys"), agent.publicKey());
            connects(sshd.settings().withAgent(socket), withoutKeys(Optional.empty()));
            // Its file, which only the hardware can use.
            sshd.write(key, agent.privateKey());
            TestSshd.run("chmod", "600", key.toString());
            connects(sshd.settings().withAgent(socket), sshd.connection(key, null));
        }
        assertThatThrownBy(() -> SshSigner.read(key, Optional.empty())).hasMessageContaining("no private SSH key");
        assertThat(refused(sshd.settings(), sshd.connection(key, null))).contains("that only an agent can use");
    }

    @Test
    void anAgentHasTheCertificateOfASecurityKey() throws Exception {
        var socket = folder.resolve("agent");
        try (var agent = new SecurityKeyAgent(socket)) {
            sshd.write(folder.resolve("user.pub"), agent.publicKey());
            sign("ed25519", "root");
            agent.hold(folder.resolve("user-cert.pub"));
            connects(sshd.settings().withAgent(socket), withoutKeys(Optional.empty()));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PasswordAuthentication", "KbdInteractiveAuthentication"})
    void aPasswordIsGivenInEitherWay(String way) throws Exception {
        sshd.takePasswords(way, "s3cret-1");
        connects(sshd.settings(), withoutKeys(Optional.of(new Secret("s3cret-1"))));
        assertThat(refused(sshd.settings(), withoutKeys(Optional.of(new Secret("s3cret-2")))))
                .contains("a password")
                .doesNotContain("s3cret");
    }
}
