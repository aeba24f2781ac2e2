package dev.runbook.system;

import dev.runbook.api.action.ControllerEvaluatedAction;
import dev.runbook.api.model.MessageText;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import java.util.List;

/** Prints a message during the run. */
public final class DebugStep extends AbstractStepType<DebugStep.Parameters> {
    /** The parameters of the debug step, which are named as in Ansible. */
    public record Parameters(
            @Doc("The message, which may use the results of earlier steps.")
            MessageText msg) {}

    public DebugStep() {
        super(
                "debug",
                Parameters.class,
                "Prints a message during the run and records it in the journal.",
                StepExecutionRole.READ_ONLY);
    }

    @Override
    public boolean canContinueAfterFailure(RawStepParameter parameters) {
        return true;
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {
        return StepPlan.PlannedActions.of(List.of(
                new ControllerEvaluatedAction.PrintMessage(parameters.msg().text())));
    }
}
