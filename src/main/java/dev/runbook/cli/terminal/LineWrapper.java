package dev.runbook.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Breaks long lines between words. Lines of a diff and commands in backticks stay complete, so that they can be copied. */
public final class LineWrapper {
    private static final Pattern WORD = Pattern.compile(" *+(?:`[^`]*+`|[^ ])++");
    private static final Pattern COLOUR = Pattern.compile("\\e\\[[0-9;]*m");
    private static final Pattern DIFF_LINE = Pattern.compile(" +[+-] ");

    private LineWrapper() {}

    static List<String> wrap(String line, int columns) {
        if (measure(line) <= columns || DIFF_LINE.matcher(line).lookingAt()) {
            return List.of(line);
        }
        return wrap(
                line, columns, " ".repeat(line.length() - line.stripLeading().length() + 2));
    }

    /** Breaks a line that is no line of a diff, and starts each further line with the given indentation. */
    public static List<String> wrap(String line, int columns, String indent) {
        var lines = new ArrayList<String>();
        var current = "";
        for (var words = WORD.matcher(line); words.find(); ) {
            if (!current.isEmpty() && measure(current + words.group()) > columns) {
                lines.add(current);
                current = indent + words.group().stripLeading();
            } else {
                current += words.group();
            }
        }
        lines.add(current);
        return lines;
    }

    private static int measure(String text) {
        return COLOUR.matcher(text).replaceAll("").length();
    }
}
