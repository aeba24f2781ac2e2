package dev.runbook.api.action;

import java.util.List;

/** Describes how an action is undone during a rollback. */
public sealed interface RollbackStrategy {
    /** The strategy of an action that leaves nothing to undo. */
    RollbackStrategy NONE = new NoOpRollback();

    /** Undoes an action by executing a list of idempotent undo actions in order. */
    record CompensatingActions(List<Action> actions) implements RollbackStrategy {
        public CompensatingActions {
            actions = List.copyOf(actions);
        }
    }

    /** See {@link #NONE}. */
    record NoOpRollback() implements RollbackStrategy {}

    /**
     * Indicates that a rollback leaves the action's change in place and reports the change to the user.
     *
     * @param difference a sentence, without a final period, that describes how the state differs from the state before
     *     the run
     */
    record PermanentChange(String difference) implements RollbackStrategy {}

    /** Indicates that an action cannot be undone automatically. After the action, a failure stops the run. */
    record UnsupportedRollback(String reason) implements RollbackStrategy {}

    static RollbackStrategy ofActions(Action... actions) {
        return new CompensatingActions(List.of(actions));
    }
}
