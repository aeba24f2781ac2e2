package dev.runbook.engine.runtime.execute;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.List;
import java.util.Optional;

/**
 * A check that need not precede the steps that only prepare an outage, such as the staging of data. The executor makes
 * the check directly before the first other step, and rolls the preparation back if the check fails.
 */
@FunctionalInterface
public interface OutageGuard {
    OutageGuard NONE = Optional::empty;

    /** Returns why the run must not go beyond its preparation. May wait. */
    Optional<RunEvent.StopCause> findObstacle();

    /** Returns whether the given steps are the first that go beyond the preparation. */
    static boolean isDueBefore(List<RunPlan.Step> steps, RunState state) {
        if (steps.stream().allMatch(OutageGuard::isPreparation)) {
            return false;
        }
        return state.plan().orElseThrow().steps().stream()
                .allMatch(step -> isPreparation(step) || !state.steps().containsKey(step.index()));
    }

    private static boolean isPreparation(RunPlan.Step step) {
        if (step.commits()
                || step.isCheckpoint()
                || step.canPreventRollback()
                || step.roles().contains(StepExecutionRole.STOPS_MEMBERS)) {
            return false;
        }
        return step.roles().contains(StepExecutionRole.PREPARATION_ONLY)
                || step.actions().values().stream().allMatch(List::isEmpty);
    }
}
