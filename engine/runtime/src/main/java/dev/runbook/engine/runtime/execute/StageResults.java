package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the newest stage of a run has done.
 *
 * @param actions the result of each action, by step index and host, in the order of the actions. Steps that have not
 *     started are missing. The output of a command is complete, or absent if a crash has lost it.
 * @param failure what has ended the stage early: the failure of a step that is not judged, a lost host, an unknown
 *     outcome, or the operator
 * @param unavailableHosts the hosts that the run cannot reach
 */
public record StageResults(
        Map<Integer, Map<String, List<ActionResult>>> actions,
        Optional<StopCause> failure,
        Set<String> unavailableHosts) {
    /** Returns the results of a step on a host, or an empty list if the step has not started or has no actions there. */
    public List<ActionResult> resultsOf(int step, String host) {
        return actions.getOrDefault(step, Map.of()).getOrDefault(host, List.of());
    }
}
