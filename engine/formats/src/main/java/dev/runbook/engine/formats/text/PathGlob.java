package dev.runbook.engine.formats.text;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Expands a path as glob(3) does for ssh and systemd: {@code *}, {@code ?} and {@code [...]} apply in every component,
 * braces are ordinary characters, and a wildcard does not match a leading dot.
 */
public final class PathGlob {
    /** Matches one glob token: a bracket expression, an escaped character, or any other single character. */
    private static final Pattern TOKEN = Pattern.compile("\\[(!?+)(.[^\\]]*)\\]|\\\\(.)|.", Pattern.DOTALL);

    /** Matches a character range or a single character inside a glob bracket expression. */
    private static final Pattern MEMBER = Pattern.compile("(.)(?:-(.))?", Pattern.DOTALL);

    private PathGlob() {}

    /** Lists a local or remote directory for glob expansion. */
    public interface DirectoryLister<E extends Exception> {
        /** Returns the names in the directory, or an empty list if the path is not a directory. */
        List<String> list(String directory) throws E;
    }

    public static boolean isPattern(String path) {
        return path.chars().anyMatch(character -> "*?[\\".indexOf(character) >= 0);
    }

    /**
     * Returns the matching paths in sorted order. Components without wildcards are not looked up, so a returned path
     * might not exist.
     *
     * @param base the directory that the pattern is relative to, taken literally
     */
    public static <E extends Exception> List<String> expand(String base, String pattern, DirectoryLister<E> lister)
            throws E {
        var paths = List.of(base);
        for (var component : pattern.split("/", -1)) {
            var next = new ArrayList<String>();
            for (var directory : paths) {
                var names =
                        isPattern(component) ? filterMatching(lister.list(directory), component) : List.of(component);
                names.forEach(name -> next.add(directory.endsWith("/") ? directory + name : directory + "/" + name));
            }
            paths = next;
        }
        return paths.stream().sorted().toList();
    }

    private static List<String> filterMatching(List<String> names, String component) {
        return names.stream()
                .filter(name -> !name.startsWith(".") || component.startsWith("."))
                .filter(toRegex(component).asMatchPredicate())
                .toList();
    }

    private static Pattern toRegex(String component) {
        var parts = new ArrayList<String>();
        var regex = new StringBuilder();
        for (var token : TOKEN.matcher(component).results().toList()) {
            if (token.group(2) != null) {
                regex.append(token.group(1).isEmpty() ? "(?=" : "(?!")
                        .append(bracketToRegex(token.group(2)))
                        .append(").");
            } else if (token.group().equals("*")) {
                parts.add(regex.toString());
                regex.setLength(0);
            } else if (token.group().equals("?")) {
                regex.append('.');
            } else {
                regex.append(Pattern.quote(token.group(3) != null ? token.group(3) : token.group()));
            }
        }
        parts.add(regex.toString());
        return joinWithWildcards(parts);
    }

    /**
     * Returns the pattern for the given expressions with any text between them. Each expression must match a fixed number
     * of characters. Its first match is then as good as any later one, so the pattern needs no exponential backtracking.
     */
    public static Pattern joinWithWildcards(List<String> parts) {
        var regex = new StringBuilder(parts.getFirst());
        for (int index = 1; index < parts.size(); index++) {
            regex.append(index == parts.size() - 1 ? ".*" + parts.get(index) : "(?>.*?" + parts.get(index) + ")");
        }
        return Pattern.compile(regex.toString(), Pattern.DOTALL);
    }

    private static String bracketToRegex(String text) {
        return MEMBER.matcher(text)
                .results()
                .map(member -> {
                    int first = member.group(1).codePointAt(0);
                    int last = member.group(2) == null ? first : member.group(2).codePointAt(0);
                    // A reversed character range, such as z-a, matches nothing.
                    return first > last ? "(?!)" : "[\\x{%x}-\\x{%x}]".formatted(first, last);
                })
                .collect(Collectors.joining("|"));
    }
}
