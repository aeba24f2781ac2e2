package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.engine.jinja.RunTimeEvaluator;
import dev.runbook.engine.runtime.journal.RollbackScope;
import dev.runbook.engine.runtime.journal.RollbackScope.Verdict;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.transport.NodeSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Decides where commands without an undo stop a rollback. Restoring the files around a command whose effect stays could give a state that never existed.
 *
 * @param wasCancelled whether the user has stopped the run, which terminates the commands that are running
 */
record RollbackScopeFinder(NodeSet fleet, RunState state, String run, StopCause cause, boolean wasCancelled) {
    /** The words with which commands.sh reports a command that has left no exit status. */
    private static final String UNKNOWN_OUTCOME = "its outcome is unknown";

    /** Returns the scope, or empty if no command without an undo has started since the last checkpoint. */
    Optional<RollbackScope> findScope() {
        // A rollback that is continued never goes further than it has announced.
        var stop = state.findStoppingCommand();
        int firstUndone = findFirstUndoneStep();
        var commands = new ArrayList<RollbackScope.Command>();
        for (var entry : state.stepsAfterLastCheckpoint().descendingMap().entrySet()) {
            int number = entry.getKey();
            if (number < stop.orElse(-1)) {
                break;
            }
            var found = judgeCommands(number, entry.getValue());
            commands.addAll(0, found);
            if (number < firstUndone
                    && found.stream().anyMatch(command -> command.verdict().isChange())) {
                stop = Optional.of(number);
            }
        }
        var notes = state.rollbackScope().map(RollbackScope::notes).orElse(List.of());
        return commands.isEmpty() && stop.isEmpty()
                ? Optional.empty()
                : Optional.of(new RollbackScope(stop, commands, notes));
    }

    /** A command that an earlier process has passed cannot stop the rollback, even if its result is unreadable now. */
    private int findFirstUndoneStep() {
        for (var entry : state.undoableSteps().entrySet()) {
            for (var statuses : entry.getValue().statuses().values()) {
                if (statuses.contains(ActionStatus.UNDONE)) {
                    return entry.getKey();
                }
            }
        }
        return Integer.MAX_VALUE;
    }

    private List<RollbackScope.Command> judgeCommands(int number, StepState step) {
        var commands = new ArrayList<RollbackScope.Command>();
        for (var host : new TreeSet<>(step.actions().keySet())) {
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                var command =
                        actions.get(index).streamEffects(Effect.HasNoUndo.class).findFirst();
                var status = step.status(host, index);
                if (command.isPresent() && status.hasBegun()) {
                    var verdict = findEarlierVerdict(number, host)
                            .orElseGet(() -> judge(
                                    command.get(),
                                    status == ActionStatus.FAILED && hasLostExitStatus(number, host)
                                            ? ActionStatus.IN_DOUBT
                                            : status));
                    commands.add(new RollbackScope.Command(number, host, verdict));
                }
            }
        }
        return commands;
    }

    private Optional<Verdict> findEarlierVerdict(int step, String host) {
        for (var command : state.rollbackScope().map(RollbackScope::commands).orElse(List.of())) {
            if (command.step() == step && command.host().equals(host)) {
                return Optional.of(command.verdict());
            }
        }
        return Optional.empty();
    }

    private boolean hasLostExitStatus(int step, String host) {
        if (wasCancelled
                && cause instanceof StopCause.StopRequested
                && !state.finished().contains(step)) {
            // The status of a terminated command does not say how much of its work is done.
            return true;
        }
        return cause instanceof StopCause.ActionFailed failed
                && failed.step() == step
                && failed.host().equals(host)
                && failed.failure().summary().contains(UNKNOWN_OUTCOME);
    }

    private Verdict judge(Effect.HasNoUndo command, ActionStatus status) {
        if (status == ActionStatus.FAILED) {
            return Verdict.FAILED;
        }
        var withoutResult = command.canStopRollback() ? Verdict.UNKNOWN : Verdict.DECLARED_UNCHANGED;
        if (status == ActionStatus.IN_DOUBT) {
            return withoutResult;
        }
        try {
            if (command.failedWhen().isPresent() && holds(command.failedWhen().get())) {
                return Verdict.FAILED;
            }
            return command.changedWhen().isEmpty()
                            || holds(command.changedWhen().get())
                    ? Verdict.CHANGED
                    : Verdict.DECLARED_UNCHANGED;
        } catch (IllegalArgumentException resultIsUnavailable) {
            return withoutResult;
        }
    }

    private boolean holds(RunTimeExpression condition) {
        var guards = new GuardEvaluator(fleet, state, run);
        return new RunTimeEvaluator(field -> guards.readResult(field.result(), field.host()))
                .describeFailureIfConditionIsFalse(condition)
                .isEmpty();
    }
}
