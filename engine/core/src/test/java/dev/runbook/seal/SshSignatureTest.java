package dev.runbook.seal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.etcd.client.LocalPrograms;
import dev.runbook.model.Secret;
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

/** We and {@code ssh-keygen -Y} check each other's signatures, and agree on whom an allowed signers file allows. */
class SshSignatureTest {
    private static final String NAMESPACE = "runbook-backup";
    private static final byte[] MESSAGE = "{\"backup\": \"prod\"}".getBytes(UTF_8);

    @TempDir
    private Path folder;

    @BeforeEach
    void writeMessage() throws IOException {
        LocalPrograms.require("ssh-keygen");
        Files.write(folder.resolve("message"), MESSAGE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ed25519", "rsa", "ecdsa", "ecdsa -b 384", "ecdsa -b 521", "rsa -m PEM", "ecdsa -m PKCS8"})
    void eachChecksTheOthersSignatures(String type) throws IOException, InterruptedException {
        shell("ssh-keygen -q -N '' -f key -t " + type);
        Files.writeString(folder.resolve("signers"), "* " + Files.readString(folder.resolve("key.pub")));

        Files.writeString(folder.resolve("message.sig"), signer("key").sign(MESSAGE, NAMESPACE));
        assertThat(verifiedBySshKeygen("someone")).isTrue();

        Files.delete(folder.resolve("message.sig"));
        shell("ssh-keygen -q -Y sign -f key -n " + NAMESPACE + " message");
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
    void bothAllowTheSameSigners(String line, boolean allowed) throws IOException, InterruptedException {
        shell("ssh-keygen -q -N '' -f key -t ed25519");
        var key = Files.readString(folder.resolve("key.pub")).strip();
        Files.writeString(folder.resolve("signers"), line.replace("KEY", key) + "\n");
        Files.writeString(folder.resolve("message.sig"), signer("key").sign(MESSAGE, NAMESPACE));
        assertThat(verifiedBySshKeygen("ops@example.com")).isEqualTo(allowed);
        boolean ours;
        try {
            AllowedSigners.read(folder.resolve("signers"))
                    .named("ops@example.com")
                    .verify("message", MESSAGE, signature(), NAMESPACE, Instant.now());
            ours = true;
        } catch (SealFailure e) {
            ours = false;
        }
        assertThat(ours).isEqualTo(allowed);
    }

    @Test
    void failuresSayWhatIsWrong() throws IOException, InterruptedException {
        shell("ssh-keygen -q -N '' -f key -t ed25519; ssh-keygen -q -N '' -f other -t ed25519");
        var signature = signer("key").sign(MESSAGE, NAMESPACE);
        Files.writeString(folder.resolve("message.sig"), signature);

        assertThatThrownBy(() -> verify("key.pub", "{}".getBytes(UTF_8))).hasMessageContaining("is not what SHA256:");
        assertThatThrownBy(() -> verify("other.pub", MESSAGE))
                .hasMessageMatching("message is signed by SHA256:\\S+, which is not among the allowed signers .*")
                .extracting(failure -> ((SealFailure) failure).next())
                .asString()
                .contains(Files.readString(folder.resolve("key.pub")).split(" ", -1)[1]);
        Files.writeString(folder.resolve("message.sig"), signer("key").sign(MESSAGE, "file"));
        assertThatThrownBy(() -> verify("key.pub", MESSAGE)).hasMessageContaining("for the namespace file, not");
        Files.writeString(folder.resolve("message.sig"), signature.substring(9));
        assertThatThrownBy(() -> verify("key.pub", MESSAGE)).hasMessageContaining("is damaged, or no SSH signature");
    }

    @Test
    void rejectsArmorWithOverlappingMarkers() {
        assertThat(SshSignature.parse("-----BEGIN SSH SIGNATURE-----END SSH SIGNATURE-----"))
                .isEmpty();
    }

    /** Any changed character is refused, unless it changes no bit of the signature. */
    @Test
    void aDamagedSignatureIsRefused() throws IOException, InterruptedException {
        shell("ssh-keygen -q -N '' -f key -t ed25519");
        var signature = signer("key").sign(MESSAGE, NAMESPACE);
        for (int place = 0; place < signature.length(); place++) {
            var damaged = new StringBuilder(signature);
            damaged.setCharAt(place, signature.charAt(place) == 'A' ? 'B' : 'A');
            if (bits(damaged.toString()).equals(bits(signature))) {
                continue;
            }
            Files.writeString(folder.resolve("message.sig"), damaged);
            assertThatThrownBy(() -> verify("key.pub", MESSAGE))
                    .as(damaged.toString())
                    .isInstanceOf(SealFailure.class);
        }
    }

    /** Base64 has unused bits in its last character. */
    private static String bits(String armored) {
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
    @ValueSource(strings = {"ed25519", "rsa -m PEM"})
    void aKeyWithAPassphrase(String type) throws IOException, InterruptedException {
        shell("ssh-keygen -q -N secret -f key -t " + type);
        var key = folder.resolve("key");
        Files.writeString(
                folder.resolve("message.sig"),
                SshSigner.read(key, Optional.of(new Secret("secret"))).sign(MESSAGE, NAMESPACE));
        verify("key.pub", MESSAGE);
        assertThatThrownBy(() -> SshSigner.read(key, Optional.of(new Secret("wrong"))))
                .hasMessageContaining("the passphrase is not that of");
        assertThatThrownBy(() -> signer("key")).hasMessageContaining("has a passphrase, and none was given");
        assertThatThrownBy(() -> signer("key.pub")).hasMessageContaining("is no private SSH key");
    }

    private SshSigner signer(String key) throws SealFailure {
        return SshSigner.read(folder.resolve(key), Optional.empty());
    }

    private String signature() throws IOException {
        return Files.readString(folder.resolve("message.sig"));
    }

    private String verify(String signers, byte[] message) throws IOException {
        return AllowedSigners.read(folder.resolve(signers))
                .verify("message", message, signature(), NAMESPACE, Instant.now());
    }

    private boolean verifiedBySshKeygen(String principal) throws InterruptedException {
        try {
            shell("ssh-keygen -Y verify -f signers -I " + principal + " -n " + NAMESPACE + " -s message.sig <message");
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private void shell(String command) throws IOException, InterruptedException {
        LocalPrograms.run(folder, "sh", "-c", command);
    }
}
