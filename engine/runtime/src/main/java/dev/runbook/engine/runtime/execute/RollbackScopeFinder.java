package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.runtime.journal.RollbackScope;
import dev.runbook.engine.runtime.journal.RollbackScope.Verdict;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Decides where commands without an undo stop a rollback. Restoring the files around a command whose effect stays could give a state that never existed.
 *
 * @param wasCancelled whether the user has stopped the run, which terminates the commands that are running
 */
record RollbackScopeFinder(RunState state, StopCause cause, boolean wasCancelled) {
    /** The words with which commands.sh reports a command that has left no exit status. */
    private static final String UNKNOWN_OUTCOME = "its outcome is unknown";

    static boolean reportsLostExitStatus(OperationFailure failure) {
        return failure.summary().contains(UNKNOWN_OUTCOME);
    }

    /** Returns the scope, or empty if no command without an undo has started since the last checkpoint. */
    Optional<RollbackScope> findScope() {
        // A rollback that is continued never goes further than it has announced.
        var stop = state.findStoppingCommand();
        int firstUndone = findFirstUndoneStep();
        var verdicts = state.collectVerdicts();
        boolean hasCleanupCommand = false;
        var commands = new ArrayList<RollbackScope.Command>();
        for (var entry : state.stepsAfterLastCheckpoint().descendingMap().entrySet()) {
            int number = entry.getKey();
            if (number < stop.orElse(-1)) {
                break;
            }
            var found = judgeCommands(number, entry.getValue(), verdicts.getOrDefault(number, Map.of()));
            if (entry.getValue().isCleanup()) {
                hasCleanupCommand |= !found.isEmpty();
                continue;
            }
            commands.addAll(0, found);
            if (number < firstUndone
                    && found.stream().anyMatch(command -> command.verdict().isChange())) {
                stop = Optional.of(number);
            }
        }
        var notes = state.rollbackScope().map(RollbackScope::notes).orElse(List.of());
        return commands.isEmpty() && stop.isEmpty() && !hasCleanupCommand
                ? Optional.empty()
                : Optional.of(new RollbackScope(stop, commands, notes));
    }

    /** Returns whether a command without an undo has changed a host of a finished run, or may have changed that host. */
    static boolean hasChangeWithoutUndo(RunState state, String host) {
        if (state.rollbackScope().stream()
                .flatMap(scope -> scope.commands().stream())
                .anyMatch(command ->
                        command.host().equals(host) && command.verdict().isChange())) {
            return true;
        }
        var verdicts = state.collectVerdicts();
        for (var entry : state.steps().entrySet()) {
            var step = entry.getValue();
            var verdict = verdicts.getOrDefault(entry.getKey(), Map.of()).get(host);
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                var command =
                        actions.get(index).streamEffects(Effect.HasNoUndo.class).findFirst();
                var status = step.status(host, index);
                if (command.isPresent() && status.hasBegun() && !step.isCleanup()) {
                    var result = verdict == null
                            ? judge(command.get(), step.roles().contains(RunPlan.JUDGED), status)
                            : convertVerdict(verdict);
                    if (result.isChange()) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /** A command that an earlier process has passed cannot stop the rollback, even if its result is unreadable now. */
    private int findFirstUndoneStep() {
        for (var entry : state.withoutFloor().undoableSteps().entrySet()) {
            for (var statuses : entry.getValue().statuses().values()) {
                if (statuses.contains(ActionStatus.UNDONE)) {
                    return entry.getKey();
                }
            }
        }
        return Integer.MAX_VALUE;
    }

    private List<RollbackScope.Command> judgeCommands(int number, StepState step, Map<String, StepVerdict> verdicts) {
        var commands = new ArrayList<RollbackScope.Command>();
        for (var host : new TreeSet<>(step.actions().keySet())) {
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                var command =
                        actions.get(index).streamEffects(Effect.HasNoUndo.class).findFirst();
                var status = step.status(host, index);
                if (command.isPresent() && status.hasBegun()) {
                    var verdict = findEarlierVerdict(number, host)
                            .or(() -> Optional.ofNullable(verdicts.get(host)).map(RollbackScopeFinder::convertVerdict))
                            .orElseGet(() -> judge(
                                    command.get(),
                                    step.roles().contains(RunPlan.JUDGED),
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
                && reportsLostExitStatus(failed.failure());
    }

    private static Verdict convertVerdict(StepVerdict verdict) {
        return switch (verdict.status()) {
            case OK -> verdict.changed() ? Verdict.CHANGED : Verdict.DECLARED_UNCHANGED;
            case HANDLED -> verdict.changed() ? Verdict.CHANGED : Verdict.FAILED;
            case FAILED -> Verdict.FAILED;
        };
    }

    /** Judges a command without a verdict. The interpreter might have accepted the exit status of a judged command. */
    private static Verdict judge(Effect.HasNoUndo command, boolean isJudged, ActionStatus status) {
        if (status == ActionStatus.FAILED && !isJudged) {
            return Verdict.FAILED;
        }
        if (!command.canStopRollback()) {
            return Verdict.DECLARED_UNCHANGED;
        }
        return status == ActionStatus.IN_DOUBT ? Verdict.UNKNOWN : Verdict.CHANGED;
    }
}
