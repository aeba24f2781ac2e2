package dev.runbook.etcd.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * Reads a private key in any common encoding. kubeadm writes PKCS#1 (RSA) or SEC 1 (EC), and OpenSSL writes PKCS#8 or
 * SEC 1. Java reads only PKCS#8, so the other encodings are converted to PKCS#8.
 */
public final class PemKey {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");

    /** The DER fields that precede an RSA key in PKCS#8: version 0 and the algorithm rsaEncryption (RFC 5208). */
    private static final byte[] RSA_FIELDS = HexFormat.of().parseHex("020100300d06092a864886f70d0101010500");

    private static final int DER_OCTET_STRING = 0x04;
    private static final int DER_SEQUENCE = 0x30;

    private PemKey() {}

    public static PrivateKey read(byte[] pem) throws EtcdClientException {
        try {
            for (var block : PemBlock.readAll(pem)) {
                if (block.isEncrypted()) {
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

    /** Converts a PEM private key to PKCS#8. Returns empty for other PEM blocks, such as EC parameters. */
    private static Optional<byte[]> toPkcs8(PemBlock block) throws IOException {
        return switch (block.type()) {
            case "PRIVATE KEY" -> Optional.of(block.decodeContent());
            case "RSA PRIVATE KEY" ->
                Optional.of(encodeDer(DER_SEQUENCE, RSA_FIELDS, encodeDer(DER_OCTET_STRING, block.decodeContent())));
            case "EC PRIVATE KEY" -> Optional.of(Sec1Key.toPkcs8(block.decodeContent()));
            default -> Optional.empty();
        };
    }

    /** Encodes a value of 256 to 65,535 bytes, which covers all RSA keys that Java accepts. */
    private static byte[] encodeDer(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        var value =
                ByteBuffer.allocate(4 + length).put((byte) tag).put((byte) 0x82).putShort((short) length);
        for (var part : parts) {
            value.put(part);
        }
        return value.array();
    }

    /** A separate class, so that only these keys load Bouncy Castle. See {@link PemBlock}. */
    private static final class Sec1Key {
        static byte[] toPkcs8(byte[] key) throws IOException {
            var curve = ECPrivateKey.getInstance(key).getParametersObject();
            if (curve == null) {
                throw new IOException("the SEC 1 key does not specify a curve");
            }
            return new PrivateKeyInfo(new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, curve), key)
                    .getEncoded();
        }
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
