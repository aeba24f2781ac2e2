package dev.runbook.api.model;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The name of a variable, flag, header or mapping key, from which {@link SecretMasker} decides whether its value is a
 * secret.
 *
 * @param words the words of the name in lower case, separated by single spaces
 */
record SettingName(String words) {
    /** Every match of the next three patterns contains one of these texts, which rule out most names much faster. */
    private static final List<String> STEMS =
            List.of("pass", "pw", "secret", "token", "cred", "salt", "psk", "bearer", "key", "auth", "cookie", "sig");

    private static final Pattern PASSWORD = Pattern.compile(
            "pass ?(?:word|wd|phrase|code)|\\b(?:require|master|root|db|bind|store|key)?(?:pass|pwd?)\\b");

    private static final Pattern SECRET =
            Pattern.compile("secret|token(?!iz)|credential|\\b(?:creds|salt|psk|bearer)\\b"
                    + "|(?:api|access|private|encryption|signing|master|license|shared|account|client|app|auth) ?key"
                    + "|\\b(?:authorization|cookie|masterauth|auth header|basic auth|key data)\\b");

    /** Matches the names of settings that only sometimes hold a secret, so that the value must look random as well. */
    private static final Pattern AMBIGUOUS =
            Pattern.compile("(?<!public |pub |primary |foreign )\\b(?:keys?|auth|signature|sig)(?: \\d+)?$");

    /** Matches the names of settings that describe a secret or refer to it, such as {@code token-file}. */
    private static final Pattern METADATA = Pattern.compile("(?:file|path|dir|directory|folder|name|namespace)s?$"
            + "|\\b(?:ref|url|uri|endpoint|host|port|ttl|timeout|seconds|days|age|expiry|expiration|interval|mode|type"
            + "|length|size|count|version|policy|provider|config|command|issuer|audiences?|enabled|authentication"
            + "|encryption|method|algorithm|user|(?<!secret )id|(?:cluster|public) token|(?:proxy|fastcgi|uwsgi)"
            + " pass)$");

    /** Matches switches, references to other variables, placeholders and values that are already masked. */
    private static final Pattern NO_SECRET = Pattern.compile("(?i:true|false|yes|no|on|off|null|none)|~|\\[]|\\{}|"
            + "\\$[A-Z_]+|\\$\\{\\w+}|\\$\\(.*\\)|\\$?\\{\\{.*}}|<[a-z][\\w -]*>|\\(hidden\\)|"
            + SecretMasker.PLAIN_MASK);

    private static final Pattern PATH = Pattern.compile("/[a-z]{2,12}(?:/[\\w./@-]*)?");
    private static final Pattern NAMESPACED_NAME = Pattern.compile("[a-z][a-z0-9-]*/[a-z][a-z0-9.-]*");
    private static final Pattern TOKEN_TYPE = Pattern.compile("simple|jwt(?:,.*)?");
    private static final Pattern RANDOM = Pattern.compile(
            "(?=.*[A-Za-z])(?=.*\\d.*\\d|.*=$|(?:.*?[a-z][A-Z]){4})(?=.*[A-Za-z0-9]{12})[\\w+/-]{14,}+={0,2}");

    /** The length of the start of a value that is checked for randomness, which limits the time for the check. */
    private static final int SAMPLE_LENGTH = 48;

    static SettingName parse(String name) {
        var words = new StringBuilder();
        char previous = ' ';
        for (int index = 0; index < name.length(); index++) {
            char next = name.charAt(index);
            if (next > 'z' || !Character.isLetterOrDigit(next)) {
                previous = ' ';
                continue;
            }
            // A word starts after punctuation, and where a capital or a digit follows a lowercase letter.
            if (!words.isEmpty() && (previous == ' ' || (previous >= 'a' && next < 'a'))) {
                words.append(' ');
            }
            words.append(Character.toLowerCase(next));
            previous = next;
        }
        return new SettingName(words.toString());
    }

    /** Returns false if no name in a text can hold a secret. */
    static boolean mayContainNameOfSecret(String text) {
        var lowerCase = text.toLowerCase(Locale.ROOT);
        for (var stem : STEMS) {
            if (lowerCase.contains(stem)) {
                return true;
            }
        }
        return false;
    }

    boolean isPassword() {
        return PASSWORD.matcher(words).find();
    }

    boolean isSingleWord() {
        return words.indexOf(' ') < 0;
    }

    boolean mentionsSecret() {
        return isPassword() || SECRET.matcher(words).find();
    }

    /** Returns whether the setting holds a secret, whatever its value looks like. */
    boolean namesSecret() {
        return mentionsSecret() && !METADATA.matcher(words).find();
    }

    boolean canHoldSecret() {
        return mayContainNameOfSecret(words)
                && (namesSecret() || AMBIGUOUS.matcher(words).find());
    }

    boolean isSecretValue(String value) {
        if (value.isBlank() || NO_SECRET.matcher(value).matches() || isReference(value)) {
            return false;
        }
        return namesSecret() || (AMBIGUOUS.matcher(words).find() && looksRandom(value));
    }

    /** Returns whether a value tells where the secret is or what kind it is. A password can be any text. */
    private boolean isReference(String value) {
        return (PATH.matcher(value).matches() && (!isPassword() || words.endsWith("pwd")))
                || (words.equals("secret") && NAMESPACED_NAME.matcher(value).matches())
                || (words.endsWith("auth token") && TOKEN_TYPE.matcher(value).matches());
    }

    static boolean looksRandom(String value) {
        return RANDOM.matcher(value)
                .region(0, Math.min(value.length(), SAMPLE_LENGTH))
                .matches();
    }
}
