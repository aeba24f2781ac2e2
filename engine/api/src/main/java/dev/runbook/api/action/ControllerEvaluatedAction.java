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

    /** Prints a message for the user. */
    @StoredName("controller.print")
    record PrintMessage(RunTimeText message) implements ControllerEvaluatedAction {
        @Override
        public String describe() {
            return "print \"" + message.toString().strip().replace("\n", "\\n") + "\"";
        }
    }
}
