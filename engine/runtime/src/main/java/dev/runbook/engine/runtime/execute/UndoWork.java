package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.execute.StepRollbackActions.UndoAction;
import dev.runbook.engine.runtime.journal.StepState;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The actions that undo or repeat one step on one host. See {@link RollbackOrder}.
 *
 * @param undoneBefore for a restart, the actions of earlier steps that are undone between the step and its restart
 */
record UndoWork(
        Position position, StepState step, String host, StepRollbackActions actions, List<Action> undoneBefore) {
    /** The kinds of work around the undo of one step, in order. */
    enum Phase {
        /** An activation of a service that may fail, because more changes remain to be undone. */
        ATTEMPT,
        UNDO,
        RESTART
    }

    /**
     * The position of some work, which is the same for all hosts.
     *
     * @param step the index of the step that the rollback has reached
     * @param rank the order within the phase
     * @param source the index of the step that the work undoes or repeats
     */
    record Position(int step, Phase phase, int rank, int source) {
        static final Comparator<Position> ORDER = Comparator.comparingInt(Position::step)
                .reversed()
                .thenComparing(Position::phase)
                .thenComparingInt(Position::rank);
    }

    /** Returns the index of {@link #step}. */
    int number() {
        return position.source();
    }

    /** Returns whether hosts must do this work one at a time. */
    boolean isRolling() {
        return actions.undos().stream().anyMatch(UndoAction::isRolling);
    }

    /** Returns whether this is a restart that first checks that the other hosts can serve without this host. */
    boolean isGuardedRestart() {
        return position.phase() == Phase.RESTART && !actions.listPreconditions().isEmpty();
    }

    /**
     * Returns whether this work repeats a command that may be unable to succeed, because the run had added its
     * script, its package or its service. The text of a command does not tell what the command needs.
     */
    boolean mayHaveLostDependency(Predicate<String> isPathRemoved) {
        if (isGuardedRestart()
                || actions.undos().stream().noneMatch(undo -> undo.action().hasEffect(Effect.RunsCommand.class))) {
            return false;
        }
        for (var action : undoneBefore) {
            if (!action.changesOnlyPaths() || action.streamAffectedPaths().anyMatch(isPathRemoved)) {
                return true;
            }
        }
        return false;
    }
}
