package dev.runbook.engine.runtime.text;

import dev.runbook.engine.formats.text.OutputStyle;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Escapes the characters with which untrusted text could erase, overwrite, reorder or forge lines of output. The
 * escapes are valid in JSON strings and in double-quoted YAML strings, so escaping a line of JSON does not change its
 * meaning.
 */
public final class ControlCharacterEscaper {
    /** Matches control characters (except tab), line and paragraph separators, and bidirectional controls. */
    private static final String UNSAFE =
            "[\\x00-\\x08\\x0a-\\x1f\\x7f-\\x9f\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069]";

    private static final Pattern IN_PLAIN_TEXT = Pattern.compile(UNSAFE);

    /** Matches unsafe characters, except for the harmless ANSI colour codes that {@link OutputStyle} uses. */
    private static final Pattern IN_COLOURED_TEXT = Pattern.compile("(?!\\e\\[([012]|(1;)?3[1236])m)" + UNSAFE);

    private static final Pattern CI_COMMAND =
            Pattern.compile("(#\\p{Cf}*#(?:vso)?\\p{Cf}*(?=\\[)|(?m:^)[\\h\\p{Cf}]*(?=::[A-Za-z].*::)).");

    private ControlCharacterEscaper() {}

    /** Escapes all control characters in the text, including line feeds, but keeps the style's colour codes. */
    public static String escapeLine(String text, OutputStyle style) {
        return (style == OutputStyle.COLOUR ? IN_COLOURED_TEXT : IN_PLAIN_TEXT)
                .matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(escape(found.group().charAt(0))));
    }

    /** Escapes each line of the text, and keeps the line feeds between the lines. */
    public static String escapeLines(String text, OutputStyle style) {
        return Stream.of(text.split("\n", -1))
                .map(line -> escapeLine(line, style))
                .collect(Collectors.joining("\n"));
    }

    /**
     * Escapes what a CI server would execute as a command in its log. GitHub's runner accepts {@code ##[NAME]} anywhere
     * in a line and {@code ::NAME::} after leading white space, and Azure's agent accepts {@code ##vso[NAME]}.
     */
    public static String escapeCiCommands(String text) {
        return text.contains("#") || text.contains("::")
                ? CI_COMMAND
                        .matcher(text)
                        .replaceAll(found -> Matcher.quoteReplacement(found.group(1)
                                + escape(found.group().charAt(found.group().length() - 1))))
                : text;
    }

    private static String escape(char character) {
        return character == '\n' ? "\\n" : "\\u%04x".formatted((int) character);
    }
}
