package dev.runbook.system;

import dev.runbook.api.model.EvaluatedCondition;
import dev.runbook.api.model.MessageText;
import dev.runbook.api.step.AbstractStepType;
import dev.runbook.api.step.Doc;
import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepContext;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.api.step.StepPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the conditions of an assert step when the step is planned. */
public final class AssertStep extends AbstractStepType<AssertStep.Parameters> {
    /** The parameters of the assert step, which are named as in Ansible. */
    public record Parameters(
            @Doc("A Jinja condition, or a list of conditions that must all be true.")
            List<EvaluatedCondition> that,

            @Doc("The message to show if a condition is false.")
            Optional<MessageText> failMsg) {
        public Parameters {
            if (that.isEmpty()) {
                throw new IllegalArgumentException("the `that` parameter must list at least one condition");
            }
        }
    }

    public AssertStep() {
        super(
                "assert",
                Parameters.class,
                "Fails if a condition is false. The conditions are checked before the first step of their stage runs.",
                StepExecutionRole.READ_ONLY);
    }

    @Override
    public boolean canContinueAfterFailure(RawStepParameter parameters) {
        return true;
    }

    @Override
    public StepConditions declarePreAndPostconditions(RawStepParameter parameters) {
        return StepConditions.of(StepConditions.StepCategory.CHECKS);
    }

    @Override
    public StepPlan plan(Parameters parameters, StepContext context) {

        var notes = new ArrayList<String>();
        for (var condition : parameters.that()) {
            var outcome = condition.describe();
            if (!condition.holds()) {
                var summary = parameters
                        .failMsg()
                        .map(message -> message + " (" + outcome + ")")
                        .orElse(outcome);
                return context.createPlanningFailure("assertion-failed", summary, "");
            }
            notes.add(outcome);
        }
        return StepPlan.PlannedActions.of(List.of(), notes);
    }
}
