package dev.runbook.engine.runtime.plan;

import dev.runbook.engine.language.playbooks.Progress;
import java.util.List;

/**
 * What a run is expected to do after its first stage. A forecast is shown, but never executed.
 *
 * @param boundary the end of the first stage
 * @param steps the expected steps, whose indexes continue those of the first stage
 * @param mayChangeHosts whether any later task may change a host
 */
public record PlanForecast(Progress.Boundary boundary, List<PlannedStep> steps, boolean mayChangeHosts) {
    public PlanForecast {
        steps = List.copyOf(steps);
    }

    /** Explains in two sentences why the steps are not exact. */
    public List<String> explain() {
        return List.of(
                "The first stage ends at " + boundary.position() + ", because " + boundary.reason() + ".",
                "The remaining tasks are planned during the run with their real values, and run without another confirmation.");
    }
}
