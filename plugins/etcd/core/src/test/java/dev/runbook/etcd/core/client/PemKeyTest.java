package dev.runbook.etcd.core.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.runbook.LocalBinaries;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.interfaces.ECPrivateKey;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PemKeyTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void requireOpenssl() {
        LocalBinaries.require("openssl");
    }

    /** The kubelet keeps its certificate and its key in one file, which Go accepts for both. */
    @Test
    void matchesCertificateAndKeyThatShareOneFile() throws Exception {
        TestPki pki = new TestPki(directory);
        pki.openssl("req -x509 -newkey ed25519 -nodes -subj /CN=node -keyout node.key -out node.crt");
        for (var both :
                List.of(text(pki, "node.crt") + text(pki, "node.key"), text(pki, "node.key") + text(pki, "node.crt"))) {
            assertThat(PemCertificates.parse(both).certificates()).hasSize(1);
            assertThat(KeyPairValidator.findMismatch(both, both)).isEmpty();
        }
    }

    @Test
    void rejectsCrossedPairsAfterBothPairsHaveMatched() throws Exception {
        TestPki pki = new TestPki(directory);
        for (var name : List.of("a", "b")) {
            pki.openssl(
                    "req -x509 -newkey ed25519 -nodes -subj /CN=node -keyout %1$s.key -out %1$s.crt".formatted(name));
            assertThat(KeyPairValidator.findMismatch(text(pki, name + ".crt"), text(pki, name + ".key")))
                    .isEmpty();
        }

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(KeyPairValidator.findMismatch(text(pki, "a.crt"), text(pki, "b.key")))
                    .contains("the key does not match the certificate");
        }
    }

    @Test
    void readsSameKeyFromEveryEncoding() throws Exception {
        TestPki pki = new TestPki(directory);
        pki.openssl("genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out rsa8.pem");
        pki.openssl("rsa -in rsa8.pem -traditional -out rsa1.pem");
        pki.openssl("ecparam -name prime256v1 -genkey -out ec1.pem");
        pki.openssl("pkcs8 -topk8 -nocrypt -in ec1.pem -out ec8.pem");
        pki.openssl("ecparam -name secp384r1 -genkey -noout -out ec384.pem");
        pki.openssl("genpkey -algorithm ed25519 -out ed.pem");

        assertThat(text(pki, "rsa1.pem")).contains("BEGIN RSA PRIVATE KEY");
        assertThat(text(pki, "ec1.pem")).contains("BEGIN EC PARAMETERS").contains("BEGIN EC PRIVATE KEY");
        assertThat(PemKey.read(pki.pem("rsa1.pem"))).isEqualTo(PemKey.read(pki.pem("rsa8.pem")));
        assertThat(privateScalar(pki, "ec1.pem")).isEqualTo(privateScalar(pki, "ec8.pem"));
        assertThat(PemKey.read(pki.pem("ec384.pem")).getAlgorithm()).isEqualTo("EC");
        assertThat(PemKey.read(pki.pem("ed.pem")).getAlgorithm()).isEqualTo("EdDSA");
    }

    @Test
    void rejectsUnusableKeyWithReason() throws Exception {
        TestPki pki = new TestPki(directory);
        pki.openssl("genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out rsa8.pem");
        pki.openssl("rsa -in rsa8.pem -traditional -aes128 -passout pass:secret -out old.pem");
        pki.openssl("pkcs8 -topk8 -in rsa8.pem -passout pass:secret -out new.pem");

        assertRejected(pki.pem("old.pem"), "is password-protected");
        assertRejected(pki.pem("new.pem"), "is password-protected");
        assertRejected("nothing".getBytes(StandardCharsets.US_ASCII), "no PEM-encoded private key");
        assertRejected(block("EC PRIVATE KEY", "MAA="), "is not valid PEM");
        assertRejected(block("EC PRIVATE KEY", "MIL/"), "is not valid PEM");
        assertRejected(block("PRIVATE KEY", "MAA="), "not an RSA, EC or Ed25519 key");
        assertRejected(block("PRIVATE KEY", "=!"), "is not valid PEM");
    }

    private static byte[] block(String label, String content) {
        return ("-----BEGIN " + label + "-----\n" + content + "\n-----END " + label + "-----\n")
                .getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Returns the private scalar of an EC key. Keys with the same scalar are not equal if only one of them includes its
     * public key.
     */
    private static BigInteger privateScalar(TestPki pki, String file) throws Exception {
        return ((ECPrivateKey) PemKey.read(pki.pem(file))).getS();
    }

    private static String text(TestPki pki, String file) throws Exception {
        return new String(pki.pem(file), StandardCharsets.US_ASCII);
    }

    private static void assertRejected(byte[] pem, String expectedMessage) {
        assertThatExceptionOfType(EtcdClientException.class)
                .isThrownBy(() -> PemKey.read(pem))
                .withMessageContaining(expectedMessage);
    }

    @Test
    void readsIndentedKeyWithWindowsLineEndings() throws Exception {
        TestPki pki = new TestPki(directory);
        pki.openssl("ecparam -name prime256v1 -genkey -out ec.pem");
        String edited = text(pki, "ec.pem").indent(2).replace("\n", "\r\n");

        assertThat(PemKey.read(edited.getBytes(StandardCharsets.US_ASCII))).isEqualTo(PemKey.read(pki.pem("ec.pem")));
    }
}
