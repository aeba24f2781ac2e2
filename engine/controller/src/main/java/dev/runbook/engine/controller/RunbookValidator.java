package dev.runbook.engine.controller;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.language.inventory.SecretResolver;
import dev.runbook.engine.language.lint.Linter;
import dev.runbook.engine.language.playbooks.Playbooks;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Checks a runbook or a playbook without contacting a host. */
public record RunbookValidator(Catalog catalog) {
    /** The problems of a playbook that the real hosts, their variables or their results may resolve. */
    private static final Set<String> HOST_DEPENDENT_CODES = Set.of(
            "unknown-variable", "run-time-value", "probes-not-allowed", "assertion-failed", "no-hosts", "unknown-host");

    /** Loads and lints a runbook. The tasks of playbooks and roles are expanded for simulated Debian hosts. */
    public RunbookLoader.ValidationResult validate(RunbookLoadRequest request) {
        var checked = new RunbookLoader(catalog).validateRunbook(request);
        if (checked.loaded().isEmpty()) {
            return checked;
        }
        var loaded = checked.loaded().get();
        var problems = new LinkedHashSet<>(checked.problems());
        problems.addAll(new Linter(catalog).lint(loaded).problems());
        if (loaded.runbook().hasAnsibleContent() && checked.missingInputs().isEmpty()) {
            var secrets = new SecretResolver(loaded.inventory(), Secrets.NONE);
            try (var reader = new PlaybookHostReader(Optional.empty(), new HostFactGatherer(), secrets, false)) {
                var run = new RunIdentity("validate", "", Instant.EPOCH, Path.of(""));
                switch (Playbooks.expand(catalog, request, loaded, reader, run).orElseThrow()) {
                    case RunbookLoadResult.LoadedRunbook expanded -> loaded = expanded;
                    case RunbookLoadResult.LoadFailure failed ->
                        failed.problems()
                                .forEach(problem -> problems.add(
                                        HOST_DEPENDENT_CODES.contains(problem.code()) ? problem.asWarning() : problem));
                }
            }
        }
        return new RunbookLoader.ValidationResult(Optional.of(loaded), checked.missingInputs(), List.copyOf(problems));
    }
}
