package dev.runbook.api.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The values that are secrets because of their names, and the search for them in output. */
final class NamedSecrets {
    /** A shorter value is masked only as a complete word, because it is a part of many other words. */
    private static final int MIN_LENGTH_INSIDE_WORD = 4;

    /** The search ignores these characters, so that it also finds a value that was quoted for a shell, JSON or YAML. */
    private static final String QUOTING = "'\"\\";

    /** The values by their form without quoting. */
    private final Map<String, String> values = new ConcurrentHashMap<>();

    private final Set<String> exemptTexts = ConcurrentHashMap.newKeySet();

    /** Adds a value with its usual encodings. Each line counts separately, because output often indents lines. */
    void addWithEncodings(String value) {
        var lines = value.strip().lines().map(String::strip).toList();
        lines.stream()
                .filter(line -> lines.size() == 1 || line.length() >= MIN_LENGTH_INSIDE_WORD)
                .forEach(this::add);
        if (value.length() >= MIN_LENGTH_INSIDE_WORD) {
            add(Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)));
            addBase64Parts(value.getBytes(StandardCharsets.UTF_8));
            var encoded = URLEncoder.encode(value, StandardCharsets.UTF_8);
            add(encoded);
            // Jinja's urlencode differs from the encoding of a form.
            add(encoded.replace("+", "%20")
                    .replace("*", "%2A")
                    .replace("%2F", "/")
                    .replace("%7E", "~"));
        }
    }

    /** Adds the Base64 forms that a value has inside a longer text, such as {@code user:password}. */
    private void addBase64Parts(byte[] bytes) {
        for (int from = 0; from < 3; from++) {
            int length = (bytes.length - from) / 3 * 3;
            if (length > MIN_LENGTH_INSIDE_WORD) {
                add(Base64.getEncoder().encodeToString(Arrays.copyOfRange(bytes, from, from + length)));
            }
        }
    }

    void add(String value) {
        var bare = removeQuoting(value, new int[value.length()]);
        if (!bare.isBlank()) {
            values.putIfAbsent(bare, value);
        }
    }

    /** Keeps a text readable even if a secret is a part of it by coincidence. */
    void exempt(String text) {
        exemptTexts.add(text);
    }

    List<String> listValuesIn(String text) {
        if (values.isEmpty()) {
            return List.of();
        }
        var bare = removeQuoting(text, new int[text.length()]);
        return values.entrySet().stream()
                .filter(value -> bare.contains(value.getKey()))
                .map(Map.Entry::getValue)
                .sorted()
                .toList();
    }

    BitSet findSecretCharacters(String text) {
        var found = new BitSet();
        if (values.isEmpty()) {
            return found;
        }
        var positions = new int[text.length()];
        var bare = removeQuoting(text, positions);
        for (var value : values.keySet()) {
            for (int at = bare.indexOf(value); at >= 0; at = bare.indexOf(value, at + 1)) {
                int start = positions[at];
                int end = positions[at + value.length() - 1] + 1;
                if (value.length() >= MIN_LENGTH_INSIDE_WORD || !(isInWord(text, start - 1) || isInWord(text, end))) {
                    found.set(start, end);
                }
            }
        }
        for (var exempt : found.isEmpty() ? Set.<String>of() : exemptTexts) {
            for (int at = text.indexOf(exempt); at >= 0; at = text.indexOf(exempt, at + 1)) {
                // A secret that continues outside the exempt text stays masked.
                int end = at + exempt.length();
                if ((at == 0 || !found.get(at - 1)) && !found.get(end)) {
                    found.clear(at, end);
                }
            }
        }
        return found;
    }

    private static boolean isInWord(String text, int index) {
        return index >= 0 && index < text.length() && Character.isLetterOrDigit(text.charAt(index));
    }

    /** Also joins repeated spaces, as a command line does. Stores the original position of each remaining character. */
    private static String removeQuoting(String text, int[] positions) {
        var bare = new StringBuilder(text.length());
        char previous = '\0';
        for (int index = 0; index < text.length(); index++) {
            char next = text.charAt(index);
            if (QUOTING.indexOf(next) < 0 && (next != ' ' || previous != ' ')) {
                positions[bare.length()] = index;
                bare.append(next);
                previous = next;
            }
        }
        return bare.toString();
    }
}
