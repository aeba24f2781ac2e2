package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.engine.formats.text.CountFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The combined results of all failure scenarios of a plan.
 *
 * @param kinds the number of scenarios of each kind, in execution order
 * @param finalStates the number of scenarios by final state
 * @param failed the results of the scenarios that violate an invariant
 */
public record SimulationResults(
        SequencedMap<String, Integer> kinds, SequencedMap<String, Integer> finalStates, List<ScenarioResult> failed) {
    public SimulationResults {
        kinds = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(kinds));
        finalStates = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(finalStates));
        failed = List.copyOf(failed);
    }

    static SimulationResults of(List<ScenarioResult> results) {
        var kinds = new LinkedHashMap<String, Integer>();
        var finalStates = new LinkedHashMap<String, Integer>();
        for (var result : results) {
            kinds.merge(result.scenario().faultCategory(), 1, Integer::sum);
            finalStates.merge(result.finalState(), 1, Integer::sum);
        }
        return new SimulationResults(
                kinds,
                finalStates,
                results.stream().filter(result -> !result.hasPassed()).toList());
    }

    public int scenarioCount() {
        return kinds.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Returns a one-line summary of the number of failure scenarios and violations. */
    public String formatSummary() {
        return CountFormatter.format(scenarioCount(), "failure scenario") + ", "
                + (failed.isEmpty() ? "0 violations" : failed.size() + " with violations");
    }

    /**
     * Groups the failed scenarios by cause and returns one example of each cause with the size of its group. The
     * example is the scenario with the fewest faults and the shortest trace.
     */
    public SequencedMap<ScenarioResult, Integer> groupFailuresByCause() {
        var causes = new LinkedHashMap<String, List<ScenarioResult>>();
        failed.forEach(result -> causes.computeIfAbsent(result.computeGroupingKey(), _ -> new ArrayList<>())
                .add(result));
        var simplest = Comparator.<ScenarioResult>comparingInt(
                        result -> result.scenario().injections().size()
                                + result.scenario().kills().size())
                .thenComparingInt(result -> result.trace().size());
        var examples = new LinkedHashMap<ScenarioResult, Integer>();
        causes.values().forEach(group -> examples.put(Collections.min(group, simplest), group.size()));
        return examples;
    }
}
