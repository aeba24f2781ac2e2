package dev.runbook.engine.interpreter.modules;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.PathAction;
import dev.runbook.api.action.TransferAction;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepPlan;
import dev.runbook.api.step.StepType;
import java.util.ArrayList;

/** Plans a step that only changes paths, and limits its changes to what another user than root may do. */
record OtherUserStep<P extends Record>(StepType<P> type, String user) implements StepType.Decorator<P> {
    @Override
    public StepPlan.PlannedActions amend(StepPlan.PlannedActions planned, StepContext context) {
        var actions = new ArrayList<Action>();
        for (var action : planned.actions()) {
            if (action instanceof PathAction change) {
                actions.add(change.asUser(user));
            } else if (action.isAuxiliary()
                    || (action instanceof TransferAction.SendFile upload && PathAction.isStaged(upload.path()))) {
                // A backup copies only what the write has replaced.
                actions.add(action);
            } else {
                throw new IllegalStateException("the action " + action.kind() + " cannot run as another user");
            }
        }
        return planned.withActions(actions);
    }
}
