package dev.runbook.system;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Handles strings that have one character for each byte, so that an edit preserves a file in any encoding. */
final class ByteStrings {
    /** A line for {@code lineinfile}, including its end. */
    static final Pattern UNIX_LINE = Pattern.compile("[^\n]*+\n|[^\n]+");

    /** A line for {@code blockinfile}, which a single carriage return ends too. */
    static final Pattern ANY_LINE = Pattern.compile("[^\r\n]*+(?:\r\n?|\n)|[^\r\n]+");

    private ByteStrings() {}

    /** Returns the bytes of a text in UTF-8. */
    static String encode(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    /** Returns a modifiable list of the lines. */
    static List<String> split(String content, Pattern line) {
        return line.matcher(content).results().map(MatchResult::group).collect(Collectors.toCollection(ArrayList::new));
    }

    static String terminate(String line) {
        return line.endsWith("\n") ? line : line + "\n";
    }

    static String appendLine(String content, String line) {
        return (content.isEmpty() ? "" : terminate(content)) + line + "\n";
    }

    static String stripLineEnd(String line) {
        int end = line.length();
        while (end > 0 && (line.charAt(end - 1) == '\n' || line.charAt(end - 1) == '\r')) {
            end--;
        }
        return line.substring(0, end);
    }
}
