package dev.runbook.plan;

import dev.runbook.facts.ClusterFacts;
import dev.runbook.model.NodeState;
import dev.runbook.model.Problem;
import dev.runbook.step.RunIdentity;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * All actions of a run, host by host, known before the first one is executed.
 *
 * @param facts on which it is based; a change of their fingerprint makes the plan stale
 * @param warnings accepted problems, and warnings for the operator
 */
public record Plan(
        RunIdentity run, String runbook, List<PlannedStep> steps, ClusterFacts facts, List<Problem> warnings) {
    public Plan {
        steps = List.copyOf(steps);
        warnings = List.copyOf(warnings);
    }

    /** Hosts on which any step runs, in the order of the inventory. */
    public SequencedSet<String> hosts() {
        return new LinkedHashSet<>(facts.hosts().keySet());
    }

    /** Whether any action changes a host. */
    public boolean changes() {
        return steps.stream()
                .flatMap(step -> step.hosts().values().stream())
                .flatMap(host -> host.actions().stream())
                .anyMatch(action -> action.mutates());
    }

    /** Returns the state of a host that the plan predicts after its last step. */
    public NodeState finalState(String host) {
        var state = InitialState.of(facts.of(host));
        for (var step : steps) {
            for (var action : step.actionsOn(host)) {
                state = action.after(state);
            }
        }
        return state;
    }
}
