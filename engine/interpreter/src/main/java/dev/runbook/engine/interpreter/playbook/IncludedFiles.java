package dev.runbook.engine.interpreter.playbook;

import dev.runbook.engine.formats.yaml.YamlValue;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.formats.yaml.YamlValue.Sequence;
import dev.runbook.engine.interpreter.model.Task;
import dev.runbook.engine.language.PlayControl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Finds the files of tasks that a document includes or imports under a fixed name, without evaluating any task. */
final class IncludedFiles {
    private IncludedFiles() {}

    /** Returns the documents of the direct and indirect includes, as far as they exist and can be parsed. */
    static List<YamlValue> readAll(Path path, YamlValue document, Function<Path, Optional<YamlValue>> parser) {
        var documents = new ArrayList<YamlValue>();
        var seen = new HashSet<Path>();
        var remaining = new ArrayDeque<>(list(path, document));
        while (!remaining.isEmpty()) {
            var file = remaining.remove();
            if (seen.add(file) && Files.isRegularFile(file)) {
                parser.apply(file).ifPresent(included -> {
                    documents.add(included);
                    remaining.addAll(list(file, included));
                });
            }
        }
        return documents;
    }

    /** Returns the paths next to a file at which its direct includes may be. */
    static List<Path> list(Path path, YamlValue value) {
        var found = new ArrayList<Path>();
        if (value instanceof Sequence sequence) {
            sequence.items().forEach(item -> found.addAll(list(path, item)));
        } else if (value instanceof Mapping mapping) {
            for (var entry : mapping.entries()) {
                found.addAll(list(path, entry.value()));
                if (isInclude(entry.name())) {
                    findName(entry.value()).ifPresent(name -> {
                        found.add(path.resolveSibling(name).normalize());
                        found.add(path.resolveSibling("tasks").resolve(name).normalize());
                    });
                }
            }
        }
        return found;
    }

    private static boolean isInclude(String key) {
        return PlayControl.find(key.substring(key.lastIndexOf('.') + 1))
                .filter(control -> control == PlayControl.INCLUDE_TASKS || control == PlayControl.IMPORT_TASKS)
                .isPresent();
    }

    private static Optional<String> findName(YamlValue arguments) {
        var name = arguments instanceof Mapping mapping
                ? Task.find(mapping, PlayReader.TASK_FILE)
                : Optional.of(arguments);
        return name.orElse(null) instanceof Scalar text && text.text().matches("[\\w./-]+")
                ? Optional.of(text.text())
                : Optional.empty();
    }
}
