package dev.runbook.api.model;

import java.util.function.UnaryOperator;

/**
 * Masks values that look like secrets in configuration files and log lines. Everything that prints or records text from
 * a host uses this class. The values of a run's secret inputs are known exactly, and the engine masks them.
 *
 * <p>A secret is recognized by its name, such as {@code API_TOKEN}, or by its format, such as a private key. Pass a
 * complete text where possible, because the name of a secret can be on an earlier line than its value. Masking keeps
 * all line breaks and the indentation, and is idempotent. It is a heuristic, and misses a secret with a neutral name.
 */
public final class SecretMasker {
    /** The text that replaces a secret in output. */
    public static final String MASK = "********";

    /** The replacement for a secret in a file that must remain valid YAML, or a valid systemd unit or shell script. */
    public static final String PLAIN_MASK = "masked";

    private SecretMasker() {}

    /** Replaces each secret with {@link #MASK}. */
    public static String maskSecrets(String text) {
        return replaceSecrets(text, _ -> MASK);
    }

    /** Replaces each secret with the result of a function, which is called for each line of a multi-line secret. */
    public static String replaceSecrets(String text, UnaryOperator<String> replacement) {
        if (text.isEmpty()) {
            return text;
        }
        var secret = SecretScanner.findSecretCharacters(text);
        var masked = new StringBuilder();
        int copied = 0;
        for (int next = secret.nextSetBit(0); next >= 0; next = secret.nextSetBit(copied)) {
            masked.append(text, copied, next);
            copied = secret.nextClearBit(next);
            masked.append(replacement.apply(text.substring(next, copied)));
        }
        return masked.append(text, copied, text.length()).toString();
    }

    /** Returns whether the value of a variable, flag, header or mapping key looks like a secret. */
    public static boolean isSecret(String name, String value) {
        return SettingName.parse(name).isSecretValue(value);
    }

    /** Returns whether a name or a comment contains a word such as "password" or "token". */
    public static boolean mentionsSecret(String text) {
        return SettingName.parse(text).mentionsSecret();
    }
}
