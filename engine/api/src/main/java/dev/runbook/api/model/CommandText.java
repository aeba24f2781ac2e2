package dev.runbook.api.model;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Converts between the arguments of a command and its command line. */
public final class CommandText {
    private CommandText() {}

    /** Formats a command for display, with only the quotes that a shell needs to read the same arguments. */
    public static String formatCommandLine(List<String> argv) {
        return argv.stream()
                .map(word -> word.matches("[\\w/.+:,@%=-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }

    /** Splits a command line into arguments as a shell would, handling quotes and backslashes. */
    public static List<String> splitCommandLine(String line) {
        List<String> words = new ArrayList<>();
        var word = new StringBuilder();
        var inWord = false;
        var quote = '\0';
        for (var i = 0; i < line.length(); i++) {
            var character = line.charAt(i);
            if (character == '\\'
                    && quote != '\''
                    && i + 1 < line.length()
                    && (quote != '"' || "\\\"".indexOf(line.charAt(i + 1)) >= 0)) {
                i++;
                word.append(line.charAt(i));
                inWord = true;
            } else if (quote != '\0') {
                if (character == quote) {
                    quote = '\0';
                } else {
                    word.append(character);
                }
            } else if (character == '\'' || character == '"') {
                quote = character;
                inWord = true;
            } else if (Character.isWhitespace(character)) {
                if (inWord) {
                    words.add(word.toString());
                    word.setLength(0);
                    inWord = false;
                }
            } else {
                word.append(character);
                inWord = true;
            }
        }
        if (inWord) {
            words.add(word.toString());
        }
        return words;
    }
}
