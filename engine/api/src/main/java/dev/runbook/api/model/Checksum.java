package dev.runbook.api.model;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The expected checksum of a file.
 *
 * @param algorithm one of the algorithms of the coreutils, such as {@code sha256}
 * @param digest the value in lowercase hexadecimal
 */
public record Checksum(String algorithm, String digest) {
    private static final Map<String, Integer> DIGITS =
            Map.of("md5", 32, "sha1", 40, "sha224", 56, "sha256", 64, "sha384", 96, "sha512", 128);

    /** Accepts any content. */
    public static final Checksum NONE = new Checksum("sha256", "");

    public Checksum {
        digest = digest.toLowerCase(Locale.ROOT);
    }

    /** Throws an IllegalArgumentException if the algorithm is unknown, or the digest does not fit the algorithm. */
    public void validate() {
        int digits = countDigits(algorithm);
        if (!digest.matches("[0-9a-f]{" + digits + "}")) {
            throw new IllegalArgumentException(
                    "a checksum of type " + algorithm + " must have " + digits + " hexadecimal digits");
        }
    }

    /** Returns the length of a digest, or throws an IllegalArgumentException if the algorithm is unknown. */
    public static int countDigits(String algorithm) {
        return Optional.ofNullable(DIGITS.get(algorithm))
                .orElseThrow(() -> new IllegalArgumentException("a checksum must start with one of "
                        + String.join(", ", new TreeSet<>(DIGITS.keySet())) + " and a colon"));
    }

    public Optional<String> findSha256() {
        return algorithm.equals("sha256") && !digest.isEmpty() ? Optional.of(digest) : Optional.empty();
    }

    @Override
    public String toString() {
        return digest.isEmpty() ? "no checksum" : algorithm + ":" + digest;
    }
}
