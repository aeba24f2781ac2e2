package dev.runbook.engine.language.inventory.vault;

import dev.runbook.api.model.EvaluationGuard;
import dev.runbook.api.model.SensitiveString;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Decrypts text in the {@code ansible-vault} formats 1.1 and 1.2. PBKDF2 derives two keys from the password, one for
 * AES-256 in counter mode and one for the HMAC of the ciphertext.
 */
public final class AnsibleVaultDecryptor {
    private static final String HEADER = "$ANSIBLE_VAULT;";
    private static final String CIPHER = "AES256";
    private static final int ROUNDS = 10_000;
    private static final int KEY_BYTES = 32;
    private static final int COUNTER_BYTES = 16;

    private AnsibleVaultDecryptor() {}

    public static boolean isEncrypted(String text) {
        return text.startsWith(HEADER);
    }

    /** Decrypts the text with the first matching password. Returns empty if no password matches. */
    public static Optional<String> decrypt(String text, List<SensitiveString> passwords) {
        var lines = text.strip().split("\\s+", -1);
        var header = lines[0].split(";", -1);
        if (header.length < 3 || !header[2].equals(CIPHER)) {
            return Optional.empty();
        }
        try {
            var hex = HexFormat.of();
            var payload = hex.parseHex(String.join("", Arrays.asList(lines).subList(1, lines.length)));
            var parts = new String(payload, StandardCharsets.US_ASCII).split("\n", -1);
            if (parts.length != 3) {
                return Optional.empty();
            }
            for (var password : passwords) {
                var plain = decrypt(password, hex.parseHex(parts[0]), hex.parseHex(parts[1]), hex.parseHex(parts[2]));
                if (plain.isPresent()) {
                    return plain;
                }
            }
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES or HMAC is not available in this Java runtime", e);
        }
    }

    private static Optional<String> decrypt(SensitiveString password, byte[] salt, byte[] expected, byte[] encrypted)
            throws GeneralSecurityException {
        var keys = EvaluationGuard.runWithoutCpuLimit(() -> deriveKeys(password, salt));
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(keys, KEY_BYTES, KEY_BYTES, "HmacSHA256"));
        if (!MessageDigest.isEqual(mac.doFinal(encrypted), expected)) {
            return Optional.empty();
        }
        var cipher = Cipher.getInstance("AES/CTR/NoPadding");
        cipher.init(
                Cipher.DECRYPT_MODE,
                new SecretKeySpec(keys, 0, KEY_BYTES, "AES"),
                new IvParameterSpec(keys, 2 * KEY_BYTES, COUNTER_BYTES));
        var padded = cipher.doFinal(encrypted);
        // Remove the PKCS #7 padding, whose length is stored in the last byte.
        return Optional.of(new String(padded, 0, padded.length - padded[padded.length - 1], StandardCharsets.UTF_8));
    }

    private static byte[] deriveKeys(SensitiveString password, byte[] salt) {
        var spec = new PBEKeySpec(password.reveal().toCharArray(), salt, ROUNDS, 8 * (2 * KEY_BYTES + COUNTER_BYTES));
        try {
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("PBKDF2 is not available in this Java runtime", e);
        }
    }
}
