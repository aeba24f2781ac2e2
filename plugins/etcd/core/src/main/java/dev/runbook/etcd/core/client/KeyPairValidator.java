package dev.runbook.etcd.core.client;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import dev.runbook.api.model.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.util.Optional;

/** Checks that a private key matches a certificate, as Go's tls.X509KeyPair requires. */
public final class KeyPairValidator {
    private static final byte[] SAMPLE = "to be signed".getBytes(StandardCharsets.US_ASCII);

    /**
     * The hashes of the pairs that are known to match. A signature and its verification take milliseconds, and every check
     * of a host compares the same few pairs again.
     */
    private static final Cache<String, Boolean> MATCHING =
            CacheBuilder.newBuilder().maximumSize(1000).build();

    private KeyPairValidator() {}

    /**
     * Compares a PEM certificate with a PEM key. If there are several certificates, the first one is used.
     *
     * @return a clause that explains why the key cannot be used with the certificate, or empty if they match
     */
    public static Optional<String> findMismatch(String certificate, String key) {
        var pair = Sha256.hashText(certificate) + Sha256.hashText(key);
        if (MATCHING.getIfPresent(pair) != null) {
            return Optional.empty();
        }
        var mismatch = compare(certificate, key);
        if (mismatch.isEmpty()) {
            MATCHING.put(pair, true);
        }
        return mismatch;
    }

    private static Optional<String> compare(String certificate, String key) {
        // Go parses only the first certificate.
        var block = PemCertificates.BLOCK.matcher(certificate);
        if (!block.find()) {
            return Optional.of("the corresponding certificate file contains no PEM-encoded certificate");
        }
        var first = PemCertificates.tryDecode(block.group(1));
        if (first.isEmpty()) {
            return Optional.of("the corresponding certificate file cannot be parsed");
        }
        try {
            var privateKey = PemKey.read(key.getBytes(StandardCharsets.US_ASCII));
            return isMatchingKeyPair(privateKey, first.get().getPublicKey())
                    ? Optional.empty()
                    : Optional.of("the key does not match the certificate");
        } catch (EtcdClientException e) {
            return Optional.of(String.valueOf(e.getMessage()).replace("the client key", "the key"));
        }
    }

    /** Compares RSA keys by modulus, as Go does, and other keys by verifying a signature. */
    private static boolean isMatchingKeyPair(PrivateKey privateKey, PublicKey publicKey) {
        if (privateKey instanceof RSAKey rsaPrivate && publicKey instanceof RSAKey rsaPublic) {
            return rsaPrivate.getModulus().equals(rsaPublic.getModulus());
        }
        var algorithm = switch (privateKey.getAlgorithm()) {
            case "EC" -> "SHA256withECDSA";
            case String other -> other;
        };
        try {
            var signing = Signature.getInstance(algorithm);
            signing.initSign(privateKey);
            signing.update(SAMPLE);
            var signature = signing.sign();
            var verifying = Signature.getInstance(algorithm);
            verifying.initVerify(publicKey);
            verifying.update(SAMPLE);
            return verifying.verify(signature);
        } catch (GeneralSecurityException otherAlgorithm) {
            return false;
        }
    }
}
