package dev.runbook.engine.runtime.plan;

import dev.runbook.api.model.RunTimeExpression;
import dev.runbook.api.step.StepOutputDeclaration;
import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.language.Step;
import java.util.HashMap;

/** Assigns the names under which hosts store the results of commands, so that later steps can refer to the results. */
final class CommandOutputRegistrar {
    private int count;

    /**
     * Assigns a name to the result of the step's command, and adds a step output for each field of that result.
     *
     * @param host the host that executes the command
     */
    StepPlan addCommandResultOutputs(StepPlan plan, Step step, String host) {
        if (step.id().isEmpty() || !(plan instanceof StepPlan.PlannedActions planned)) {
            return plan;
        }
        var name = "result-" + ++count;
        var outputs = new HashMap<>(planned.outputs());
        step.call().type().outputs().stream()
                .filter(StepOutputDeclaration::atRunTime)
                .forEach(output ->
                        outputs.put(output.name(), new RunTimeExpression.ResultField(host, name, output.name())));
        return planned.withStoredResult(name, outputs);
    }
}
