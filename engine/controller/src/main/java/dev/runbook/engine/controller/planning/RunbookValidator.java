package dev.runbook.engine.controller.planning;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.facts.HostFactGatherer;
import dev.runbook.engine.controller.stages.PlaybookHostReader;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.language.lint.Linter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Checks a runbook or a playbook without contacting a host. */
public record RunbookValidator(Catalog catalog) {
    /** The problems of a playbook that the real hosts, their variables or their results may resolve. */
    private static final Set<String> HOST_DEPENDENT_CODES =
            Set.of("unknown-variable", "assertion-failed", "no-hosts", "unknown-host");

    /** Loads and lints a runbook. The tasks of playbooks and roles are expanded for simulated Debian hosts. */
    public RunbookLoader.ValidationResult validate(RunbookLoadRequest request) {
        var checked = new RunbookLoader(catalog).validateRunbook(request);
        if (checked.loaded().isEmpty()) {
            return checked;
        }
        var loaded = checked.loaded().get();
        var problems = new LinkedHashSet<>(checked.problems());
        if (!loaded.runbook().hasAnsibleContent() || !checked.missingInputs().isEmpty()) {
            problems.addAll(new Linter(catalog).lint(loaded).problems());
        } else {
            // The loader has checked the expressions of a runbook. Their values need an inventory.
            boolean checksValues =
                    loaded.runbook().play().isEmpty() || !request.inventories().isEmpty();
            var secrets = new SecretResolver(loaded.inventory(), Secrets.NONE);
            var run = new RunIdentity("validate", "", Instant.EPOCH, Path.of(""));
            var found = new ArrayList<Problem>();
            try (var reader = new PlaybookHostReader(Optional.empty(), new HostFactGatherer(), secrets, false);
                    var interpreter =
                            new Interpreter(catalog, request, loaded, reader, run, new InheritedHandlers(Map.of()))) {
                switch (interpreter.start()) {
                    case Progress.Stage first -> {
                        var steps = new ArrayList<>(first.runbook().runbook().steps());
                        found.addAll(first.runbook().warnings());
                        if (!first.isLast()) {
                            var forecast = interpreter.forecast(reader);
                            steps.addAll(forecast.steps());
                            found.addAll(forecast.problems());
                        }
                        var files = first.runbook().runbook().includedFiles();
                        loaded = loaded.withRunbook(loaded.runbook().withSteps(steps, files), loaded.warnings());
                    }
                    case Progress.Failure failure -> {
                        found.addAll(failure.problems());
                        found.addAll(interpreter.forecast(reader).problems());
                    }
                    case Progress.EscalationNeeded() -> throw new IllegalStateException("simulated hosts need no sudo");
                }
            }
            found.removeIf(problem -> !checksValues && HOST_DEPENDENT_CODES.contains(problem.code()));
            found.forEach(problem ->
                    problems.add(HOST_DEPENDENT_CODES.contains(problem.code()) ? problem.asWarning() : problem));
        }
        return new RunbookLoader.ValidationResult(Optional.of(loaded), checked.missingInputs(), List.copyOf(problems));
    }
}
