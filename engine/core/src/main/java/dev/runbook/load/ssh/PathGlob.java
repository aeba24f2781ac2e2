package dev.runbook.load.ssh;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Expands a path as glob(3) does for ssh: {@code *}, {@code ?} and {@code [...]} apply in every component, braces are
 * ordinary characters, and a wildcard does not match a leading dot.
 */
final class PathGlob {
    /** A bracket expression with its negation and its members, an escaped character, or any other character. */
    private static final Pattern TOKEN = Pattern.compile("\\[(!?+)(.[^\\]]*)\\]|\\\\(.)|.", Pattern.DOTALL);

    /** A range or a single character in a bracket expression. */
    private static final Pattern MEMBER = Pattern.compile("(.)(?:-(.))?", Pattern.DOTALL);

    private PathGlob() {}

    /** Returns the existing paths that match, sorted. The base is taken literally, and unreadable directories are skipped. */
    static List<Path> expand(Path base, String pattern) {
        var paths = List.of(base);
        for (var component : pattern.split("/", -1)) {
            paths = paths.stream()
                    .flatMap(directory -> matches(directory, component))
                    .toList();
        }
        return paths.stream()
                .filter(Files::exists)
                .sorted(Comparator.comparing(Path::toString))
                .toList();
    }

    private static Stream<Path> matches(Path directory, String component) {
        if (component.chars().noneMatch(character -> "*?[\\".indexOf(character) >= 0)) {
            return Stream.of(directory.resolve(component));
        }
        var names = directory.toFile().list();
        return names == null
                ? Stream.empty()
                : Stream.of(names)
                        .filter(name -> !name.startsWith(".") || component.startsWith("."))
                        .filter(toRegex(component).asMatchPredicate())
                        .map(directory::resolve);
    }

    private static Pattern toRegex(String component) {
        var regex = new StringBuilder();
        for (var token : TOKEN.matcher(component).results().toList()) {
            if (token.group(2) != null) {
                regex.append(token.group(1).isEmpty() ? "(?=" : "(?!")
                        .append(members(token.group(2)))
                        .append(").");
            } else {
                regex.append(
                        switch (token.group()) {
                            case "*" -> ".*";
                            case "?" -> ".";
                            default -> Pattern.quote(token.group(3) != null ? token.group(3) : token.group());
                        });
            }
        }
        return Pattern.compile(regex.toString(), Pattern.DOTALL);
    }

    private static String members(String text) {
        return MEMBER.matcher(text)
                .results()
                .map(member -> {
                    int first = member.group(1).codePointAt(0);
                    int last = member.group(2) == null ? first : member.group(2).codePointAt(0);
                    // A reversed range matches nothing.
                    return first > last ? "(?!)" : "[\\x{%x}-\\x{%x}]".formatted(first, last);
                })
                .collect(Collectors.joining("|"));
    }
}
