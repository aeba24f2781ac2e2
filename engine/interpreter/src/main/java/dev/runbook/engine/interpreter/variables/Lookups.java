package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.JinjaValue;
import dev.runbook.engine.jinja.SecretNames;
import dev.runbook.engine.jinja.TemplateSyntax;
import dev.runbook.engine.jinja.Values;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Ansible's lookup plugins, for {@code lookup}, {@code query} and {@code with_NAME}. They use only the controller. */
record Lookups(TaskScope scope, boolean isLoop) {
    Object createFunction(boolean wantsList) {
        return JinjaValue.Callable.of((positional, named) -> {
            try {
                return call(positional, new ModuleArguments(new HashMap<>(named), Set.of()), wantsList);
            } catch (JinjaException e) {
                if (e.kind() != JinjaException.Kind.UNDEFINED) {
                    throw e;
                }
                return new JinjaValue.Undefined(e);
            }
        });
    }

    private Object call(List<Object> positional, ModuleArguments options, boolean wantsList) {
        boolean isList = options.takeFlag("wantlist", wantsList);
        var terms = Values.toList(Values.requireComplete(positional));
        if (terms.isEmpty()) {
            throw JinjaException.invalid("a lookup needs the name of its plugin");
        }
        var result = tryRun(Values.toText(terms.removeFirst()), terms, options);
        if (result.isEmpty()) {
            return isList ? List.of() : JinjaValue.None.NONE;
        }
        var found = result.get();
        if (isList || (found.size() > 1 && !found.stream().allMatch(String.class::isInstance))) {
            return found;
        }
        return found.size() == 1 ? found.getFirst() : found.isEmpty() ? found : joinTexts(found);
    }

    private static String joinTexts(List<Object> texts) {
        return texts.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    List<Object> run(String plugin, List<Object> terms, ModuleArguments options) {
        return tryRun(plugin, terms, options).orElse(List.of());
    }

    /** Returns empty if the lookup has failed and the option {@code errors} permits that. */
    private Optional<List<Object>> tryRun(String plugin, List<Object> terms, ModuleArguments options) {
        boolean ignoresErrors = options.takeText("errors", "strict").matches("ignore|warn");
        try {
            return Optional.of(runPlugin(plugin, terms, options));
        } catch (JinjaException e) {
            if (ignoresErrors && Refusals.isTaskFailure(e) && e.kind() != JinjaException.Kind.UNDEFINED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private List<Object> runPlugin(String plugin, List<Object> terms, ModuleArguments options) {
        var files = scope.sources.files();
        var fallback = options.take("default");
        var name = plugin.replaceFirst("^(ansible\\.builtin|community\\.general)\\.", "");
        if (name.equals("first_found")) {
            return new FirstFoundLookup(scope, isLoop).find(terms, options);
        }
        if (name.equals("sequence")) {
            return SequenceLookup.generate(terms, options.values());
        }
        if (name.equals("template")) {
            return evaluateTemplates(terms, options);
        }
        if (name.equals("password")) {
            return new RunTimeLookups(scope)
                    .generatePasswords(streamNames(terms).toList(), options);
        }
        boolean stripsStart = name.equals("file") && options.takeFlag("lstrip", false);
        boolean strips = name.equals("file") && options.takeFlag("rstrip", true);
        Refusals.requireNoneLeft(options);
        if (name.equals("file") || name.equals("fileglob")) {
            files.requireCurrentFiles(scope.host().name());
            // A pattern matches only within its directory.
            var paths = streamNames(terms)
                    .map(file -> name.equals("file") ? file : file.substring(0, file.lastIndexOf('/') + 1))
                    .flatMap(file -> files.listCandidates("files", file, scope.task(), scope.play()).stream());
            files.requireCurrentSharedFiles(paths.toList(), scope.host().name());
        }
        Stream<?> found = switch (name) {
            case "list" -> terms.stream();
            case "items" -> flatten(terms, 1).stream();
            case "flattened" -> flatten(terms, Integer.MAX_VALUE).stream();
            case "indexed_items" -> {
                var items = flatten(terms, 1);
                yield IntStream.range(0, items.size()).mapToObj(index -> List.of((long) index, items.get(index)));
            }
            case "dict" ->
                terms.stream().flatMap(term -> asMap(term).entrySet().stream()).map(Lookups::toItem);
            case "cartesian" -> multiply(terms).stream();
            case "nested" -> multiply(toLists(terms)).stream().map(row -> flatten(row, 1));
            case "together" -> {
                var lists = toLists(terms);
                yield IntStream.range(
                                0, lists.stream().mapToInt(List::size).max().orElse(0))
                        .mapToObj(index -> lists.stream()
                                .map(list -> index < list.size() ? list.get(index) : JinjaValue.None.NONE)
                                .toList())
                        .map(row -> flatten(row, 1));
            }
            case "subelements" -> listSubelements(terms).stream();
            case "env" -> streamNames(terms).map(variable -> readEnvironment(variable, fallback.orElse("")));
            case "vars" ->
                terms.stream()
                        .map(Lookups::asName)
                        .map(scope::lookUp)
                        .map(value -> value instanceof JinjaValue.Undefined(var failure)
                                        && failure.position().isEmpty()
                                ? fallback.filter(given -> given != JinjaValue.None.NONE)
                                        .orElse(value)
                                : value);
            case "varnames" ->
                terms.stream()
                        .map(Lookups::asName)
                        .flatMap(pattern -> scope.listVariableNames().stream()
                                .filter(PythonPattern.forText(pattern, "")
                                        .toJava()
                                        .asPredicate()));
            case "file" ->
                streamNames(terms)
                        // The file name, without its directory and extension, determines whether the content is a
                        // secret.
                        .map(file -> SecretNames.note(
                                file.replaceAll(".*/|(?<=\\w)\\.\\w+$", ""),
                                files.readText(scope.locateFile("files", file))))
                        .map(text -> stripsStart ? text.stripLeading() : text)
                        .map(text -> strips ? text.stripTrailing() : text);
            case "fileglob" ->
                streamNames(terms)
                        .flatMap(pattern -> files
                                .readOnce(
                                        "glob " + pattern + " in " + files.listSearchPath(scope.task(), scope.play()),
                                        () -> glob(pattern).toList())
                                .stream());
            case "config" -> streamNames(terms).map(this::readFlag);
            case "pipe" ->
                new RunTimeLookups(scope).runCommands(streamNames(terms).toList()).stream();

            default ->
                throw Refusals.unsupported(
                        "the lookup " + plugin, "pass the value with -e, or register the result of a task");
        };
        return found.map(Object.class::cast).toList();
    }

    private List<Object> evaluateTemplates(List<Object> terms, ModuleArguments options) {
        var added = new HashMap<String, Object>();
        asMap(options.take("template_vars").orElse(Map.of()))
                .forEach((name, value) -> added.put(name.toString(), value));
        // The lookup has fewer settings than the module.
        var settings = new ModuleArguments(new HashMap<>(), Set.of());
        for (var name : List.of(
                "variable_start_string",
                "variable_end_string",
                "comment_start_string",
                "comment_end_string",
                "trim_blocks")) {
            options.take(name).ifPresent(value -> settings.put(name, value));
        }
        var syntax = TemplateSyntax.DEFAULT.takeOverrides(settings);
        // Since ansible-core 2.19, these options have no effect.
        Refusals.requireNoneLeft(options.ignore("convert_data", "jinja2_native"));
        var files = scope.sources.files();
        var results = new ArrayList<Object>();
        for (var name : streamNames(terms).toList()) {
            var path = scope.locateFile("templates", name);
            var variables = ControllerReads.enterTemplate(scope, name, path, JinjaValue.None.NONE)
                    .with(added);
            results.add(files.readTemplate(path, syntax).evaluate(variables::lookUp));
        }
        return results;
    }

    private boolean readFlag(String setting) {
        if (!setting.matches("ALLOW_BROKEN_CONDITIONALS|DEFAULT_(FORCE_HANDLERS|PRIVATE_ROLE_VARS)")) {
            throw Refusals.unsupported("the lookup config for " + setting, "pass the value with -e");
        }
        return scope.sources.files().isEnabled(setting.replace("DEFAULT_", "").toLowerCase(Locale.ROOT));
    }

    private Object readEnvironment(String name, Object fallback) {
        return new ControllerReads(scope, Optional.empty())
                .readEnvironment(name)
                .map(Object.class::cast)
                .orElse(fallback);
    }

    private static Stream<String> streamNames(List<Object> terms) {
        return flatten(terms, 1).stream().map(Values::toText);
    }

    private static String asName(Object term) {
        if (term instanceof String name) {
            return name;
        }
        throw JinjaException.invalid("the name of a variable must be a string");
    }

    private static Map<?, ?> asMap(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw JinjaException.invalid("the lookup needs a mapping");
    }

    private static Object toItem(Map.Entry<?, ?> entry) {
        return new TreeMap<>(Map.of("key", entry.getKey(), "value", entry.getValue()));
    }

    static List<Object> flatten(List<?> items, int levels) {
        var flat = new ArrayList<Object>();
        for (var value : items) {
            flat.addAll(value instanceof List<?> inner && levels > 0 ? flatten(inner, levels - 1) : List.of(value));
        }
        return flat;
    }

    private static List<List<Object>> toLists(List<Object> terms) {
        if (terms.isEmpty()) {
            throw JinjaException.invalid("the lookup needs at least one list");
        }
        return terms.stream().map(Values::toList).toList();
    }

    private static List<List<Object>> multiply(List<?> terms) {
        var lists = terms.stream().map(term -> flatten(List.of(term), 1)).toList();
        List<List<Object>> rows = Values.checkProduct(lists) ? List.of(List.of()) : List.of();
        for (var list : lists) {
            rows = rows.stream()
                    .flatMap(row -> list.stream().map(item -> flatten(List.of(row, item), 1)))
                    .toList();
        }
        return rows;
    }

    private static List<Object> listSubelements(List<Object> terms) {
        if (terms.size() < 2 || terms.size() > 3) {
            throw JinjaException.invalid("subelements needs a list and a key");
        }
        boolean skipsMissing = terms.size() > 2
                && Optional.ofNullable(asMap(terms.get(2)).get("skip_missing"))
                        .flatMap(ModuleArguments::parseBoolean)
                        .orElse(false);
        var pairs = new ArrayList<Object>();
        if (isSkippedResult(terms.getFirst())) {
            return pairs;
        }
        for (var parent : terms.getFirst() instanceof Map<?, ?> map ? map.values() : Values.toList(terms.getFirst())) {
            if (isSkippedResult(parent)) {
                continue;
            }
            var rest = new LinkedHashMap<Object, Object>(asMap(parent));
            removeChildren(rest, List.of(Values.toText(terms.get(1)).split("\\.", -1)), skipsMissing)
                    .forEach(child -> pairs.add(List.of(rest, child)));
        }
        return pairs;
    }

    /** Returns the list at a path of keys. As in Ansible, the parent loses that list. */
    private static List<?> removeChildren(Map<Object, Object> parent, List<String> keys, boolean skipsMissing) {
        var key = keys.getFirst();
        var value = parent.get(key);
        if (keys.size() == 1 && value instanceof List<?> children) {
            parent.remove(key);
            return children;
        }
        if (keys.size() > 1 && value instanceof Map<?, ?> inner) {
            var copy = new LinkedHashMap<Object, Object>(inner);
            parent.put(key, copy);
            return removeChildren(copy, keys.subList(1, keys.size()), skipsMissing);
        }
        if (skipsMissing && (value == null || keys.size() > 1)) {
            return List.of();
        }
        throw JinjaException.invalid(
                "an item has no " + (keys.size() == 1 ? "list" : "mapping") + " under the key \"" + key + "\"");
    }

    private static boolean isSkippedResult(Object value) {
        return value instanceof Map<?, ?> fields
                && fields.containsKey("skipped")
                && !Boolean.FALSE.equals(fields.get("skipped"));
    }

    /** Returns the matching files of the first directory that has any. Ansible's order is that of the file system. */
    private Stream<String> glob(String pattern) {
        int slash = pattern.lastIndexOf('/');
        var name = pattern.substring(slash + 1);
        var matcher = FileSystems.getDefault().getPathMatcher("glob:" + name.replaceAll("[{}\\\\]", "\\\\$0"));
        return scope.sources.files().listSearchPath(scope.task(), scope.play()).stream()
                .flatMap(base -> Stream.of(base.resolve("files"), base))
                .map(base -> base.resolve(pattern.substring(0, slash + 1)))
                .map(directory -> Stream.ofNullable(directory.toFile().list())
                        .flatMap(Stream::of)
                        .filter(entry ->
                                matcher.matches(Path.of(entry)) && (name.startsWith(".") || !entry.startsWith(".")))
                        .map(directory::resolve)
                        .filter(Files::isRegularFile)
                        .map(Path::toString)
                        .sorted()
                        .toList())
                .filter(matches -> !matches.isEmpty())
                .limit(1)
                .flatMap(List::stream);
    }
}
