package dev.runbook.api.action;

import dev.runbook.api.model.StoredName;

/** A read-only action that runs on the runbook controller. */
public sealed interface ControllerEvaluatedAction extends Action {
    @Override
    default boolean changesHostState() {
        return false;
    }

    @Override
    default boolean isObservation() {
        return true;
    }

    /** Prints a message for the user. */
    @StoredName("controller.print")
    record PrintMessage(String message) implements ControllerEvaluatedAction {
        @Override
        public String describe() {
            return "print \"" + message.strip().replace("\n", "\\n") + "\"";
        }
    }
}
