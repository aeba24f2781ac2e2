package dev.runbook.engine.runtime.simulator.prove;

import java.util.List;

/**
 * The result of one failure scenario.
 *
 * @param finalState the final state, in one line
 * @param violations the invariant violations, or an empty list if all invariants hold
 * @param trace the events of the scenario, in at most {@value ScenarioTraceFormatter#LINES} lines
 */
public record ScenarioResult(FailureScenario scenario, String finalState, List<String> violations, List<String> trace) {
    public ScenarioResult {
        violations = List.copyOf(violations);
        trace = List.copyOf(trace);
    }

    public boolean hasPassed() {
        return violations.isEmpty();
    }

    /**
     * Returns the key by which failed scenarios are grouped. The key is the text of the first invariant violation, with
     * numbers and hashes removed.
     */
    String computeGroupingKey() {
        return violations.getFirst().replaceAll("[0-9a-f]{8,}|\\d+", "#");
    }
}
