package dev.runbook.engine.runtime.plan;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.interpreter.stage.Progress;
import java.util.List;

/**
 * What a run is expected to do after its first stage. A forecast is shown, but never executed.
 *
 * @param boundary the end of the first stage
 * @param steps the expected steps, whose indexes continue those of the first stage
 */
public record PlanForecast(Progress.Boundary boundary, List<PlannedStep> steps) {
    /** The role of a step that may change its hosts, but whose actions are known only during the run. */
    public static final StepExecutionRole UNKNOWN = new StepExecutionRole("UNKNOWN");

    public PlanForecast {
        steps = List.copyOf(steps);
    }

    /** Explains  why the steps are not exact. */
    public List<String> explain() {
        return List.of(
                "The first stage ends at " + boundary.position() + ", because " + boundary.reason() + ".",
                "The remaining tasks are planned during the run with their real values, and run without another confirmation.");
    }
}
