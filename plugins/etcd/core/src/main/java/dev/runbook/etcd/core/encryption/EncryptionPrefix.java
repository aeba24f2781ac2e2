package dev.runbook.etcd.core.encryption;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The prefix of an encrypted value: {@code k8s:enc:PROVIDER:VERSION:KEY:}.
 *
 * @param provider the provider name, such as aescbc, secretbox or kms
 * @param keyName the key name in the API server's EncryptionConfiguration
 * @param length the length of the prefix in bytes
 */
public record EncryptionPrefix(String provider, String version, String keyName, int length) {
    /** The maximum number of bytes to search for the {@code k8s:enc:} prefix. Real prefixes are much shorter. */
    static final int MAX_LENGTH = 400;

    private static final Pattern SYNTAX = Pattern.compile("k8s:enc:([^:]*):([^:]*):([^:]*):");

    public boolean isKms() {
        return provider.equals("kms");
    }

    /** Parses the {@code k8s:enc:} prefix of an etcd value. Returns empty if the value is not encrypted. */
    public static Optional<EncryptionPrefix> parseFromValue(byte[] value) {
        var prefix =
                SYNTAX.matcher(new String(value, 0, Math.min(value.length, MAX_LENGTH), StandardCharsets.ISO_8859_1));
        return prefix.lookingAt()
                ? Optional.of(new EncryptionPrefix(prefix.group(1), prefix.group(2), prefix.group(3), prefix.end()))
                : Optional.empty();
    }
}
