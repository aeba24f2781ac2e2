package dev.runbook.ansible.files;

import dev.runbook.ansible.support.AbstractModule;
import dev.runbook.ansible.support.Conversions;
import dev.runbook.ansible.support.Script;
import dev.runbook.ansible.support.Tasks;
import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.model.FileMode;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.api.module.ModuleCall;
import dev.runbook.api.module.ModuleContext;
import dev.runbook.api.module.ModuleReference;
import dev.runbook.engine.jinja.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The module {@code find}. The host lists the candidates, and the controller applies what find(1) defines differently. */
public final class FindModule extends AbstractModule<FindModule.Search> {
    private static final Script SCRIPT = new Script(FindModule.class, "find");
    private static final String INCOMPLETE = "Not all paths examined, check warnings for details";

    private static final Map<String, Long> AGE_UNITS =
            Map.of("", 1L, "s", 1L, "m", 60L, "h", 3600L, "d", 86_400L, "w", 604_800L);

    private static final Map<String, Long> SIZE_UNITS =
            Map.of("", 1L, "b", 1L, "k", 1L << 10, "m", 1L << 20, "g", 1L << 30, "t", 1L << 40);

    private static final Map<String, String> TYPES =
            Map.of("isreg", "f", "isdir", "d", "islnk", "l", "isfifo", "p", "issock", "s", "isblk", "b", "ischr", "c");

    /** The fields for the bits of the mode, lowest first. The sticky bit has none. */
    private static final List<String> MODE_BITS =
            List.of("xoth", "woth", "roth", "xgrp", "wgrp", "rgrp", "xusr", "wusr", "rusr", "", "isgid", "isuid");

    /** The columns that find.sh prints. */
    private static final List<String> COLUMNS = List.of(
            "type", "mode", "pw_name", "gr_name", "uid", "gid", "size", "inode", "dev", "nlink", "atime", "mtime",
            "ctime", "path");

    /** An escape, a character class, or an anchor at the end of a line. */
    private static final Pattern REGEX_PART = Pattern.compile("(?s)\\\\.|\\[\\^?+]?+(?:\\\\.|[^]\\\\])*+]|\\$");

    public FindModule() {
        super("find");
    }

    @Override
    public Search read(ModuleContext context) {
        var arguments = context.arguments()
                .alias("paths", "name", "path")
                .alias("patterns", "pattern")
                .alias("excludes", "exclude")
                .ignoreIf("follow", "false", "no")
                .alias("checksum_algorithm", "checksum", "checksum_algo");
        var levels = arguments.takeText("depth", "0");
        boolean recurses = arguments.takeFlag("recurse", false);
        var hash = arguments.takeText("checksum_algorithm", "sha1");
        int maxMatches = Integer.parseInt(arguments.takeText("limit", Integer.toString(Integer.MAX_VALUE)));
        if (maxMatches < 1 || !hash.matches("md5|sha(1|224|256|384|512)")) {
            throw new IllegalArgumentException(
                    "find needs a positive limit, and md5, sha1, sha224, sha256, sha384 or sha512 as its checksum algorithm");
        }
        var depth = levels.equals("0") ? "999" : levels;
        return new Search(
                Conversions.takeList(arguments, "paths").stream()
                        .map(path -> SearchRoot.of(path, context.host()))
                        .toList(),
                Conversions.takeList(arguments, "patterns"),
                Conversions.takeList(arguments, "excludes"),
                arguments.takeFlag("use_regex", false),
                arguments.takeFlag("hidden", false),
                arguments.takeText("file_type", "file"),
                recurses ? depth : "1",
                arguments.takeText("age_stamp", "mtime"),
                takeQuantity(arguments, "age", AGE_UNITS),
                takeQuantity(arguments, "size", SIZE_UNITS),
                recurses,
                arguments.takeFlag("read_whole_file", false),
                arguments.takeText("contains", ""),
                arguments.takeText("encoding", ""),
                arguments.takeFlag("get_checksum", false) ? hash : "",
                arguments.take("mode").map(FindModule::parseMode),
                arguments.takeFlag("exact_mode", true),
                maxMatches);
    }

    @Override
    public ModuleCall call(Search search, ModuleContext context) {
        var read = SCRIPT.toRead(
                context.host(),
                "list the files in " + String.join(", ", search.listPaths()),
                search.listFindArguments().toArray(String[]::new));
        return ModuleCall.read(read, search::selectFiles)
                .returningOnly("files", "matched", "examined", "skipped_paths")
                .unstable();
    }

    private static int parseMode(Object mode) {
        if (!(mode instanceof String text)) {
            throw new IllegalArgumentException("`mode` must be in quotation marks");
        }
        return Integer.parseInt(
                text.matches("[0-7]{1,5}") ? text : FileMode.apply(text, "0000", /* isDirectory= */ false), 8);
    }

    private static Optional<Long> takeQuantity(ModuleArguments arguments, String name, Map<String, Long> units) {
        if (!arguments.values().containsKey(name)) {
            return Optional.empty();
        }
        var parts = Pattern.compile("(-?\\d{1,18})([a-z]?)")
                .matcher(arguments.takeText(name).toLowerCase(Locale.ROOT));
        var unit = parts.matches() ? units.get(parts.group(2)) : null;
        if (unit == null) {
            throw new IllegalArgumentException("`" + name + "` must be an integer with an optional unit, such as 10m");
        }
        return Optional.of((long) (Double.parseDouble(parts.group(1)) * unit));
    }

    /** In Python's patterns, a backslash and a caret after a bracket are ordinary characters. */
    private static String toGlob(String pattern) {
        return pattern.replace("\\", "\\\\").replace("[^", "[\\^");
    }

    /** A positive bound is a minimum, and a negative bound is a maximum. */
    private static boolean isWithin(double value, Optional<Long> bound) {
        return bound.isEmpty() || (bound.get() >= 0 ? value >= bound.get() : value <= -bound.get());
    }

    private static boolean matchesAny(List<String> expressions, String name) {
        return expressions.stream()
                .map(FindModule::compile)
                .anyMatch(expression -> expression
                        .search(name)
                        .filter(match -> match.start() == 0)
                        .isPresent());
    }

    private static PythonPattern compile(String expression) {
        return PythonPattern.forText(expression, "");
    }

    private static Map<String, Object> parseFile(String line) {
        var values = line.split(":", COLUMNS.size());
        var file = new TreeMap<String, Object>();
        for (int index = 0; index < values.length; index++) {
            var column = COLUMNS.get(index);
            var value = values[index];
            switch (column) {
                case "type" -> TYPES.forEach((field, letter) -> file.put(field, letter.equals(value)));
                case "mode" -> {
                    int mode = Integer.parseInt(value, 8);
                    file.put(column, "%04o".formatted(mode));
                    for (int bit = 0; bit < MODE_BITS.size(); bit++) {
                        file.put(MODE_BITS.get(bit), (mode & (1 << bit)) != 0);
                    }
                    file.remove("");
                }
                case "pw_name", "gr_name" -> file.put(column, value.matches("\\d+") ? "" : value);
                case "path" -> file.put(column, Values.parseJson(value));
                case "atime", "mtime", "ctime" -> file.put(column, Double.valueOf(value));
                default -> file.put(column, Long.parseUnsignedLong(value));
            }
        }
        return file;
    }

    @Override
    public ModuleReference reference() {
        return ModuleReference.EMPTY
                .refuses(
                        "follow",
                        "find(1) would report the targets of links, but Ansible reports the links. Add the linked "
                                + "directories to `paths`")
                .refusesIf(
                        Tasks.hasPythonSyntax("contains").or(Tasks.has("encoding", "(?i)(?!utf-?8$).*")),
                        "contains encoding",
                        "the host's grep matches the content with PCRE. A file that cannot be decoded does not end the "
                                + "search, and is reported only if `encoding` is set",
                        "write the expression in the syntax that both share, and search files in UTF-8")
                .refusesIf(
                        Tasks.has("limit", ".*").and(Tasks.reads("examined")),
                        "limit",
                        "`examined` counts all paths",
                        "use `matched`")
                .returns("files matched examined skipped_paths msg", ModuleReference.ALWAYS);
    }

    /**
     * The arguments.
     *
     * @param age in seconds. A positive value is a minimum, and a negative value is a maximum.
     * @param size in bytes, with the same signs
     * @param algorithm the algorithm of the checksums, or the empty string for none
     */
    public record Search(
            List<SearchRoot> roots,
            List<String> patterns,
            List<String> excludes,
            boolean usesRegex,
            boolean includesHidden,
            String type,
            String depth,
            String ageStamp,
            Optional<Long> age,
            Optional<Long> size,
            boolean recurses,
            boolean readsWholeFile,
            String content,
            String encoding,
            String algorithm,
            Optional<Integer> permissions,
            boolean hasExactMode,
            int maxMatches) {
        public Search {
            if (!type.matches("file|directory|link|any")
                    || roots.isEmpty()
                    || !roots.stream().allMatch(root -> root.path().startsWith("/"))) {
                throw new IllegalArgumentException(
                        "find needs `paths`, and file, directory, link or any as `file_type`");
            }
            if (!depth.matches("\\d{1,9}") || !ageStamp.matches("[amc]time")) {
                throw new IllegalArgumentException(
                        "`depth` must be a number, and `age_stamp` must be atime, mtime or ctime");
            }
            if (usesRegex) {
                Stream.concat(patterns.stream(), excludes.stream()).forEach(FindModule::compile);
            }
        }

        /** Returns the pattern for the content in the syntax of grep, whose anchors differ from Python's. The content stays on the host. */
        private String toGrepPattern() {
            if (content.isEmpty() || !type.equals("file")) {
                return "";
            }
            var end = compile(content).isMultiline() ? "(?=\\n|\\z)" : "(?=\\n?\\z)";
            var pattern = REGEX_PART
                    .matcher(content)
                    .replaceAll(part -> Matcher.quoteReplacement(
                            switch (part.group()) {
                                case "$" -> end;
                                case "\\Z" -> "\\z";
                                default -> part.group();
                            }));
            // find would replace a pair of braces with the path.
            return (readsWholeFile ? "" : "\\A") + "(?-m:"
                    + pattern.replace("\n", "\\n").replace("{}", "{\\}") + ")";
        }

        List<String> listPaths() {
            return roots.stream().map(SearchRoot::path).toList();
        }

        private SearchRoot findRoot(String found) {
            return roots.stream()
                    .filter(root -> root.contains(found))
                    .findFirst()
                    .orElseGet(() -> new SearchRoot("/", "/"));
        }

        /** Returns the text with which the task names a searched directory. Any other path stays as it is. */
        private String toWrittenPath(String path) {
            return roots.stream()
                    .filter(root -> root.path().equals(path))
                    .map(SearchRoot::written)
                    .findFirst()
                    .orElse(path);
        }

        List<String> listFindArguments() {
            // Ansible also counts the first level that is too deep.
            var examinedDepth = Integer.toString(recurses ? Integer.parseInt(depth) + 1 : 1);
            var words = new ArrayList<>(
                    List.of(examinedDepth, algorithm, toGrepPattern(), encoding, Boolean.toString(readsWholeFile)));
            words.addAll(listPaths());
            words.addAll(List.of("-mindepth", "1", "-maxdepth", depth));
            if (recurses) {
                words.addAll(List.of("-type", "d", "!", "-readable", "-printf", "unreadable:\"%p\\0", ","));
            }
            permissions.ifPresent(bits -> words.addAll(
                    bits == 0 && !hasExactMode
                            ? List.of("-false")
                            : List.of("-perm", (hasExactMode ? "" : "/") + FileMode.format(bits))));
            if (!type.equals("any")) {
                words.addAll(List.of("-type", type.substring(0, 1)));
            }
            if (!includesHidden) {
                words.addAll(List.of("!", "-name", ".*"));
            }
            if (!usesRegex) {
                excludes.forEach(pattern -> words.addAll(List.of("!", "-name", toGlob(pattern))));
                words.addAll(List.of("(", patterns.isEmpty() ? "-true" : "-false"));
                patterns.forEach(pattern -> words.addAll(List.of("-o", "-name", toGlob(pattern))));
                words.add(")");
            }
            return words;
        }

        /** Returns the fields of the result, given the output of find.sh. */
        Map<String, Object> selectFiles(String output) {
            var lines = output.lines().toList();
            var selected = new LinkedHashMap<SearchRoot, List<Map<String, Object>>>();
            var skipped = new TreeMap<String, Object>();
            var checksum = new HashMap<String, Object>();
            var message = "All paths examined";
            boolean isDecodable = true;
            for (int index = 2; index < lines.size(); index++) {
                var parts = lines.get(index).split(":", 2);
                switch (parts[0]) {
                    case "checksum" -> checksum.put("checksum", Values.parseJson(parts[1]));
                    case "undecodable" -> isDecodable = false;
                    case "unreadable" -> {
                        var path = toWrittenPath(Values.parseJson(parts[1]).toString());
                        skipped.put(path, "[Errno 13] Permission denied: '" + path + "'");
                    }
                    case "missing" -> {
                        var path = toWrittenPath(Values.parseJson(parts[1]).toString());
                        skipped.put(path, "'" + path + "' is not a directory");
                        message = INCOMPLETE;
                    }
                    default -> {
                        var file = parseFile(lines.get(index));
                        file.putAll(checksum);
                        checksum.clear();
                        boolean isCandidate = isSelected(file, Double.parseDouble(lines.getFirst()));
                        if (isCandidate && isDecodable) {
                            selected.computeIfAbsent(findRoot(SearchRoot.getPath(file)), _ -> new ArrayList<>())
                                    .add(file);
                        } else if (isCandidate) {
                            var path = SearchRoot.getPath(file);
                            skipped.put(
                                    findRoot(path).written(),
                                    "Failed to read the file " + path + " due to an encoding error. current encoding: "
                                            + encoding);
                            message = INCOMPLETE;
                        }
                        isDecodable = true;
                    }
                }
            }
            var all = new ArrayList<Object>();
            selected.forEach((root, found) -> all.addAll(root.arrange(found)));
            var files = List.copyOf(all.subList(0, Math.min(all.size(), maxMatches)));
            // A simulated host prints nothing.
            long examined = lines.size() < 2 ? 0 : Long.parseLong(lines.get(1).strip());
            return Map.of(
                    "files",
                    files,
                    "matched",
                    (long) files.size(),
                    "examined",
                    examined,
                    "skipped_paths",
                    skipped,
                    "msg",
                    files.size() == maxMatches ? "Limit of matches reached" : message);
        }

        private boolean isSelected(Map<String, Object> file, double now) {
            var name = SearchRoot.getPath(file).replaceFirst("(?s).*/", "");
            if (usesRegex && (matchesAny(excludes, name) || !(patterns.isEmpty() || matchesAny(patterns, name)))) {
                return false;
            }
            return file.get(ageStamp) instanceof Double time
                    && isWithin(now - time, age)
                    && file.get("size") instanceof Long bytes
                    && (Boolean.FALSE.equals(file.get("isreg")) || isWithin(bytes.doubleValue(), size));
        }
    }
}
