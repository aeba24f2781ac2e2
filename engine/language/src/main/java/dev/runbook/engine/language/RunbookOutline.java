package dev.runbook.engine.language;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.formats.yaml.YamlValue.Mapping;
import dev.runbook.engine.formats.yaml.YamlValue.Scalar;
import dev.runbook.engine.language.bind.StepParameterBinder;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The parts of a runbook that tell a user how to run it. Reading an outline is much faster than loading the runbook,
 * because the steps are not parsed.
 *
 * @param name the runbook's {@code name} as written, or an empty string
 * @param description the runbook's {@code description}, or an empty string
 * @param inputs the runbook's own inputs, followed by those of the files in {@code inputs_from}
 */
public record RunbookOutline(String name, String description, List<InputDeclaration> inputs) {
    public RunbookOutline {
        inputs = List.copyOf(inputs);
    }

    /** Reads the valid parts of an outline and reports any problems. Returns empty if the file is not a runbook. */
    public static Optional<RunbookOutline> read(
            Path path, InvocationEnvironment environment, Consumer<Problem> problems) {
        var files = new RunbookFiles(environment, problems);
        var binder = new StepParameterBinder(environment, problems);
        return files.readRunbook(path)
                .map(file -> new RunbookOutline(
                        readText(file.root(), "name"),
                        readText(file.root(), "description"),
                        DeclaredInputs.read(file, files, binder, problems).declarations()));
    }

    private static String readText(Mapping root, String key) {
        return root.findMappingEntry(key)
                .map(entry -> entry.value() instanceof Scalar scalar && !scalar.isNull() ? scalar.text() : "")
                .orElse("");
    }
}
