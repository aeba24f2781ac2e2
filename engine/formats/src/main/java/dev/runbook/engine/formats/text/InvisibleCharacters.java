package dev.runbook.engine.formats.text;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** The characters that look like a space or like nothing, and that come with text from a web page or a word processor. */
public final class InvisibleCharacters {
    /** A regular expression for one such character. */
    public static final String ANY = "[\\p{Zs}\\p{Cf}\\x00&&[^ ]]";

    public static final Pattern PATTERN = Pattern.compile(ANY);
    public static final String HINT = "delete the character, or type a space in its place";

    private InvisibleCharacters() {}

    /** Names the first such character of a text. */
    public static Optional<String> describeFirst(String text) {
        return PATTERN.matcher(text).results().findFirst().map(match -> {
            int code = match.group().codePointAt(0);
            var name = switch (code) {
                case 0 -> "a null, as in UTF-16 without a byte order mark";
                case 0xFEFF -> "byte order mark";
                default -> Character.getName(code).toLowerCase(Locale.ROOT);
            };
            return "the invisible character U+%04X (%s)".formatted(code, name);
        });
    }
}
