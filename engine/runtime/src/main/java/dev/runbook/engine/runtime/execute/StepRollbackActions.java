package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.api.action.UnitActivation;
import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.engine.runtime.journal.RestartDuty;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
     * @param isDeferredRestart whether the action is part of a restart that follows the undo of a file change
     * @param isDuty whether that restart is a {@link RestartDuty}
     */
    record UndoAction(int index, int number, Action action, boolean isDeferredRestart, boolean isDuty) {
        /** Returns whether the action restarts or reloads a service with its current files, or waits for such a restart. */
        boolean activatesService() {
            return !isPrecondition() && (isDeferredRestart || action instanceof SystemdUnitAction.RestoreUnitState);
        }

        /** Returns the action to send. A new directory may hold the results of a command without an undo. */
        Action adaptTo(RunState state) {
            return state.steps().values().stream()
                                    .anyMatch(step -> step.actions().keySet().stream()
                                            .anyMatch(host -> step.hasAction(
                                                    host,
                                                    (each, status) -> status.hasBegun()
                                                            && each.hasEffect(Effect.HasNoUndo.class))))
                            && action instanceof FileAction.RestorePath restore
                    ? new FileAction.RestorePath(restore.path(), Optional.of(true))
                    : action;
        }

        /** Returns whether this action is a safety check that must pass before the other undo actions run. */
        boolean isPrecondition() {
            return streamProbes(action).anyMatch(Probe::isRollbackPrecondition);
        }

        /**
         * Returns whether hosts must perform this action one at a time. Hosts start stopped units together, because the
         * members of a cluster may wait for each other.
         */
        boolean isRolling() {
            boolean onlyStarts = action instanceof SystemdUnitAction.RestoreUnitState restore
                    && (restore.activation().kind() == UnitActivation.Kind.START
                            || restore.activation().kind() == UnitActivation.Kind.NONE);
            return isPrecondition() || (isDeferredRestart && action.hasEffectToUndo() && !onlyStarts);
        }

        /** Returns whether this action starts or restarts a service, or waits for a condition that requires a running service. */
        boolean startsOrAwaitsService() {
            return isDeferredRestart
                    || action.hasEffect(Effect.StartsService.class)
                    || action.hasEffect(Effect.RestartsService.class)
                    || (action instanceof SystemdUnitAction.RestoreUnitState restore
                            && !restore.activation().equals(UnitActivation.NONE))
                    || streamProbes(action).anyMatch(probe -> !probe.waitsForServiceToStop());
        }
    }

    record IrreversibleAction(Action action, String reason) {}

    private static Stream<Probe> streamProbes(Action action) {
        return action.streamEffects(Effect.WaitsFor.class).map(Effect.WaitsFor::probe);
    }

    /** Returns the conditions that must hold before the step is undone on the host. */
    List<Probe> listPreconditions() {
        return undos.stream()
                .flatMap(undo -> streamProbes(undo.action()))
                .filter(Probe::isRollbackPrecondition)
                .toList();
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
            possible.stream()
                    .filter(UndoAction::isPrecondition)
                    .filter(item -> !item.isDeferredRestart() || needsUndo(step, host, item.index()))
                    .forEach(undos::addFirst);
        }
        return new StepRollbackActions(undos, Optional.empty());
    }

    /** Returns every undo action that the given actions could require, in execution order. */
    static List<UndoAction> listAllPossibleUndoActions(List<Action> actions) {
        var undos = new ArrayList<UndoAction>();
        for (int index = actions.size() - 1; index >= 0; index--) {
            if (actions.get(index).rollbackStrategy() instanceof RollbackStrategy.CompensatingActions(var by)) {
                for (var undo : by) {
                    undos.add(new UndoAction(
                            index,
                            undos.size(),
                            undo,
                            actions.get(index).hasEffect(Effect.RepeatsRestart.class),
                            RestartDuty.findPosition(actions.get(index)).isPresent()));
                }
            }
        }
        return undos;
    }

    private static boolean needsUndo(StepState step, String host, int index) {
        return switch (step.status(host, index)) {
            case ALREADY_DONE, NOT_STARTED -> false;
            case UNDONE -> hasUnitFailedToStart(step, host, index);
            case DONE, FAILED, IN_DOUBT ->
                step.actionsOn(host).get(index).hasEffectToUndo()
                        || step.actionsOn(host).get(index).hasEffect(Effect.RepeatsRestart.class)
                        || hasLaterActionChangedHost(step, host, index);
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
