package dev.runbook.fleet;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes arguments for a POSIX shell command line. */
final class ShellQuoting {
    private ShellQuoting() {}

    static String quote(List<String> words) {
        return words.stream().map(ShellQuoting::quote).collect(Collectors.joining(" "));
    }

    static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }
}
