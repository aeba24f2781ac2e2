package dev.runbook.engine.runtime.text;

import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;

/**
 * Shortens the steps that a plugin has built itself. An operator reviews the purpose of such a step, whereas the
 * commands and files of an author must be shown.
 */
public interface StepCondenser {
    /** Returns whether this condenser is responsible for a step type. */
    boolean canCondense(String stepType);

    /** Returns the actions, diffs and notes of one host that an operator must still see without {@code -v}. */
    HostPlan condense(Plan plan, PlannedStep step, HostPlan host);
}
