package dev.runbook.engine.formats.ssh;

import dev.runbook.engine.formats.text.PathGlob;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An OpenSSH pattern list, such as {@code *.example.com,!db.example.com}. A name matches if it matches at least one
 * pattern and no negated pattern.
 */
public record SshPatternList(String patterns) {
    public boolean matches(String name) {
        var all = List.of(patterns.split(",", -1));
        return all.stream().noneMatch(pattern -> pattern.startsWith("!") && matchesGlob(pattern.substring(1), name))
                && all.stream().anyMatch(pattern -> !pattern.startsWith("!") && matchesGlob(pattern, name));
    }

    /** Returns whether a host name matches the OpenSSH pattern list, ignoring case. */
    public boolean matchesHost(String name) {
        return new SshPatternList(patterns.toLowerCase(Locale.ROOT)).matches(name.toLowerCase(Locale.ROOT));
    }

    private static boolean matchesGlob(String pattern, String name) {
        var parts = Stream.of(pattern.split("\\*", -1))
                .map(part -> Pattern.quote(part).replace("?", "\\E.\\Q"))
                .toList();
        return PathGlob.joinWithWildcards(parts).matcher(name).matches();
    }
}
