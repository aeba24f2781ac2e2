package dev.runbook.api.action;

import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.model.RunTimeText;
import dev.runbook.api.model.StoredName;
import java.util.List;
import java.util.Optional;

/** A read-only action that runs on the runbook controller and uses the results of earlier commands. */
public sealed interface ControllerEvaluatedAction extends Action {
    @Override
    default boolean changesHostState() {
        return false;
    }

    @Override
    default boolean isObservation() {
        return true;
    }

    @Override
    default List<Effect> effects() {
        return List.of(new Effect.ReadsCommandResults());
    }

    /**
     * Fails the step if an asserted condition is false.
     *
     * @param message the runbook author's explanation of the failure
     */
    @StoredName("controller.assert")
    record AssertCondition(RunTimeExpression condition, Optional<RunTimeText> message)
            implements ControllerEvaluatedAction {
        @Override
        public String describe() {
            return "assert that " + condition.source();
        }

        @Override
        public boolean isRepeatableCheck() {
            return true;
        }
    }

    /**
     * Fails the step. Together with the guard of its step, the action checks that a condition is false.
     *
     * @param expectation completes "check that"
     */
    @StoredName("controller.fail")
    record Fail(String expectation, RunTimeText message) implements ControllerEvaluatedAction {
        @Override
        public String describe() {
            return "check that " + expectation;
        }

        @Override
        public List<Effect> effects() {
            return List.of(new Effect.ReadsCommandResults(), new Effect.Fails());
        }
    }

    /** Prints a message for the user. */
    @StoredName("controller.print")
    record PrintMessage(RunTimeText message) implements ControllerEvaluatedAction {
        @Override
        public String describe() {
            return "print \"" + message.toString().strip().replace("\n", "\\n") + "\"";
        }
    }
}
