package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.engine.runtime.journal.RestartDuty;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.plan.RollbackRestartScheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Selects the deferred restarts that a rollback must perform (see {@link RollbackRestartScheduler}). The selection
 * depends on two steps, so it is expressed as action statuses that {@link StepRollbackActions} reads step by step.
 */
final class DeferredRestartSelector {
    private DeferredRestartSelector() {}

    private record Restart(int step, String host) {}

    /**
     * A part of a rollback: the undo of a step, or the {@link RestartDuty} of a step.
     *
     * @param position the index of the step that the rollback has reached, which is lower than {@code number} for a duty
     * @param step the step with the index {@code number}. Actions that are not undone now have the status {@code NOT_STARTED}.
     */
    record StepUndo(int position, int number, StepState step, List<String> hosts) {
        StepUndo withHosts(List<String> selected) {
            return new StepUndo(position, number, step, selected);
        }
    }

    /** Returns the parts of the current pass of a rollback, in order. A duty whose position the pass does not reach comes last. */
    static List<StepUndo> listUndos(RunState state) {
        var steps = listStepsToUndo(state);
        var undos = new ArrayList<StepUndo>();
        var duties = new ArrayList<StepUndo>();
        steps.forEach((number, step) -> {
            var hosts = List.copyOf(new TreeSet<>(step.actions().keySet()));
            var recorded = Objects.requireNonNull(state.steps().get(number));
            var own = step;
            var byPosition = new TreeMap<Integer, StepState>();
            for (var duty : RestartDuty.listIn(number, recorded)) {
                own = duty.withStatus(own, ActionStatus.NOT_STARTED);
                own = withActionStatus(
                        own, duty.host(), findActionsWithReplacedUndo(recorded, duty.host()), ActionStatus.NOT_STARTED);
                if (isDue(duty, recorded, steps.firstKey())) {
                    var selected = byPosition.computeIfAbsent(duty.position(), _ -> withNothingToUndo(recorded));
                    byPosition.put(duty.position(), duty.withStatus(selected, ActionStatus.DONE));
                }
            }
            undos.add(new StepUndo(number, number, own, hosts));
            byPosition.forEach((position, selected) -> duties.add(new StepUndo(position, number, selected, hosts)));
        });
        // A rollback repeats restarts in the order of the runbook, and then starts stopped units in reverse order.
        duties.sort(Comparator.comparingInt(
                duty -> stopsService(duty.step()) ? Integer.MAX_VALUE - duty.number() : duty.number()));
        undos.addAll(duties);
        undos.sort(Comparator.comparingInt(StepUndo::position).reversed());
        return undos;
    }

    private static boolean isDue(RestartDuty duty, StepState restart, int firstUndone) {
        boolean isIntermediate = duty.indexes().stream()
                .map(restart.actionsOn(duty.host())::get)
                .anyMatch(RollbackRestartScheduler::isIntermediateRestart);
        if (isIntermediate && duty.position() < firstUndone) {
            return false;
        }
        // A service that `always` has stopped stays stopped.
        if (stopsService(restart) && restart.isCleanup()) {
            return false;
        }
        // A reload of unit files counts, although it has no undo of its own.
        return restart.hasAction(
                        duty.host(),
                        (action, status) -> action.changesHostState()
                                && action.direction().appliesToNormalRun()
                                && status.hasEverBegun())
                && restart.status(duty.host(), duty.indexes().getFirst()) != ActionStatus.UNDONE;
    }

    private static boolean stopsService(StepState step) {
        return step.actions().values().stream().anyMatch(RollbackRestartScheduler::stopsUnit);
    }

    private static StepState withNothingToUndo(StepState step) {
        var statuses = new TreeMap<>(step.statuses());
        statuses.replaceAll((_, own) -> Collections.nCopies(own.size(), ActionStatus.NOT_STARTED));
        return new StepState(
                step.name(), step.type(), step.roles(), step.actions(), statuses, step.undoing(), Map.of());
    }

    /** Returns the steps that a rollback covers, with the copies of restarts selected that they store for later steps. */
    private static NavigableMap<Integer, StepState> listStepsToUndo(RunState state) {
        var recorded = state.undoableSteps();
        var steps = new TreeMap<>(recorded);
        var seen = new HashSet<Restart>();
        recorded.forEach((number, step) -> step.actions()
                .forEach((host, actions) -> IntStream.range(0, actions.size())
                        .filter(index -> findRestartStep(actions.get(index)).isPresent()
                                && RestartDuty.findPosition(actions.get(index)).isEmpty())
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
                                    && !restart.isCleanup()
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
                        hasFailed(Objects.requireNonNull(state.steps().get(restart)), host));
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
