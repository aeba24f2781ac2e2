package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.isTrue;
import static dev.runbook.engine.jinja.Values.toList;

import dev.runbook.engine.jinja.ControllerAccess.PathProperty;
import dev.runbook.engine.jinja.JinjaValue.Tuple;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The filters and tests for POSIX paths, with the results of Python's {@code os.path}. */
final class PathFilters {
    private static final Pattern EXTENSION = Pattern.compile("(?s)(.*[^./][^/]*)(\\.[^./]*)");
    private static final Pattern VARIABLE = Pattern.compile("\\$(?:(\\w+)|\\{([^}]*)})");

    private PathFilters() {}

    static Optional<Filters.Operation> find(String name) {
        Filters.Operation filter = switch (name) {
            case "path_join" -> (value, _) -> value instanceof String ? value : join(value);
            case "normpath" -> (value, _) -> normalize(asString(value));
            case "splitext" ->
                (value, _) -> {
                    var parts = EXTENSION.matcher(asString(value));
                    return parts.matches() ? Tuple.of(parts.group(1), parts.group(2)) : Tuple.of(value, "");
                };
            case "commonpath" -> (value, _) -> findCommonPath(value);
            case "relpath" -> (value, arguments) -> relativize(asString(value), asString(arguments.take("start", ".")));
            case "realpath" -> (value, _) -> Interpreter.getController(name).resolveLinks(asString(value));
            case "expanduser" -> (value, _) -> expandHome(asString(value));
            case "expandvars" ->
                (value, _) -> VARIABLE.matcher(asString(value))
                        .replaceAll(use -> Matcher.quoteReplacement(Interpreter.getController(name)
                                .readEnvironment(use.group(use.group(1) == null ? 2 : 1))
                                .orElse(use.group())));
            default -> null;
        };
        return Optional.ofNullable(filter);
    }

    static Optional<Filters.Operation> findTest(String name) {
        Filters.Operation test = switch (name) {
            case "abs", "is_abs" -> (value, _) -> asString(value).startsWith("/");
            case "exists" -> (value, _) -> hasProperty(value, PathProperty.EXISTS);
            case "file", "is_file" -> (value, _) -> hasProperty(value, PathProperty.FILE);
            case "directory", "is_dir" -> (value, _) -> hasProperty(value, PathProperty.DIRECTORY);
            case "link", "is_link" -> (value, _) -> hasProperty(value, PathProperty.LINK);
            case "link_exists" ->
                (value, _) -> hasProperty(value, PathProperty.LINK) || hasProperty(value, PathProperty.EXISTS);
            default -> null;
        };
        return Optional.ofNullable(test);
    }

    private static boolean hasProperty(Object path, PathProperty property) {
        return Interpreter.getController("testing a path").hasProperty(asString(path), property);
    }

    private static List<String> asPaths(Object value) {
        if (!Values.isSequence(value) || !isTrue(value)) {
            throw Values.createTypeError("a list of at least one path", value);
        }
        return toList(value).stream().map(Values::asString).toList();
    }

    private static String join(Object value) {
        var path = new StringBuilder();
        for (var part : asPaths(value)) {
            if (part.startsWith("/")) {
                path.setLength(0);
            } else if (!path.isEmpty() && path.charAt(path.length() - 1) != '/') {
                path.append('/');
            }
            path.append(part);
        }
        return path.toString();
    }

    private static List<String> split(String path) {
        return Stream.of(path.split("/", -1))
                .filter(name -> !name.isEmpty() && !name.equals("."))
                .toList();
    }

    private static String normalize(String path) {
        var root = path.startsWith("/") ? "/" : "";
        // POSIX gives exactly two leading slashes a meaning of their own.
        if (path.startsWith("//") && !path.startsWith("///")) {
            root = "//";
        }
        var names = new ArrayList<String>();
        for (var name : split(path)) {
            if (name.equals("..") && !names.isEmpty() && !names.getLast().equals("..")) {
                names.removeLast();
            } else if (!name.equals("..") || root.isEmpty()) {
                names.add(name);
            }
        }
        return root.isEmpty() && names.isEmpty() ? "." : root + String.join("/", names);
    }

    private static int countCommonNames(List<String> first, List<String> second) {
        int index = Arrays.mismatch(first.toArray(), second.toArray());
        return index < 0 ? first.size() : index;
    }

    private static String findCommonPath(Object value) {
        var paths = asPaths(value);
        boolean isAbsolute = paths.getFirst().startsWith("/");
        var common = split(paths.getFirst());
        for (var path : paths) {
            if (path.startsWith("/") != isAbsolute) {
                throw invalid("commonpath cannot mix absolute and relative paths");
            }
            common = common.subList(0, countCommonNames(common, split(path)));
        }
        return (isAbsolute ? "/" : "") + String.join("/", common);
    }

    private static String relativize(String path, String start) {
        if (!path.startsWith("/") || !start.startsWith("/")) {
            throw unsupported("relpath without two absolute paths");
        }
        var target = split(normalize(path));
        var base = split(normalize(start));
        int common = countCommonNames(target, base);
        return normalize("../".repeat(base.size() - common) + String.join("/", target.subList(common, target.size())));
    }

    private static String expandHome(String path) {
        if (!path.startsWith("~")) {
            return path;
        }
        if (!(path + "/").startsWith("~/")) {
            throw unsupported("expanduser for the home directory of another user");
        }
        var home = Interpreter.getController("expanduser")
                .readEnvironment("HOME")
                .orElseThrow(() -> unsupported("expanduser without the environment variable HOME"));
        var expanded = home.replaceFirst("/+$", "") + path.substring(1);
        return expanded.isEmpty() ? "/" : expanded;
    }
}
