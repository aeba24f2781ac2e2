package dev.runbook.api.model;

import java.util.BitSet;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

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
        return replace(text, SecretScanner.findSecretCharacters(text), replacement);
    }

    private static String replace(String text, BitSet secret, UnaryOperator<String> replacement) {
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

    /**
     * What the output and the reports of one command may show. The engine adds the values of variables that are named
     * like secrets, and every output format masks them before it escapes or shortens a text. Plugins must not change
     * the policy.
     */
    public static final class OutputPolicy {
        /** Matches counts and choices, such as {@code update_password: always}, whose mask would garble all output. */
        private static final Pattern COMMON_VALUE = Pattern.compile(
                ".|[-.\\d]{1,3}|(?i:always|never|on_create|auto|enabled|disabled|present|absent|ok|file)");

        private final NamedSecrets secrets = new NamedSecrets();
        private volatile boolean showsCommands = true;
        private volatile boolean showsFileContent = true;

        OutputPolicy() {}

        /** Returns the policy of the command that this thread works for. Without a command line, it hides nothing. */
        public static OutputPolicy current() {
            return SuggestedCommand.Invocation.getOutputPolicy();
        }

        public void setShown(boolean commands, boolean fileContent) {
            showsCommands = commands;
            showsFileContent = fileContent;
        }

        /** Returns whether output may contain the text of the commands and requests that an author has written. */
        public boolean showsCommands() {
            return showsCommands;
        }

        /** Returns whether output may contain diffs and the text of edits. */
        public boolean showsFileContent() {
            return showsFileContent;
        }

        /** Returns whether a name, such as {@code db_password}, can make its value a secret. */
        public static boolean canHoldSecret(String name) {
            return SettingName.mayContainNameOfSecret(name)
                    && SettingName.parse(name).canHoldSecret();
        }

        /** Returns whether a name makes its value a secret, whatever that value looks like. */
        public static boolean namesSecret(String name) {
            return SettingName.mayContainNameOfSecret(name)
                    && SettingName.parse(name).namesSecret();
        }

        /** Returns the name that decides about an entry of a mapping. All entries of {@code db_passwords} are secrets. */
        public static String nameEntry(String owner, Object key) {
            return namesSecret(owner) ? owner + " " + key : key.toString();
        }

        /** Masks a string or a number from now on if its name makes it a secret, and returns whether it is one. */
        public boolean addIfSecret(String name, Object value) {
            boolean isSecret = (value instanceof String || value instanceof Number)
                    && !COMMON_VALUE.matcher(value.toString()).matches()
                    && canHoldSecret(name)
                    && isSecret(name, value.toString());
            if (isSecret) {
                secrets.addWithEncodings(value.toString());
            }
            return isSecret;
        }

        /** Returns the secrets in a text that is about to be stored, for {@link #addStoredSecret} in a later command. */
        public List<String> listSecretsIn(String text) {
            return secrets.listValuesIn(text);
        }

        public void addStoredSecret(String value) {
            secrets.add(value);
        }

        /** Replaces the secrets with {@link #MASK}, except inside a {@link SuggestedCommand}, which must work as printed. */
        public String mask(String text) {
            var found = secrets.findSecretCharacters(text);
            return found.isEmpty() ? text : replace(text, found, _ -> MASK);
        }

        /** Returns a command for the operator to run, and never masks inside it. The command must contain no secret. */
        public String exempt(String command) {
            secrets.exempt(command);
            return command;
        }
    }
}
