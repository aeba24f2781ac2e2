package dev.runbook.plan;

import dev.runbook.text.PlanText;
import dev.runbook.text.Style;

/** Renders the complete text of a plan. */
public final class FullPlanText {
    private FullPlanText() {}

    public static String render(Plan plan) {
        var text = new PlanText(Style.PLAIN);
        return text.title(plan) + "\n" + String.join("\n", text.renderSteps(plan));
    }
}
