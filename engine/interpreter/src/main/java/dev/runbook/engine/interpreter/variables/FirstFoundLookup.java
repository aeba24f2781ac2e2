package dev.runbook.engine.interpreter.variables;

import dev.runbook.api.module.ModuleArguments;
import dev.runbook.engine.interpreter.model.Refusals;
import dev.runbook.engine.jinja.JinjaException;
import dev.runbook.engine.jinja.Values;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The lookup {@code first_found}. {@code isLoop} is true for {@code with_first_found}. */
record FirstFoundLookup(TaskScope scope, boolean isLoop) {
    private record Options(List<String> files, List<String> paths, boolean skips) {
        static Options read(ModuleArguments given) {
            var options = new Options(
                    split(given.take("files").orElse(List.of()), "[,;]"),
                    split(given.take("paths").orElse(List.of()), "[,:;]"),
                    given.takeFlag("skip", false));
            Refusals.requireNoneLeft(given);
            return options;
        }
    }

    /** Returns the first file that exists, or no file if the option {@code skip} permits that. */
    List<Object> find(List<Object> terms, ModuleArguments given) {
        given.values().values().forEach(Values::requireComplete);
        var options = Options.read(given);
        var candidates = new ArrayList<String>();
        for (var term : Lookups.flatten(terms.isEmpty() ? options.files() : terms, Integer.MAX_VALUE)) {
            // As in Ansible, a mapping replaces all options, also for the names that follow it.
            if (term instanceof Map<?, ?> map) {
                var values = new HashMap<String, Object>();
                map.forEach((name, value) -> values.put(name.toString(), value));
                options = Options.read(new ModuleArguments(values, Set.of()));
            }
            for (var directory : options.paths().isEmpty() ? List.of("") : options.paths()) {
                for (var file : term instanceof Map ? options.files() : split(term, "[,;]")) {
                    candidates.add(file.startsWith("/") || directory.isEmpty() ? file : directory + "/" + file);
                }
            }
        }
        for (var candidate : candidates) {
            var found = findFile(candidate);
            if (found.isPresent()) {
                return List.of(found.get().toString());
            }
        }
        if (!options.skips()) {
            throw Refusals.create(
                    "file-missing",
                    "first_found has found none of " + candidates,
                    "add one of the files, or set `skip: true`");
        }
        return List.of();
    }

    /** Since ansible-core 2.19, only a loop searches the subdirectory that belongs to its module. */
    private Optional<Path> findFile(String name) {
        var module = isLoop ? scope.task().getModule() : "";
        var subdirectory = module.contains("template") ? "templates" : module.contains("var") ? "vars" : "files";
        return scope.findFile(isLoop ? subdirectory : "", name)
                .or(() -> scope.task().findRole().flatMap(_ -> scope.findFile("tasks", name)));
    }

    private static List<String> split(Object names, String separator) {
        var parts = new ArrayList<String>();
        for (var name : Lookups.flatten(List.of(names), Integer.MAX_VALUE)) {
            if (!(name instanceof String text)) {
                throw JinjaException.invalid("first_found needs strings as the names of files and directories");
            }
            parts.addAll(List.of(text.split(separator, -1)));
        }
        return parts;
    }
}
