package dev.runbook.engine.controller.stages;

import dev.runbook.engine.controller.runs.RecordedArguments;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.HostReader;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.runtime.planfile.SavedEvaluation;
import dev.runbook.engine.transport.LocalFileReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The first stage as the operator confirms it, together with what its decisions were made from.
 *
 * @param uploads the local files as the planner has read them
 */
record FirstStage(
        Progress.Stage stage,
        Forecast forecast,
        StagePlanner.PlannedStage planned,
        List<LocalFileReader.Digest> uploads,
        RunSources sources,
        FirstStageReader reader) {
    /** Returns the name of each task of a forecast, by the key of the task. */
    static Map<String, String> listTaskNames(Forecast forecast) {
        var taskNames = new TreeMap<String, String>();
        for (var step : forecast.steps()) {
            if (step.when().orElse(null) instanceof TaskCondition condition) {
                condition
                        .origin()
                        .ifPresent(origin ->
                                taskNames.put(Work.toTaskKey(origin.location(), origin.name()), origin.name()));
            }
        }
        return taskNames;
    }

    /** Returns what a saved plan needs in order to repeat its reads. Any variable may be a secret, so only declared inputs are stored. */
    SavedEvaluation save(
            RunbookLoadRequest request, RunbookLoadResult.LoadedRunbook loaded, Map<String, String> factsAtLoad) {
        var given = sources.values().stream()
                .filter(value -> !value.equals(Interpreter.ESCALATION))
                .toList();
        var shown = RecordedArguments.of(request, loaded).listInputs();
        var arguments = given.stream()
                .filter(value -> value.text().startsWith("@")
                        ? !sources.hasUnreadableFile()
                        : shown.contains(value) || AllowedProblems.isForEngine(value, request.environment()))
                .map(RunbookLoadRequest.InputArgument::text)
                .toList();
        var constants = new TreeMap<>(reader.answers().constants());
        var environment = constants.keySet().stream()
                .filter(key -> key.startsWith(HostReader.ENVIRONMENT)
                        && !constants.getOrDefault(key, List.of()).isEmpty())
                .map(key -> key.substring(HostReader.ENVIRONMENT.length()))
                .toList();
        environment.forEach(name -> constants.remove(HostReader.ENVIRONMENT + name));
        return new SavedEvaluation(
                sources.workingDirectory(),
                sources.runbook(),
                arguments,
                arguments.size() < given.size(),
                environment,
                sources.unreachable(),
                constants,
                Decisions.of(stage, forecast, Optional.empty()).all(),
                uploads,
                factsAtLoad,
                reader.hasUnstableRead());
    }

    /** Compares the decisions with those of a new evaluation. */
    Optional<PlanChange> findChange(Reevaluation.Result now, Secrets secrets) {
        return now.findChangeFrom(
                        Decisions.of(stage, forecast, Optional.of(secrets.values())), /* includesSecrets= */ true)
                .or(() -> SavedDecisions.findChangedUpload(uploads))
                // A forecast does not show every effect of an edit.
                .or(() -> stage.isLast()
                        ? Optional.empty()
                        : sources.findEditedFile().map(file -> new PlanChange("localhost", file + " has changed")));
    }
}
