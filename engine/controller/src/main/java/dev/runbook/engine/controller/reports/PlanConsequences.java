package dev.runbook.engine.controller.reports;

import dev.runbook.engine.runtime.plan.Plan;
import java.util.List;
import java.util.Map;

/**
 * What a plugin knows about the consequences of a plan, as lines of complete sentences. For an empty list, {@link
 * PlanOverview} derives a general answer from the effects of the actions.
 *
 * @param wayBack how to return to the earlier state after the run has succeeded
 * @param onlyCopiesData whether the plan only reads from the hosts, as a backup does
 */
public record PlanConsequences(
        List<String> dataLoss, List<String> downtime, List<String> wayBack, boolean onlyCopiesData) {
    public static final PlanConsequences UNKNOWN = new PlanConsequences(List.of(), List.of(), List.of(), false);
    public static final PlanConsequences COPY = new PlanConsequences(List.of(), List.of(), List.of(), true);

    /** Returns the assessment of the first installed plugin that has one. */
    public static PlanConsequences of(Plan plan, Map<String, String> inputs) {
        return ReportExtension.streamInstalled()
                .map(extension -> extension.assessPlan(plan, inputs))
                .filter(found -> !found.equals(UNKNOWN))
                .findFirst()
                .orElse(UNKNOWN);
    }
}
