package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.plan.RollbackRestartScheduler;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Selects the deferred restarts that a rollback must perform (see {@link RollbackRestartScheduler}). The selection
 * depends on two steps, so it is expressed as action statuses that {@link StepRollbackActions} reads step by step.
 */
final class DeferredRestartSelector {
    private DeferredRestartSelector() {}

    private record Restart(int step, String host) {}

    /** Returns the steps that a rollback covers. Actions that need no undo have the status {@code NOT_STARTED}. */
    static NavigableMap<Integer, StepState> listStepsToUndo(RunState state) {
        var recorded = state.undoableSteps();
        var steps = new TreeMap<>(recorded);
        var seen = new HashSet<Restart>();
        recorded.forEach((number, step) -> step.actions()
                .forEach((host, actions) -> IntStream.range(0, actions.size())
                        .filter(index -> findRestartStep(actions.get(index)).isPresent())
                        .boxed()
                        .collect(Collectors.groupingBy(
                                index -> findRestartStep(actions.get(index)).orElseThrow()))
                        .forEach((restartNumber, indexes) -> {
                            var restart = recorded.get(restartNumber);
                            // A later copy is only for a rollback that stops at a command before it reaches the first
                            // copy.
                            boolean isSelected = seen.add(new Restart(restartNumber, host))
                                    || indexes.stream()
                                            .map(actions::get)
                                            .anyMatch(RollbackRestartScheduler::isIntermediateRestart);
                            // An unfinished restart is repeated from its beginning, because the host may have been
                            // repaired.
                            boolean isNeeded = isSelected
                                    && restart != null
                                    && hasChangedHost(restart, host)
                                    && step.status(host, indexes.getFirst()) != ActionStatus.UNDONE;
                            var status = isNeeded ? ActionStatus.DONE : ActionStatus.NOT_STARTED;
                            steps.computeIfPresent(
                                    number, (_, change) -> withActionStatus(change, host, indexes, status));
                            steps.computeIfPresent(
                                    restartNumber,
                                    (_, each) -> withActionStatus(
                                            each,
                                            host,
                                            findActionsWithReplacedUndo(each, host),
                                            ActionStatus.NOT_STARTED));
                        })));
        return steps;
    }

    /** Returns whether the undo of a step repeats a restart that failed on the host, so that the service may be down. */
    static boolean repairsFailedRestart(RunState state, StepState step, String host) {
        var actions = step.actionsOn(host);
        return IntStream.range(0, actions.size())
                .filter(index -> step.status(host, index) == ActionStatus.DONE)
                .mapToObj(index -> findRestartStep(actions.get(index)))
                .flatMap(Optional::stream)
                .anyMatch(restart ->
                        hasFailed(Objects.requireNonNull(state.undoableSteps().get(restart)), host));
    }

    private static Optional<Integer> findRestartStep(Action action) {
        return action.streamEffects(Effect.RepeatsRestart.class)
                .map(Effect.RepeatsRestart::step)
                .findFirst();
    }

    /** An undo replaces the status of a failed action, so a resumed rollback knows it by the actions that never followed. */
    private static boolean hasFailed(StepState step, String host) {
        return step.hasAction(
                host,
                (action, status) -> status.isUnresolved()
                        || (status == ActionStatus.NOT_STARTED
                                && action.direction().appliesToNormalRun()));
    }

    private static boolean hasChangedHost(StepState step, String host) {
        return step.hasAction(host, (action, status) -> action.hasEffectToUndo() && status.hasEverBegun());
    }

    /**
     * Returns the indexes of a restart step's actions whose undo the deferred restart replaces. A step that only
     * restarts a service does not stop it again, or run its undo command early. A step that failed does not wait for the service, which may be unable
     * to start until its files are restored.
     */
    private static List<Integer> findActionsWithReplacedUndo(StepState restart, String host) {
        var actions = restart.actionsOn(host);
        boolean isRestartOnly = RollbackRestartScheduler.hasOnlyRestartChanges(actions);
        var last = restart.status(host, actions.size() - 1);
        boolean isComplete = last == ActionStatus.DONE || last == ActionStatus.ALREADY_DONE;
        return IntStream.range(0, actions.size())
                .filter(index -> isRestartOnly
                        ? stopsServiceOrRunsCommandInRollback(actions.get(index))
                        : !isComplete && actions.get(index).hasEffect(Effect.WaitsFor.class))
                .boxed()
                .toList();
    }

    private static StepState withActionStatus(StepState step, String host, List<Integer> indexes, ActionStatus status) {
        var changed = step;
        for (int index : indexes) {
            changed = changed.withStatus(host, index, status);
        }
        return changed;
    }

    private static boolean stopsServiceOrRunsCommandInRollback(Action action) {
        return action.hasEffect(Effect.RunsCommand.class)
                ? action.changesHostState()
                : action.hasEffect(Effect.StartsService.class)
                        && action.rollbackStrategy() instanceof RollbackStrategy.CompensatingActions(var undos)
                        && undos.stream().anyMatch(undo -> undo.hasEffect(Effect.StopsService.class));
    }
}
