package dev.runbook.engine.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.LocalBinaries;
import dev.runbook.api.model.SensitiveString;
import dev.runbook.engine.formats.ssh.SshPatternList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that this implementation and {@code ssh-keygen -Y} accept each other's signatures and interpret allowed signers
 * files in the same way.
 */
class SshSignatureTest {
    private static final String NAMESPACE = "runbook-backup";
    private static final byte[] MESSAGE = "{\"backup\": \"prod\"}".getBytes(UTF_8);

    @TempDir
    private Path directory;

    @BeforeEach
    void writeMessage() throws IOException {
        LocalBinaries.require("ssh-keygen");
        Files.write(directory.resolve("message"), MESSAGE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ed25519", "rsa", "ecdsa", "ecdsa -b 384", "ecdsa -b 521", "rsa -b 2048 -m PEM", "ecdsa -m PKCS8"
            })
    void interoperatesWithSshKeygenSignatures(String type) throws IOException, InterruptedException {
        runShell("ssh-keygen -q -N '' -f key -t " + type);
        Files.writeString(directory.resolve("signers"), "* " + Files.readString(directory.resolve("key.pub")));

        Files.writeString(directory.resolve("message.sig"), loadSigner("key").sign(MESSAGE, NAMESPACE));
        assertThat(isAcceptedBySshKeygen("someone")).isTrue();

        Files.delete(directory.resolve("message.sig"));
        runShell("ssh-keygen -q -Y sign -f key -n " + NAMESPACE + " message");
        assertThat(verify("signers", MESSAGE)).isEqualTo("*");
        assertThat(verify("key.pub", MESSAGE)).isEqualTo("*");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        ops@example.com KEY                                               | true
        ops@example.com KEY a comment                                     | true
        other,*@example.com KEY                                           | true
        "ops@example.com,other" KEY                                       | true
        *@example.com,!ops@* KEY                                          | false
        someone@example.com KEY                                           | false
        ops@example.com namespaces="file,runbook-*" KEY                   | true
        ops@example.com namespaces="file" KEY                             | false
        ops@example.com NAMESPACES="file",valid-after="20200101" KEY      | false
        ops@example.com valid-after="20200101" KEY                        | true
        ops@example.com valid-after="20990101" KEY                        | false
        ops@example.com valid-before="209901011200" KEY                   | true
        ops@example.com valid-after="20200101",valid-before="20210101120000" KEY | false
        ops@example.com valid-before="soon" KEY                           | false
        ops@example.com cert-authority KEY                                | false
        ops@example.com no-such-option KEY                                | false
        ops@example.com                                                   | false
        # ops@example.com KEY                                             | false
        """)
    void allowsSameSignersAsSshKeygen(String line, boolean allowed) throws IOException, InterruptedException {
        runShell("ssh-keygen -q -N '' -f key -t ed25519");
        var key = Files.readString(directory.resolve("key.pub")).strip();
        Files.writeString(directory.resolve("signers"), line.replace("KEY", key) + "\n");
        Files.writeString(directory.resolve("message.sig"), loadSigner("key").sign(MESSAGE, NAMESPACE));
        assertThat(isAcceptedBySshKeygen("ops@example.com")).isEqualTo(allowed);
        boolean ours;
        try {
            var principals = AllowedSigners.read(directory.resolve("signers"))
                    .verify("message", MESSAGE, readSignature(), NAMESPACE, Instant.now());
            ours = new SshPatternList(principals).matches("ops@example.com");
        } catch (BackupCryptoException e) {
            ours = false;
        }
        assertThat(ours).isEqualTo(allowed);
    }

    @Test
    void explainsWhySignatureVerificationFailed() throws IOException, InterruptedException {
        runShell("ssh-keygen -q -N '' -f key -t ed25519; ssh-keygen -q -N '' -f other -t ed25519");
        var signature = loadSigner("key").sign(MESSAGE, NAMESPACE);
        Files.writeString(directory.resolve("message.sig"), signature);

        assertThatThrownBy(() -> verify("key.pub", "{}".getBytes(UTF_8)))
                .hasMessageContaining("does not match the signature by SHA256:");
        assertThatThrownBy(() -> verify("other.pub", MESSAGE))
                .hasMessageMatching("message is signed by SHA256:\\S+, but the key is not an allowed signer .*")
                .extracting(failure -> ((BackupCryptoException) failure).hint())
                .asString()
                .contains(Files.readString(directory.resolve("key.pub")).split(" ", -1)[1]);
        Files.writeString(directory.resolve("message.sig"), loadSigner("key").sign(MESSAGE, "file"));
        assertThatThrownBy(() -> verify("key.pub", MESSAGE)).hasMessageContaining("for the namespace 'file', not");
        Files.writeString(directory.resolve("message.sig"), signature.substring(9));
        assertThatThrownBy(() -> verify("key.pub", MESSAGE))
                .hasMessageContaining("is corrupt or is not an SSH signature");
    }

    @Test
    void rejectsSignatureWithOverlappingBeginAndEndMarkers() {
        assertThat(SshSignature.parse("-----BEGIN SSH SIGNATURE-----END SSH SIGNATURE-----"))
                .isEmpty();
    }

    /** Any modified character must be rejected, unless the change does not affect the decoded signature. */
    @Test
    void rejectsCorruptSignature() throws IOException, InterruptedException {
        runShell("ssh-keygen -q -N '' -f key -t ed25519");
        var signature = loadSigner("key").sign(MESSAGE, NAMESPACE);
        for (int position = 0; position < signature.length(); position++) {
            var damaged = new StringBuilder(signature);
            damaged.setCharAt(position, signature.charAt(position) == 'A' ? 'B' : 'A');
            if (decodeForComparison(damaged.toString()).equals(decodeForComparison(signature))) {
                continue;
            }
            Files.writeString(directory.resolve("message.sig"), damaged);
            assertThatThrownBy(() -> verify("key.pub", MESSAGE))
                    .as(damaged.toString())
                    .isInstanceOf(BackupCryptoException.class);
        }
    }

    /** Returns the decoded content for comparison, because the last Base64 character has unused bits. */
    private static String decodeForComparison(String armored) {
        try {
            var lines = armored.lines().toList();
            var body = String.join("", lines.subList(1, lines.size() - 1));
            return lines.getFirst()
                    + lines.getLast()
                    + Arrays.toString(Base64.getDecoder().decode(body));
        } catch (IllegalArgumentException damaged) {
            return armored;
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519 -a 1", "rsa -b 2048 -m PEM"})
    void signsWithPassphraseProtectedKey(String type) throws IOException, InterruptedException {
        runShell("ssh-keygen -q -N secret -f key -t " + type);
        var key = directory.resolve("key");
        Files.writeString(
                directory.resolve("message.sig"),
                SshSigner.read(key, Optional.of(new SensitiveString("secret"))).sign(MESSAGE, NAMESPACE));
        verify("key.pub", MESSAGE);
        assertThatThrownBy(() -> SshSigner.read(key, Optional.of(new SensitiveString("wrong"))))
                .hasMessageContaining("incorrect passphrase for");
        assertThatThrownBy(() -> loadSigner("key"))
                .hasMessageContaining("is protected by a passphrase, but none was provided");
        assertThatThrownBy(() -> loadSigner("key.pub")).hasMessageContaining("is not a private SSH key");
    }

    private SshSigner loadSigner(String key) throws BackupCryptoException {
        return SshSigner.read(directory.resolve(key), Optional.empty());
    }

    private String readSignature() throws IOException {
        return Files.readString(directory.resolve("message.sig"));
    }

    private String verify(String signers, byte[] message) throws IOException {
        return AllowedSigners.read(directory.resolve(signers))
                .verify("message", message, readSignature(), NAMESPACE, Instant.now());
    }

    private boolean isAcceptedBySshKeygen(String principal) throws InterruptedException {
        try {
            runShell("ssh-keygen -Y verify -f signers -I " + principal + " -n " + NAMESPACE
                    + " -s message.sig <message");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void runShell(String command) throws IOException, InterruptedException {
        LocalBinaries.run(directory, "sh", "-c", command);
    }
}
