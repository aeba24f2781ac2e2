package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.model.ActionResult;
import java.util.List;
import java.util.Optional;

/**
 * A planned action and its results.
 *
 * @param result the latest result of executing the action, or empty if the action has not run or its outcome is unknown
 * @param undo the latest result of undoing the action
 */
public record ActionRecord(Action action, Optional<ActionResult> result, Optional<ActionResult> undo) {
    static ActionRecord pending(Action action) {
        return new ActionRecord(action, Optional.empty(), Optional.empty());
    }

    ActionRecord withResult(ActionResult latest) {
        return new ActionRecord(action, Optional.of(latest), undo);
    }

    ActionRecord withUndoResult(ActionResult latest) {
        return latest instanceof ActionResult.NotStartedResult
                ? this
                : new ActionRecord(action, result, Optional.of(latest));
    }

    public ActionState state() {
        if (undo.isPresent()) {
            return undo.get().succeeded() ? ActionState.UNDONE : ActionState.UNDO_FAILED;
        }
        return result.map(ended -> switch (ended) {
                    case ActionResult.SuccessResult _ -> ActionState.DONE;
                    case ActionResult.UnchangedResult _ -> ActionState.ALREADY_DONE;
                    case ActionResult.FailedResult _ -> ActionState.FAILED;
                    case ActionResult.PreconditionFailedResult _,
                            ActionResult.UndeliveredResult _,
                            ActionResult.LockLostResult _ -> ActionState.REFUSED;
                    case ActionResult.UnknownOutcomeResult _ -> ActionState.IN_DOUBT;
                    case ActionResult.NotStartedResult _ -> ActionState.NOT_RUN;
                })
                .orElse(ActionState.NOT_RUN);
    }

    /** Returns the arguments of an action's command, as far as the current output may contain them. */
    public static List<String> listShownCommand(Action action) {
        return action instanceof RunCommandAction command && !command.isTextShown() ? List.of() : action.command();
    }
}
