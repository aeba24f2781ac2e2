package dev.runbook.engine.controller.reports;

import java.util.Locale;

/** The state of a planned action after the latest attempt to execute or undo the action. */
public enum ActionState {
    NOT_RUN,
    DONE,
    /** The host was already in the desired state. */
    ALREADY_DONE,
    FAILED,
    /** The action was rejected before it had any effect. */
    REFUSED,
    /** The action may or may not have had an effect. */
    IN_DOUBT,
    UNDONE,
    UNDO_FAILED;

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
