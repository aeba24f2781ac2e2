package dev.runbook.cli.apply;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TextFile;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.planfile.SavedPlan;
import dev.runbook.engine.runtime.planfile.SavedPlanFile;
import java.nio.file.Path;
import java.util.Optional;

/** Reads saved plan files. */
final class PlanFile {
    private PlanFile() {}

    /** Reads a saved plan. Returns empty if the file is not a saved plan. */
    static Optional<SavedPlan> tryRead(CommandEnvironment environment, Path file) throws UsageException {
        // The runbook loader reports why a file cannot be read.
        var text = TextFile.readSource(environment.resolve(file), file.toString(), _ -> {})
                .filter(SavedPlanFile::isSavedPlan);
        return text.isEmpty() ? Optional.empty() : Optional.of(read(file.toString(), text.get()));
    }

    static SavedPlan read(Path file) throws UsageException {
        return read(file.toString(), TextFile.read(file, file.toString(), UsageException::new));
    }

    private static SavedPlan read(String name, String text) throws UsageException {
        return switch (SavedPlanFile.read(Catalog.installed(), name, text)) {
            case SavedPlanFile.ParseResult.ParsedPlan(var saved) -> saved;
            case SavedPlanFile.ParseResult.ParseFailure(var problem) -> throw new UsageException(problem);
        };
    }
}
