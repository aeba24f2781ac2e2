package dev.runbook.engine.language.playbooks;

import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;

/** Turns the tasks of a playbook into steps, one stage at a time. */
public final class Interpreter implements AutoCloseable {
    private final Supplier<Optional<RunbookLoadResult>> expansion;

    public Interpreter(
            Catalog catalog,
            RunbookLoadRequest request,
            RunbookLoadResult.LoadedRunbook loaded,
            HostReader reader,
            RunIdentity run) {
        expansion = () -> Playbooks.expand(catalog, request, loaded, reader, run);
    }

    /** Evaluates the tasks of the first stage. */
    public Progress start() {
        return switch (expansion.get().orElse(null)) {
            case null -> new Progress.EscalationNeeded();
            case RunbookLoadResult.LoadFailure failed ->
                new Progress.Failure(failed.problems(), List.of(), OptionalInt.empty());
            case RunbookLoadResult.LoadedRunbook steps ->
                new Progress.Stage(
                        1, steps, Optional.empty(), false, OptionalInt.empty(), Set.of(), List.of(), Map.of());
        };
    }

    /** Evaluates the tasks after the first stage without results. A replay does not need the answers of {@code reader}. */
    public Forecast forecast(HostReader reader) {
        return new Forecast(List.of(), Map.of(), List.of(), List.of(), false);
    }

    /** Continues with the results of a finished stage, or without results after a failure that has a floor. */
    public Progress next(Map<StepResult.Key, StepResult> results) {
        throw new IllegalStateException("the interpreter has ended");
    }

    /** Continues after a stage that could not be planned or finished, with the results that exist. */
    public Progress.Failure abort(Map<StepResult.Key, StepResult> results) {
        return new Progress.Failure(List.of(), List.of(), OptionalInt.empty());
    }

    @Override
    public void close() {}
}
