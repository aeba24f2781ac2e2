package dev.runbook.engine.controller.stages;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.Interpreter;
import dev.runbook.engine.interpreter.playbook.PlaybookFiles;
import dev.runbook.engine.interpreter.stage.Forecast;
import dev.runbook.engine.interpreter.stage.InheritedHandlers;
import dev.runbook.engine.interpreter.stage.Progress;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.catalog.Catalog;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.planfile.SavedEvaluation;
import dev.runbook.engine.transport.NodeSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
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
        NodeSet fleet,
        InheritedHandlers inherited) {
    /**
     * What a resume compares.
     *
     * @param planned the answers of the first stage
     * @param stopped the answers of the moment when the run stopped. Empty while the run is in progress, and after a crash.
     * @param later {@code planned}, and the answers that the reading tasks of the later stages had at the stop
     */
    record Stop(Answers planned, Optional<Answers> stopped, Optional<Answers> later) {
        static Stop ofRunningRun(Answers planned) {
            return new Stop(planned, Optional.empty(), Optional.empty());
        }
    }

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

        Decisions listCertainChanges() {
            return Decisions.of(
                    stage(), forecast, Optional.of(evaluation.secrets().values()), /* onlyCertainChanges= */ true);
        }

        List<Decisions.Guarded> listGuarded(FinishedTasks finished, RunState state) {
            return Decisions.listGuarded(stage(), forecast, finished, state);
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
        return evaluate(answers, Set.of());
    }

    /** Also makes the reads at the given locations of later stages. */
    Result evaluate(Answers answers, Set<String> laterReads) {
        removeMasks();
        var results = new ResultsFile();
        var reader = new FirstStageReader(live, answers, laterReads);
        var evaluation = new Evaluation(
                new Interpreter(catalog, request, loaded, new RecordingHostReader(reader, results), run, inherited),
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
        return StopCauses.fromFirstError(problems)
                .map(cause -> new PlanChange(
                        cause.host().orElse("localhost"), "a task has begun to fail (" + cause.describe() + ")"));
    }

    /** The plan has read without masking, and a secret may happen to be a part of an answer. */
    void removeMasks() {
        fleet.nodes().values().forEach(node -> node.setMaskedSecrets(Secrets.NONE));
    }

    /** Repeats the reads that the run has made, so that a resume can tell later changes from those of the run. */
    Stop observeStop(FirstStageReader reader) {
        removeMasks();
        var planned = reader.answers();
        var stopped = reader.readAgain();
        if (!reader.listLaterReads().isEmpty()) {
            try (var all = evaluate(planned.with(planned), reader.listLaterReads())) {
                var later = all.reader().answers();
                return new Stop(planned, Optional.of(later.with(stopped)), Optional.of(later));
            }
        }
        return new Stop(planned, Optional.of(stopped), Optional.empty());
    }

    /**
     * Returns a remaining change that the tasks would no longer make. This comparison serves where the exact decisions are
     * not known: after a crash, and for the reads of later stages.
     */
    Optional<PlanChange> findOutdatedChange(Stop stop, Set<String> laterReads, FinishedTasks finished, RunState state) {
        var repeated = listFinishedReads(stop.later().isPresent() ? laterReads : Set.of(), finished, state);
        if (stop.stopped().isPresent() && repeated.isEmpty()) {
            return Optional.empty();
        }
        var used = stop.later().orElse(stop.planned());
        var stopped = stop.stopped().orElse(used);
        try (var planned = evaluate(used.with(used), repeated)) {
            var changed = planned.reader().readAgain().retainDifferencesFrom(stopped);
            changed.files().clear();
            if (planned.failure().isPresent() || !changed.hasReads()) {
                return Optional.empty();
            }
            var known = planned.reader().answers();
            try (var now = evaluate(known.with(changed), repeated);
                    var before = evaluate(known.with(stopped.retainReads(changed.listKeys())), repeated)) {
                if (before.failure().isPresent() || now.failure().isPresent()) {
                    return before.failure().isPresent() ? Optional.empty() : now.failure();
                }
                var outdated = new LinkedHashSet<>(
                        planned.listCertainChanges().skipTasks(finished).all());
                outdated.retainAll(new HashSet<>(before.listCertainChanges().all()));
                now.decisions(true).all().forEach(outdated::remove);
                // An interrupted task is continued, and has probably caused the change itself.
                outdated.removeIf(decision -> stop.stopped().isEmpty() && hasBegun(decision, state));
                return outdated.stream().findFirst().map(Decisions::describeChange);
            }
        }
    }

    /** Returns the locations of the reads that have run in any batch. A pending read gets the current value anyway. */
    private static Set<String> listFinishedReads(Set<String> laterReads, FinishedTasks finished, RunState state) {
        var repeated = new HashSet<>(laterReads);
        state.listPlannedSteps()
                .forEach(step -> step.location()
                        .filter(location -> !finished.locations().contains(location)
                                && !finished.hosts().containsKey(location))
                        .ifPresent(repeated::remove));
        return repeated;
    }

    /**
     * Returns a remaining change that its guards or the facts now rule out, even if the run itself has caused that. Such a
     * guard can no longer reveal the data that has arrived during the stop.
     *
     * @param used the answers that the tasks have got
     */
    Optional<PlanChange> findLapsedGuard(Answers used, Set<String> laterReads, FinishedTasks finished, RunState state) {
        var repeated = listFinishedReads(laterReads, finished, state);
        try (var planned = evaluate(used.with(used), repeated)) {
            if (planned.failure().isPresent()) {
                return Optional.empty();
            }
            var keys = new HashSet<String>();
            planned.listGuarded(finished, state)
                    .forEach(task -> task.guards()
                            .forEach(guard -> keys.addAll(planned.reader().listKeysOf(guard.location()))));
            var current = planned.reader().answers().with(used);
            if (keys.isEmpty() && current.facts().isEmpty()) {
                return Optional.empty();
            }
            current.reads().keySet().removeAll(keys);
            current.facts().clear();
            try (var now = evaluate(current, repeated)) {
                if (now.failure().isPresent()) {
                    return now.failure();
                }
                var kept = new HashSet<List<String>>();
                now.decisions(true).all().forEach(task -> kept.add(List.of(task.host(), task.location())));
                return planned.listCertainChanges().skipTasks(finished).all().stream()
                        .filter(task -> !kept.contains(List.of(task.host(), task.location())) && !hasBegun(task, state))
                        .findFirst()
                        .map(Decisions::describeChange);
            }
        }
    }

    private static boolean hasBegun(SavedEvaluation.Decision decision, RunState state) {
        return state.listPlannedSteps().stream()
                .filter(step -> step.location().equals(Optional.of(decision.location())))
                .map(step -> state.steps().get(step.index()))
                .anyMatch(step -> step != null && step.hasAction(decision.host(), (_, status) -> status.hasBegun()));
    }

    /**
     * Returns how a change since a stop would decide the remaining tasks differently. A read that only the run itself has
     * changed keeps the answer of the plan, as a registered result does in Ansible.
     *
     * @param planned the evaluation with the answers of the plan
     */
    Optional<PlanChange> findChangeSince(Answers stopped, Result planned, FinishedTasks finished) {
        var known = planned.reader().answers();
        var changed = planned.reader().readAgain().retainDifferencesFrom(stopped);
        // A template is a source of the playbook, and not an observation.
        planned.evaluation()
                .forecast(planned.reader().forForecast())
                .sources()
                .forEach(path -> changed.files().remove(PlaybookFiles.toContentKey(path)));
        if (!changed.hasReads()) {
            return Optional.empty();
        }

        try (var now = evaluate(known.with(changed));
                var before = evaluate(known.with(stopped.retainReads(changed.listKeys())))) {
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
}
