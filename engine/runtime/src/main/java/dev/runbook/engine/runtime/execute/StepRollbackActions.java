package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.SystemdUnitAction.RestoreUnitState.Baseline;
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The undo actions that one step requires on one host according to the journal, in reverse order of execution.
 *
 * @param undos the undo actions that can run automatically
 * @param irreversible the earlier action that cannot be undone automatically, if any
 */
record StepRollbackActions(List<UndoAction> undos, Optional<IrreversibleAction> irreversible) {
    StepRollbackActions {
        undos = List.copyOf(undos);
    }

    /**
     * A single undo action.
     *
     * @param index the index of the action that it undoes
     * @param number the sequence number, which is stable across retries because a host uses it to identify the command
     * @param isRestart whether the action is part of a restart that follows the undo of earlier steps
     */
    record UndoAction(int index, int number, Action action, boolean isRestart) {
        boolean isWait() {
            return action.hasEffect(Effect.WaitsFor.class);
        }

        boolean reloadsUnitFiles() {
            return action instanceof SystemdUnitAction.ReloadUnits;
        }

        boolean interruptsServiceOrRunsCommand() {
            return action.hasEffect(Effect.RunsCommand.class)
                    || (action.hasEffect(Effect.ServiceEffect.class) && !action.hasEffect(Effect.StartsService.class));
        }

        /** Returns whether this action is a safety check that must pass before the other undo actions run. */
        boolean isPrecondition() {
            return StepRollbackActions.isPrecondition(action);
        }

        /**
         * Returns whether hosts must perform this action one at a time. Hosts start stopped units together, because the
         * members of a cluster may wait for each other.
         */
        boolean isRolling() {
            boolean onlyStarts = action instanceof SystemdUnitAction.RestoreUnitState restore
                    && (restore.activation().kind() == UnitActivation.Kind.START
                            || restore.activation().kind() == UnitActivation.Kind.NONE);
            return isPrecondition() || (isRestart && action.hasEffectToUndo() && !onlyStarts);
        }

        /** Returns whether this action starts or restarts a service, or waits for a condition that requires a running service. */
        boolean startsOrAwaitsService() {
            return isRestart
                    || action.hasEffect(Effect.StartsService.class)
                    || action.hasEffect(Effect.RestartsService.class)
                    || (action instanceof SystemdUnitAction.RestoreUnitState restore
                            && !restore.activation().equals(UnitActivation.NONE))
                    || streamProbes(action).anyMatch(probe -> !probe.waitsForServiceToStop());
        }
    }

    record IrreversibleAction(Action action, String reason) {}

    /** Returns the actions to send. A new directory may hold the results of a command without an undo. */
    static List<Action> adaptTo(RunState state, List<UndoAction> undos) {
        boolean retainsData = state.hasRunCommand();
        boolean keepsUsedDirectories = retainsData && state.hasRunCommandWithoutUndo();
        var actions = new ArrayList<Action>();
        for (var undo : undos) {
            var action = keepsUsedDirectories && undo.action() instanceof FileAction.RestorePath restore
                    ? new FileAction.RestorePath(restore.path(), Optional.of(true))
                    : undo.action();
            actions.add(retainsData ? action.retainingData() : action);
        }
        return actions;
    }

    private static Stream<Probe> streamProbes(Action action) {
        return action.streamEffects(Effect.WaitsFor.class).map(Effect.WaitsFor::probe);
    }

    static boolean isPrecondition(Action action) {
        return streamProbes(action).anyMatch(Probe::isRollbackPrecondition);
    }

    StepRollbackActions retain(Predicate<UndoAction> isKept) {
        return new StepRollbackActions(undos.stream().filter(isKept).toList(), irreversible);
    }

    /** Returns the same actions, with another activation for the unit of a {@code service} step. */
    StepRollbackActions withActivation(UnitActivation activation, Optional<Baseline> baseline) {
        var changed = new ArrayList<>(undos);
        changed.replaceAll(undo -> undo.action() instanceof SystemdUnitAction.RestoreUnitState restore
                ? new UndoAction(
                        undo.index(),
                        undo.number(),
                        new SystemdUnitAction.RestoreUnitState(restore.unit(), activation, restore.timeout(), baseline),
                        undo.isRestart())
                : undo);
        return new StepRollbackActions(changed, irreversible);
    }

    /** Gives the actions of a restart the next indexes and numbers, so that an attempt never counts as the restart. */
    StepRollbackActions toAttempt() {
        var attempt = new ArrayList<>(undos);
        attempt.replaceAll(
                undo -> new UndoAction(undo.index() + undos.size(), undo.number() + undos.size(), undo.action(), true));
        return new StepRollbackActions(attempt, irreversible);
    }

    /**
     * Returns what remains of a restart. A restart that has failed begins again, because the host may have been
     * repaired. If only the results of the final health checks are missing, only those checks are repeated.
     */
    StepRollbackActions selectUnfinished(StepState step, String host) {
        if (undos.isEmpty() || step.status(host, undos.getLast().index()) == RunState.ActionStatus.UNDONE) {
            return retain(_ -> false);
        }
        for (var undo : undos) {
            var status = step.status(host, undo.index());
            if (status == RunState.ActionStatus.FAILED || (!undo.isWait() && status != RunState.ActionStatus.UNDONE)) {
                return this;
            }
        }
        return retain(undo -> undo.isWait() && !undo.isPrecondition());
    }

    /** Returns the conditions that must hold before the step is undone on the host. */
    List<Probe> listPreconditions() {
        return undos.stream()
                .flatMap(undo -> streamProbes(undo.action()))
                .filter(Probe::isRollbackPrecondition)
                .toList();
    }

    /** Returns the path whose earlier state the host records when it performs an action. */
    static Optional<String> findRecordedPath(Action action) {
        return action instanceof PathAction change ? Optional.of(change.path()) : Optional.empty();
    }

    /** Returns the action that tidies up what the path actions of the given steps have retained on a host, if any. */
    static Optional<Action> findArchiveAction(List<RunPlan.Step> steps, String host) {
        var records = new ArrayList<String>();
        for (var step : steps) {
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                if (findRecordedPath(actions.get(index)).isPresent()
                        || actions.get(index).listUndoActions().stream()
                                .anyMatch(FileAction.RestorePath.class::isInstance)) {
                    records.add(ActionSequenceNumbers.nameRecord(step.index(), index));
                }
            }
        }
        return records.isEmpty() ? Optional.empty() : Optional.of(new FileAction.ArchiveRetainedPaths(records));
    }

    boolean hasAnythingToUndo() {
        return !undos.isEmpty() || irreversible.isPresent();
    }

    static StepRollbackActions of(StepState step, String host) {
        var undos = new ArrayList<UndoAction>();
        var actions = step.actionsOn(host);
        var possible = listAllPossibleUndoActions(actions);
        int next = 0;
        for (int index = actions.size() - 1; index >= 0; index--) {
            if (!needsUndo(step, host, index)) {
                continue;
            }
            if (actions.get(index).rollbackStrategy() instanceof RollbackStrategy.UnsupportedRollback(var reason)) {
                return new StepRollbackActions(undos, Optional.of(new IrreversibleAction(actions.get(index), reason)));
            }
            // The possible undo actions are in the order of this loop.
            for (; next < possible.size() && possible.get(next).index() >= index; next++) {
                var undo = possible.get(next);
                if (undo.index() == index && !undo.isPrecondition()) {
                    undos.add(undo);
                }
            }
        }
        if (!undos.isEmpty()) {
            possible.stream().filter(UndoAction::isPrecondition).forEach(undos::addFirst);
        }
        return new StepRollbackActions(undos, Optional.empty());
    }

    /** Returns every undo action that the given actions could require, in execution order. */
    static List<UndoAction> listAllPossibleUndoActions(List<Action> actions) {
        var undos = new ArrayList<UndoAction>();
        for (int index = actions.size() - 1; index >= 0; index--) {
            for (var undo : actions.get(index).listUndoActions()) {
                undos.add(new UndoAction(index, undos.size(), undo, false));
            }
        }
        return undos;
    }

    private static boolean needsUndo(StepState step, String host, int index) {
        return switch (step.status(host, index)) {
            case ALREADY_DONE, NOT_STARTED -> false;
            case UNDONE -> hasUnitFailedToStart(step, host, index);
            case DONE, FAILED, IN_DOUBT ->
                step.actionsOn(host).get(index).hasEffectToUndo() || hasLaterActionChangedHost(step, host, index);
        };
    }

    /**
     * Returns whether an earlier rollback attempt started a unit that never became active. Such a unit is started
     * again, because the problem may have been fixed since.
     */
    private static boolean hasUnitFailedToStart(StepState step, String host, int index) {
        var actions = step.actionsOn(host);
        return index > 0
                && actions.get(index) instanceof SystemdUnitAction.StopUnit stopped
                && stopped.direction().appliesToNormalRun()
                && actions.get(index - 1)
                        instanceof WaitForProbeAction(Probe.SystemdUnitActiveProbe(var awaited), var _, var _)
                && awaited.equals(stopped.unit())
                && needsUndo(step, host, index - 1);
    }

    /**
     * Returns whether a later action in the same step changed the host. If not, there is nothing to revert, and the
     * rollback must skip its wait. The awaited condition may never have been true.
     */
    private static boolean hasLaterActionChangedHost(StepState step, String host, int index) {
        var actions = step.actionsOn(host);
        return IntStream.range(index + 1, actions.size())
                .anyMatch(later -> step.status(host, later).hasEverBegun()
                        && actions.get(later).hasEffectToUndo());
    }
}
