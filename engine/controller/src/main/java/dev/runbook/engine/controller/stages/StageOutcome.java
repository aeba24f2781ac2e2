package dev.runbook.engine.controller.stages;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.runtime.execute.StageResults;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.StageLayout;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The results of a stage in the terms of the interpreter, as the results file stores them.
 *
 * @param dueHandlers for a retry, the hosts on which each handler was due when the run stopped
 */
record StageOutcome(Kind kind, List<Entry> entries, Map<String, List<String>> dueHandlers) {
    enum Kind {
        FINISHED,
        /** The cleanup after a failure begins, and the run will then stop instead of rolling back. */
        STOPPING,
        /** The stage could not be planned or finished. */
        ABORTED,
        /** The operator has resumed the run after its failure. */
        RETRY
    }

    static final StageOutcome EMPTY = new StageOutcome(Kind.FINISHED, List.of());
    static final StageOutcome STOPPING = new StageOutcome(Kind.STOPPING, List.of());
    static final StageOutcome NOT_PLANNED = new StageOutcome(Kind.ABORTED, List.of());

    record Entry(StepResult.Key key, StepResult result) {}

    StageOutcome(Kind kind, List<Entry> entries) {
        this(kind, entries, Map.of());
    }

    Map<StepResult.Key, StepResult> toMap() {
        var results = new LinkedHashMap<StepResult.Key, StepResult>();
        entries.forEach(entry -> results.put(entry.key(), entry.result()));
        return results;
    }

    /** Returns what a step has done on a host, or empty if the step has no known outcome there. */
    static Optional<StepResult> findResult(StageLayout.Placement placement, RunState state, StageResults results) {
        var host = placement.executingHost();
        var step = state.steps().get(placement.step());
        if (step == null) {
            return Optional.empty();
        }
        if (placement.failure().isPresent()) {
            return Optional.of(
                    createFailure(OperationFailure.of(placement.failure().get()), Optional.empty()));
        }
        var actions = step.actionsOn(host);
        var ended = results.resultsOf(placement.step(), host);
        var status = placement.skipped() ? StepResult.Status.SKIPPED : StepResult.Status.UNCHANGED;
        Optional<CommandResult> output = Optional.empty();
        for (int index = 0; index < actions.size(); index++) {
            var action = actions.get(index);
            if (!action.direction().appliesToNormalRun()) {
                continue;
            }
            var result = index < ended.size() ? ended.get(index) : new ActionResult.NotStartedResult();
            if (result.findOutput().isPresent()) {
                output = result.findOutput();
            }
            switch (result) {
                case ActionResult.SuccessResult _ -> {
                    if (HostPlan.notifiesHandlers(action)) {
                        status = StepResult.Status.CHANGED;
                    }
                }
                case ActionResult.UnchangedResult _ -> {
                    if (result.isSkipped()) {
                        status = StepResult.Status.SKIPPED;
                    }
                }
                case ActionResult.FailedResult _, ActionResult.PreconditionFailedResult _ -> {
                    return Optional.of(createFailure(result.findFailure().orElseThrow(), output));
                }
                case ActionResult.NotStartedResult _,
                        ActionResult.UndeliveredResult _,
                        ActionResult.UnknownOutcomeResult _,
                        ActionResult.LockLostResult _ -> {
                    return Optional.empty();
                }
            }
        }
        return Optional.of(new StepResult(status, Optional.empty(), output, placement.outputs()));
    }

    static StepResult createFailure(OperationFailure failure, Optional<CommandResult> output) {
        return new StepResult(StepResult.Status.FAILED, Optional.of(failure), output, Map.of());
    }

    /** Returns whether a command has exited, and the interpreter needs its output, but the results lack that output. */
    static boolean isOutputLost(StageLayout.Placement placement, RunPlan plan, StageResults results) {
        var actions = plan.steps().get(placement.step()).actionsOn(placement.executingHost());
        var ended = results.resultsOf(placement.step(), placement.executingHost());
        for (int index = 0; index < ended.size(); index++) {
            var result = ended.get(index);
            // A failure that was recovered from the journal of a host has no duration.
            boolean hasExited = result instanceof ActionResult.SuccessResult
                    || (result instanceof ActionResult.FailedResult failed
                            && failed.took().isZero());
            if (hasExited
                    && result.findOutput().isEmpty()
                    && actions.get(index)
                            .streamEffects(Effect.RunsCommand.class)
                            .anyMatch(Effect.RunsCommand::storesResult)) {
                return true;
            }
        }
        return false;
    }

    /** Adds the result of a command that a simulated host could not run: no output, and the first accepted status. */
    static StepResult assumeEmptyOutput(StepResult result, StageLayout.Placement placement, RunPlan plan) {
        int code = 0;
        for (var action : plan.steps().get(placement.step()).actionsOn(placement.executingHost())) {
            if (action instanceof RunCommandAction command && command.options().isPresent()) {
                code = command.options().get().okCodes().getFirst();
            }
        }
        return result.status() == StepResult.Status.FAILED
                ? result
                : new StepResult(
                        result.status(),
                        Optional.empty(),
                        Optional.of(new CommandResult(code, "", "", false)),
                        result.outputs());
    }

    /** A cleanup stage goes on without the hosts that are lost. Its tasks count as failed for those hosts. */
    static void addResultsOfUnavailableHosts(
            RunbookLoadResult.LoadedRunbook stage, Set<String> unavailable, List<Entry> entries) {
        for (var step : stage.selectedSteps()) {
            for (var host : stage.selectHostsOf(step)) {
                if (unavailable.contains(host.name())
                        || unavailable.contains(
                                stage.findDelegateHost(step).orElse(host).name())) {
                    entries.add(new Entry(
                            new StepResult.Key(step.index(), host.name()),
                            createFailure(OperationFailure.of("the host is unreachable"), Optional.empty())));
                }
            }
        }
    }
}
