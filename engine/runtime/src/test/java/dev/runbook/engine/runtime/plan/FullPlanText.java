package dev.runbook.engine.runtime.plan;

import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.text.PlanFormatter;

/** Renders the complete text of a plan. */
public final class FullPlanText {
    private FullPlanText() {}

    public static String render(Plan plan) {
        var text = new PlanFormatter(OutputStyle.PLAIN);
        return text.renderTitle(plan) + "\n" + String.join("\n", text.renderSteps(plan));
    }
}
