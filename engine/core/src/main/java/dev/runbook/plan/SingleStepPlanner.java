package dev.runbook.plan;

import dev.runbook.load.bind.StepCall;
import dev.runbook.load.expression.BindResult;
import dev.runbook.load.expression.ExpressionScope;
import dev.runbook.step.StepContext;
import dev.runbook.step.StepPlan;

/** Binds a step's parameters for one host and plans the step with its type. */
final class SingleStepPlanner {
    private SingleStepPlanner() {}

    static <P extends Record> StepPlan plan(StepCall<P> call, ExpressionScope scope, StepContext context) {
        return switch (call.bind(scope)) {
            case BindResult.Failed<P>(var problems) -> new StepPlan.Refused(problems);
            case BindResult.Ok<P>(P parameters) -> call.type().plan(parameters, context);
        };
    }
}
