package dev.runbook.engine.language;

import dev.runbook.api.step.RawStepParameter;
import dev.runbook.api.step.StepConditions;
import dev.runbook.api.step.StepType;

/**
 * Amends the conditions of another plugin's step. For example, the plugin for a database can report that a
 * {@code service} step stops the database. A plugin declares its implementation in {@code META-INF/services}.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface ConditionAdjuster {
    /** Returns the conditions of a step, given those that its type and earlier adjusters have declared. */
    StepConditions adjustConditions(StepType<?> type, RawStepParameter parameters, StepConditions declared);
}
