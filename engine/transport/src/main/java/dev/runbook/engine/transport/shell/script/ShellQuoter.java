package dev.runbook.engine.transport.shell.script;

import java.util.List;
import java.util.stream.Collectors;

/** Quotes strings for the POSIX shell. All shell quoting goes through this class. */
public final class ShellQuoter {
    private ShellQuoter() {}

    /** Quotes a string so that the shell reads it as a single literal word. */
    public static String quote(String text) {
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("shell arguments cannot contain a NUL character");
        }
        if (!text.isEmpty() && text.chars().allMatch(ShellQuoter::isSafeCharacter)) {
            return text;
        }
        return "'" + text.replace("'", "'\\''") + "'";
    }

    public static String quoteAll(List<String> texts) {
        return texts.stream().map(ShellQuoter::quote).collect(Collectors.joining(" "));
    }

    // '=' and '~' must be quoted, because the shell could treat them as an assignment or a home directory.
    private static boolean isSafeCharacter(int character) {
        return character < 128 && (Character.isLetterOrDigit(character) || "/._-+:,@%".indexOf(character) >= 0);
    }
}
