package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RebootHost;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds the changes that a rollback cannot undo, and reports the missing undo command or checkpoint. */
final class IrreversibleChangeDetector {
    private IrreversibleChangeDetector() {}

    private record ExecutedChange(int step, String host, Action action) {
        boolean isIrreversible() {
            if (action.rollbackStrategy() instanceof RollbackStrategy.UnsupportedRollback) {
                return true;
            }
            // A command of a playbook can also stop a rollback, but is not declared irreversible.
            return action instanceof RunCommandAction command
                    ? command.effect() instanceof RunCommandAction.CommandSideEffect.IrreversibleSideEffect
                    : action.canStopRollback();
        }
    }

    /**
     * Returns whether an irreversible action with {@code on_failure: stop} has started. The runbook's author intends
     * such a run to be resumed, so no failure scenario requests a rollback.
     */
    static boolean requiresResumeInsteadOfRollback(Plan plan, RunState state) {
        return listChanges(state).stream()
                .anyMatch(change -> change.isIrreversible()
                        && !plan.steps().get(change.step()).rollsBack());
    }

    /** Returns the mistake in the runbook, if any, that prevents a rollback from the given state. */
    static Optional<Violation> findViolation(Plan plan, RunState state) {
        var changes = listChanges(state);
        return findMissingCheckpoint(plan, state, changes)
                .or(() -> changes.stream()
                        .filter(ExecutedChange::isIrreversible)
                        .findFirst()
                        .map(change -> new Violation(
                                "missing undo: " + Violation.formatStep(plan, change.step())
                                        + " is irreversible, so " + change.host()
                                        + " could not be rolled back",
                                "give the command an `undo`, move it after the `commit` step, or set"
                                        + " `on_failure: stop` on it and on the steps up to the next"
                                        + " checkpoint")));
    }

    /**
     * Finds a change that a rollback cannot undo and that was made on an earlier batch of hosts. The change is either
     * an irreversible command or a reboot that put other changes into effect.
     */
    private static Optional<Violation> findMissingCheckpoint(Plan plan, RunState state, List<ExecutedChange> changes) {
        int currentBatch = state.stepsAfterLastCheckpoint().entrySet().stream()
                .filter(step -> step.getValue().roles().contains(StepExecutionRole.BEGINS_BATCH))
                .mapToInt(Map.Entry::getKey)
                .max()
                .orElse(-1);
        var finished = changes.stream()
                .filter(change -> change.step() < currentBatch)
                .filter(change -> plan.steps().get(change.step()).roles().contains(StepExecutionRole.SERIAL))
                .toList();
        boolean undoesChanges =
                finished.stream().anyMatch(change -> change.action().hasEffectToUndo());
        return finished.stream()
                .filter(change -> change.isIrreversible() || (undoesChanges && change.action() instanceof RebootHost))
                .findFirst()
                .map(change -> new Violation(
                        "missing checkpoint: " + Violation.formatStep(plan, change.step()) + " cannot be undone on "
                                + change.host()
                                + ". Without a checkpoint, a failure in a later batch would try to roll back that host",
                        "add `- checkpoint:` as the last step of the serial block, so that finished hosts keep"
                                + " their changes"));
    }

    /** Returns the actions after the last checkpoint that may have changed a host. */
    private static List<ExecutedChange> listChanges(RunState state) {
        var changes = new ArrayList<ExecutedChange>();
        state.stepsAfterLastCheckpoint()
                .forEach((number, step) -> new TreeMap<>(step.actions()).forEach((host, actions) -> {
                    for (int index = 0; index < actions.size(); index++) {
                        boolean mayHaveRun = switch (step.status(host, index)) {
                            case DONE, FAILED, IN_DOUBT -> true;
                            case ALREADY_DONE, NOT_STARTED, UNDONE -> false;
                        };
                        var action = actions.get(index);
                        if (mayHaveRun
                                && action.changesHostState()
                                && action.direction().appliesToNormalRun()) {
                            changes.add(new ExecutedChange(number, host, action));
                        }
                    }
                }));
        return changes;
    }
}
