package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.NodeSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Evaluates the first stage and the forecast again, because the hosts and the files may have changed during a wait. */
record Reevaluation(
        Catalog catalog,
        RunbookLoadRequest request,
        RunbookLoadResult.LoadedRunbook loaded,
        RunIdentity run,
        PlaybookHostReader live,
        NodeSet fleet) {
    /** The reads of the first stage, with the answers of the plan and those of the moment when the run stopped. */
    record Stop(Answers planned, Answers stopped) {}

    /** An interpreter that waits at its first stage, unless it has met a {@code failure}. */
    record Result(
            Evaluation evaluation,
            ResultsFile results,
            FirstStageReader reader,
            Forecast forecast,
            Optional<PlanChange> failure)
            implements AutoCloseable {
        Progress.Stage stage() {
            return (Progress.Stage) evaluation.progress();
        }

        Decisions decisions(boolean includesSecrets) {
            return Decisions.of(
                    stage(),
                    forecast,
                    includesSecrets ? Optional.of(evaluation.secrets().values()) : Optional.empty());
        }

        Optional<PlanChange> findChangeFrom(Decisions earlier, boolean includesSecrets) {
            return failure.or(() -> decisions(includesSecrets).findChangeFrom(earlier));
        }

        @Override
        public void close() {
            evaluation.close();
        }
    }

    /** Evaluates the tasks with the given answers, and reads what those lack. Removes the secrets from the nodes. */
    Result evaluate(Answers answers) {
        removeMasks();
        var results = new ResultsFile();
        var reader = new FirstStageReader(live, answers);
        var evaluation = new Evaluation(
                new Interpreter(catalog, request, loaded, new RecordingHostReader(reader, results), run),
                results,
                Optional.empty());
        var forecast = Forecast.NONE;
        Optional<PlanChange> failure;
        try {
            failure = switch (evaluation.start()) {
                case Progress.Stage stage -> {
                    forecast = stage.isLast() ? forecast : evaluation.forecast(reader.forForecast());
                    yield forecast.needsEscalation() ? describeEscalation() : describeError(forecast.problems());
                }
                case Progress.Failure failed ->
                    describeError(failed.problems())
                            .or(() -> Optional.of(new PlanChange("localhost", "the tasks have begun to fail")));
                case Progress.EscalationNeeded() -> describeEscalation();
            };
        } catch (PlaybookHostReader.UnreadableHostException e) {
            failure = describeError(e.problems);
        }
        return new Result(evaluation, results, reader, forecast, failure);
    }

    private static Optional<PlanChange> describeEscalation() {
        return Optional.of(new PlanChange("localhost", "a task with `become` has become due"));
    }

    static Optional<PlanChange> describeError(List<Problem> problems) {
        return StageDriver.toCause(problems)
                .map(cause -> new PlanChange(
                        cause.host().orElse("localhost"), "a task has begun to fail (" + cause.describe() + ")"));
    }

    /** The plan has read without masking, and a secret may happen to be a part of an answer. */
    void removeMasks() {
        fleet.nodes().values().forEach(node -> node.setMaskedSecrets(Secrets.NONE));
    }

    /**
     * Returns how a change since a stop would decide the remaining tasks differently. A read that only the run itself has
     * changed keeps the answer of the plan, as a registered result does in Ansible.
     *
     * @param planned the evaluation with the answers of the plan
     * @param finished the locations of the tasks that have no step left to run
     */
    Optional<PlanChange> findChangeSince(Stop stop, Result planned, Set<String> finished, boolean comparesFiles) {
        var changed = planned.reader().readAgain().retainDifferencesFrom(stop.stopped());
        if (!comparesFiles) {
            changed.files().clear();
        }
        // A template is a source of the playbook, and not an observation.
        planned.evaluation()
                .forecast(planned.reader().forForecast())
                .sources()
                .forEach(path -> changed.files().remove(PlaybookFiles.toContentKey(path)));
        if (!changed.hasReads()) {
            return Optional.empty();
        }

        try (var now = evaluate(stop.planned().with(changed));
                var before = evaluate(stop.planned().with(stop.stopped().retainReads(changed.listKeys())))) {
            if (now.failure().isPresent()) {
                return before.failure().isPresent() ? Optional.empty() : now.failure();
            }
            var remaining = now.decisions(true).skipTasks(finished);
            return before.failure().isEmpty()
                            && remaining
                                    .findChangeFrom(before.decisions(true).skipTasks(finished))
                                    .isEmpty()
                    ? Optional.empty()
                    : remaining.findChangeFrom(planned.decisions(true).skipTasks(finished));
        }
    }

    /** Returns the locations of the tasks that have no step left to run. */
    static Set<String> listFinishedTasks(RunState state) {
        var finished = new HashSet<String>();
        var unfinished = new HashSet<String>();
        var plan = state.plan().orElseThrow();
        int end = state.canRetryFromCheckpoint()
                ? state.findLastCheckpoint().orElse(0)
                : plan.steps().size();
        for (var step : plan.steps()) {
            if (!plan.isSuperseded(step.index())) {
                boolean isDone = step.index() <= end && state.finished().contains(step.index());
                step.location().ifPresent((isDone ? finished : unfinished)::add);
            }
        }
        finished.removeAll(unfinished);
        return finished;
    }
}
