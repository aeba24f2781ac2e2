package dev.runbook.engine.language.playbooks;

import dev.runbook.api.action.PythonPattern;
import dev.runbook.api.step.ModuleArguments;
import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.jinja.LazyMap;
import dev.runbook.engine.jinja.Values;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Ansible's include_vars module. */
record IncludeVarsModule(TaskScope scope, ModuleArguments arguments) {
    /** Ansible reads all files of a directory before those of its subdirectories. */
    private static final Comparator<Path> ORDER = Comparator.<Path, String>comparing(
                    file -> String.valueOf(file.getParent()))
            .thenComparing(Path::toString);

    Outcome evaluate() {
        arguments.alias("file", FreeForm.TEXT, "dir");
        if (List.of().equals(arguments.values().getOrDefault("file", List.of()))) {
            // A lookup such as first_found has found nothing.
            arguments.values().clear();
            var message = "Could not find file on the controller, because the task names no file";
            return new Outcome.Failure(message, Map.of("msg", message, "message", message));
        }
        var name = arguments.takeText("file").strip();
        var extensions = CommandModules.splitList(arguments.take("extensions").orElse("yaml,yml,json"));
        boolean ignoresUnknown = arguments.takeFlag("ignore_unknown_extensions", false);
        int depth = Integer.parseInt(arguments.takeText("depth", "0"));
        var selects = takeNameFilter();
        var into = arguments.take("name");
        boolean merges = arguments.takeText("hash_behaviour", "replace").equals("merge");
        TaskScope.requireNoneLeft("include_vars", arguments);

        var path = scope.expansion.files.locate("vars", name, scope.task, scope.play);
        var selected = new ArrayList<Path>();
        for (var file : listFiles(path, depth)) {
            var fileName = String.valueOf(file.getFileName());
            int dot = fileName.lastIndexOf('.');
            boolean isKnown = extensions.contains(dot > 0 ? fileName.substring(dot + 1) : "");
            if (file.equals(path) || (isKnown && selects.test(fileName))) {
                selected.add(file);
            } else if (!ignoresUnknown && selects.test(fileName)) {
                var message = "'" + file + "' does not have a valid extension: " + String.join(", ", extensions);
                return new Outcome.Failure(message, Map.of("msg", message, "message", message));
            }
        }
        var values = scope.expansion.files.readVariables(selected);
        if (into.isPresent()) {
            var key = scope.task.getCall().key();
            var entries = values.entrySet().stream()
                    .map(entry ->
                            new YamlValue.MappingEntry(key.withText(entry.getKey()), (YamlValue) entry.getValue()))
                    .toList();
            values = new HashMap<>(Map.of(into.get().toString(), new YamlValue.Mapping(key.position(), entries)));
        }
        if (merges) {
            var withNewValues = scope.with(Map.copyOf(values));
            values.replaceAll((variable, value) ->
                    value instanceof YamlValue.Mapping added && scope.lookUp(variable) instanceof Map<?, ?> old
                            ? merge(Values.requireComplete(old), withNewValues.evaluate(added))
                            : value);
        }
        return new Outcome.Variables(
                values,
                Map.of(
                        "ansible_included_var_files",
                        selected.stream().map(Path::toString).toList(),
                        LazyMap.UNAVAILABLE_KEYS,
                        List.of("ansible_facts")));
    }

    private Predicate<String> takeNameFilter() {
        var wanted = PythonPattern.forText(arguments.takeText("files_matching", ""), "");
        var written = arguments.take("ignore_files").orElse(List.of());
        var ignored = new ArrayList<PythonPattern>();
        for (var pattern : written instanceof List<?> items
                ? items
                : List.of(Values.toText(written).split("\\s+", -1))) {
            if (!pattern.equals("")) {
                ignored.add(PythonPattern.forText(pattern + "$", ""));
            }
        }
        return name -> wanted.isFoundIn(name) && ignored.stream().noneMatch(pattern -> pattern.isFoundIn(name));
    }

    private static List<Path> listFiles(Path path, int depth) {
        try (var paths = Files.walk(path, depth == 0 ? Integer.MAX_VALUE : depth, FileVisitOption.FOLLOW_LINKS)) {
            return paths.filter(Files::isRegularFile).sorted(ORDER).toList();
        } catch (IOException | UncheckedIOException e) {
            throw Refusals.create(
                    "file-unreadable",
                    "cannot list " + path + ": " + e.getMessage(),
                    "check the permissions and the links in the directory");
        }
    }

    private static Object merge(Object old, Object added) {
        if (!(old instanceof Map<?, ?> first && added instanceof Map<?, ?> second)) {
            return added;
        }
        var merged = new LinkedHashMap<Object, Object>(first);
        second.forEach((key, value) -> merged.merge(key, value, IncludeVarsModule::merge));
        return merged;
    }
}
