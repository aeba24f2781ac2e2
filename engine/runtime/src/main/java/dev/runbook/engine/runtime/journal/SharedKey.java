package dev.runbook.engine.runtime.journal;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A key for one message, which any two of its shares recover. One share reveals nothing. This is Shamir's secret sharing
 * with a threshold of two: the shares are points on a random line, and the key is the value of that line at zero.
 */
final class SharedKey {
    private static final BigInteger PRIME = BigInteger.TWO.pow(255).subtract(BigInteger.valueOf(19));
    private static final SecureRandom RANDOM = new SecureRandom();

    private final BigInteger key;
    private final BigInteger slope;

    private SharedKey(BigInteger key, BigInteger slope) {
        this.key = key;
        this.slope = slope;
    }

    /** Creates a key for the given number of holders. The share of a single holder is the key itself. */
    static SharedKey generate(int holders) {
        return new SharedKey(generateNumber(), holders > 1 ? generateNumber() : BigInteger.ZERO);
    }

    static BigInteger generateNumber() {
        return new BigInteger(384, RANDOM).mod(PRIME);
    }

    /** Recovers a key from the shares of two holders, or from the share of its only holder, which is passed twice. */
    static SharedKey recover(int first, BigInteger firstShare, int second, BigInteger secondShare) {
        var slope = first == second
                ? BigInteger.ZERO
                : secondShare
                        .subtract(firstShare)
                        .multiply(BigInteger.valueOf((long) second - first).modInverse(PRIME));
        return new SharedKey(
                firstShare.subtract(slope.multiply(BigInteger.valueOf(first))).mod(PRIME), slope);
    }

    /** Returns the share of a holder. Holders are numbered from 1. */
    BigInteger computeShare(int holder) {
        return key.add(slope.multiply(BigInteger.valueOf(holder))).mod(PRIME);
    }

    String encrypt(String text) {
        try {
            return Base64.getEncoder()
                    .encodeToString(createCipher(Cipher.ENCRYPT_MODE).doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is not available in this JVM", e);
        }
    }

    String decrypt(String encrypted) throws IOException {
        try {
            return new String(
                    createCipher(Cipher.DECRYPT_MODE)
                            .doFinal(Base64.getDecoder().decode(encrypted)),
                    StandardCharsets.UTF_8);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the controller's part of the plan cannot be decrypted", e);
        }
    }

    private Cipher createCipher(int mode) throws GeneralSecurityException {
        var cipher = Cipher.getInstance("AES/GCM/NoPadding");
        // A constant nonce is safe, because a key encrypts only one message.
        cipher.init(
                mode,
                new SecretKeySpec(MessageDigest.getInstance("SHA-256").digest(key.toByteArray()), "AES"),
                new GCMParameterSpec(128, new byte[12]));
        return cipher;
    }
}
