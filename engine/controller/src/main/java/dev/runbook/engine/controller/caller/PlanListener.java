package dev.runbook.engine.controller.caller;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.transport.NodeSet;
import java.nio.file.Path;
import java.util.List;

/** Receives the problems and the progress of the engine while it prepares a run. */
@FunctionalInterface
public interface PlanListener {
    /** Called whenever errors or warnings are found during planning. The list of problems may be empty. */
    void onProblems(List<Problem> problems);

    /** Called with an informational message for the user. */
    default void onNotice(String text) {}

    /**
     * Returns whether planning may run the tasks that have {@code check_mode: false},
     * on real hosts. These are arbitrary commands, so such planning is as dangerous as a run.
     */
    default boolean isProbeExecutionAllowed() {
        return false;
    }

    /** Called when the engine starts to wait until it has read an input file. */
    default ProgressTracker onFileRead(Path file) {
        return ProgressTracker.NONE;
    }

    /** Called when the engine starts to gather facts from the hosts. */
    default ProgressTracker onFactGathering(NodeSet fleet) {
        return ProgressTracker.NONE;
    }

    /** Called many times while a large plan is computed, with a text such as "Planned 20 of 200 steps". Calls do not overlap. */
    default void onPlanningProgress(String description) {}

    /** Called once the plan is known. A saved plan can still be rejected afterwards if the hosts have changed. */
    default void onPlan(Plan plan) {}
}
