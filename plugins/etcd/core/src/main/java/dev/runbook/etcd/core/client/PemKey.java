package dev.runbook.etcd.core.client;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemHeader;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * Reads a private key in any common encoding. kubeadm writes PKCS#1 (RSA) or SEC 1 (EC), and OpenSSL writes PKCS#8 or
 * SEC 1. Java reads only PKCS#8, so the other encodings are converted to PKCS#8.
 */
public final class PemKey {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    private PemKey() {}

    /** Makes the JVM verify the signature of Bouncy Castle's jar, which precedes the first use of that library. */
    static void loadLibrary() {
        var _ = new PemObject("", new byte[0]);
    }

    public static PrivateKey read(byte[] pem) throws EtcdClientException {
        try {
            for (PemObject block : readBlocks(pem)) {
                if (isEncrypted(block)) {
                    throw newInvalidKeyException("the client key is password-protected; use an unencrypted key");
                }
                Optional<byte[]> pkcs8 = toPkcs8(block);
                if (pkcs8.isPresent()) {
                    return decodeKey(pkcs8.get());
                }
            }
        } catch (IOException | RuntimeException malformed) {
            // Bouncy Castle reports malformed DER with several kinds of unchecked exceptions.
            throw newInvalidKeyException("the client key is not valid PEM");
        }
        throw newInvalidKeyException("the client key file contains no PEM-encoded private key");
    }

    /** Returns all blocks of a PEM file, ignoring the text around them. */
    private static List<PemObject> readBlocks(byte[] pem) throws IOException {
        List<PemObject> blocks = new ArrayList<>();
        // PemReader recognizes a block only at the start of a line, so remove indentation.
        String text = new String(pem, StandardCharsets.UTF_8).replaceAll("(?m)^[ \\t]+", "");
        try (var reader = new PemReader(new StringReader(text))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                blocks.add(block);
            }
        } catch (DecoderException e) {
            throw new IOException("invalid base64", e);
        }
        return blocks;
    }

    /** Returns whether a PEM block is encrypted, either as PKCS#8 or with the legacy headers of RFC 1421. */
    private static boolean isEncrypted(PemObject block) {
        List<?> headers = block.getHeaders();
        return block.getType().equals("ENCRYPTED PRIVATE KEY")
                || headers.stream()
                        .anyMatch(header -> ((PemHeader) header).getValue().contains("ENCRYPTED"));
    }

    /** Converts a PEM private key to PKCS#8. Returns empty for other PEM blocks, such as EC parameters. */
    private static Optional<byte[]> toPkcs8(PemObject block) throws IOException {
        return switch (block.getType()) {
            case "PRIVATE KEY" -> Optional.of(block.getContent());
            case "RSA PRIVATE KEY" ->
                Optional.of(wrapInPkcs8(block, PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE));
            case "EC PRIVATE KEY" -> {
                var curve = ECPrivateKey.getInstance(block.getContent()).getParametersObject();
                if (curve == null) {
                    throw new IOException("the SEC 1 key does not specify a curve");
                }
                yield Optional.of(wrapInPkcs8(block, X9ObjectIdentifiers.id_ecPublicKey, curve));
            }
            default -> Optional.empty();
        };
    }

    private static byte[] wrapInPkcs8(PemObject key, ASN1ObjectIdentifier algorithm, ASN1Encodable parameters)
            throws IOException {
        return new PrivateKeyInfo(new AlgorithmIdentifier(algorithm, parameters), key.getContent()).getEncoded();
    }

    private static PrivateKey decodeKey(byte[] pkcs8) throws EtcdClientException {
        String reason = "";
        for (String algorithm : ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            } catch (GeneralSecurityException otherAlgorithm) {
                reason = String.valueOf(otherAlgorithm.getMessage());
            }
        }
        throw newInvalidKeyException("the client key is not an RSA, EC or Ed25519 key: " + reason);
    }

    private static EtcdClientException newInvalidKeyException(String detail) {
        return new EtcdClientException(new EtcdClientException.InvalidTlsConfigReason(detail));
    }
}
