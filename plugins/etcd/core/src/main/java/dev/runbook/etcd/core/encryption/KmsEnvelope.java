package dev.runbook.etcd.core.encryption;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * A value that a {@code kms} provider has encrypted. The value contains its own data key, which only the KMS plugin can
 * decrypt. The formats are those of apiserver/pkg/storage/value/encrypt/envelope.
 *
 * @param isSeed whether the data key is a seed, from which the key of each value is derived
 */
public record KmsEnvelope(EncryptedKey key, ByteString data, boolean isSeed) {
    private static final int INFO_BYTES = 32;

    /**
     * An encrypted data key. Under KMS v2, many values share one data key.
     *
     * @param keyId the ID of the plugin's key, or an empty string under KMS v1
     * @param annotations the encoded entries of the map that the plugin has attached to the key
     */
    public record EncryptedKey(
            EncryptionPrefix prefix, String keyId, ByteString ciphertext, List<ByteString> annotations) {}

    /** Parses an etcd value. Returns empty if the value is corrupt, or was not written by a {@code kms} provider. */
    public static Optional<KmsEnvelope> parse(byte[] value) {
        return EncryptionPrefix.parseFromValue(value)
                .filter(EncryptionPrefix::isKms)
                .flatMap(prefix -> {
                    var body = ByteString.copyFrom(value, prefix.length(), value.length - prefix.length());
                    return prefix.version().equals("v1") ? parseVersion1(prefix, body) : parseVersion2(prefix, body);
                });
    }

    /** The body consists of the length of the key in two bytes, the key and the data. */
    private static Optional<KmsEnvelope> parseVersion1(EncryptionPrefix prefix, ByteString body) {
        if (body.size() < 2) {
            return Optional.empty();
        }
        int end = 2 + body.asReadOnlyByteBuffer().getChar();
        if (end > body.size()) {
            return Optional.empty();
        }
        var key = new EncryptedKey(prefix, "", copy(body.substring(2, end)), List.of());
        return Optional.of(new KmsEnvelope(key, body.substring(end), false));
    }

    /** The body is the message EncryptedObject (kmsv2/v2/api.proto). */
    private static Optional<KmsEnvelope> parseVersion2(EncryptionPrefix prefix, ByteString body) {
        UnknownFieldSet fields;
        try {
            fields = UnknownFieldSet.parseFrom(body);
        } catch (InvalidProtocolBufferException corrupt) {
            return Optional.empty();
        }
        var key = new EncryptedKey(
                prefix,
                KmsClient.readField(fields, 2).toStringUtf8(),
                KmsClient.readField(fields, 3),
                fields.getField(4).getLengthDelimitedList());
        boolean isSeed = fields.getField(5).getVarintList().contains(1L);
        return key.ciphertext().isEmpty()
                ? Optional.empty()
                : Optional.of(new KmsEnvelope(key, KmsClient.readField(fields, 1), isSeed));
    }

    /** A substring would keep the whole value in memory for as long as its key is cached. */
    private static ByteString copy(ByteString part) {
        return ByteString.copyFrom(part.toByteArray());
    }

    /** Returns the plaintext of the value under the etcd key {@code path}, or empty if the data key does not fit. */
    public Optional<byte[]> decrypt(byte[] dataKey, byte[] path) {
        byte[] bytes = data.toByteArray();
        if (!isSeed) {
            // KMS v1 used AES-CBC before Kubernetes 1.25.
            return EncryptionConfiguration.tryDecrypt("aesgcm", dataKey, bytes, path)
                    .or(() -> key.prefix().version().equals("v1")
                            ? EncryptionConfiguration.tryDecrypt("aescbc", dataKey, bytes, path)
                            : Optional.empty());
        }
        if (bytes.length < INFO_BYTES || dataKey.length == 0) {
            return Optional.empty();
        }
        return EncryptionConfiguration.tryDecrypt(
                "aesgcm", deriveKey(dataKey, bytes), Arrays.copyOfRange(bytes, INFO_BYTES, bytes.length), path);
    }

    /** Computes the first block of HKDF-Expand (RFC 5869). The data starts with the parameter "info". */
    private static byte[] deriveKey(byte[] seed, byte[] data) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(seed, "HmacSHA256"));
            mac.update(data, 0, INFO_BYTES);
            return mac.doFinal(new byte[] {1});
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is not available", e);
        }
    }
}
