package dev.runbook.engine.runtime.plan;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.engine.language.RunbookLoadResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records, for each step, the states into which later steps put each host. Steps with a
 * {@code when} clause and handlers are ignored. Consecutive steps with identical entries share one map to save memory.
 */
record UpcomingStateChangeIndex(List<Map<String, Set<HostStateFlag>>> afterStep) {

    static UpcomingStateChangeIndex buildForRunbook(RunbookLoadResult.LoadedRunbook loaded) {
        var inReverseOrder = new ArrayList<Map<String, Set<HostStateFlag>>>();
        Map<String, Set<HostStateFlag>> later = Map.of();
        for (var step : loaded.selectedSteps().reversed()) {
            inReverseOrder.add(later);
            var sets = step.when().isEmpty() && step.handler().isEmpty()
                    ? step.call()
                            .resolvePreconditionsAndEffects(loaded.inputs())
                            .sets()
                    : Set.<HostStateFlag>of();
            if (!sets.isEmpty()) {
                var extended = new HashMap<>(later);
                for (var host : loaded.selectExecutingHosts(step)) {
                    var union = new HashSet<>(extended.getOrDefault(host.name(), Set.of()));
                    union.addAll(sets);
                    extended.put(host.name(), Set.copyOf(union));
                }
                later = extended;
            }
        }
        return new UpcomingStateChangeIndex(List.copyOf(inReverseOrder.reversed()));
    }

    /** Returns the effects that the steps after the given zero-based step index will have on a host. */
    Set<HostStateFlag> effectsAfter(String host, int step) {
        return afterStep.get(step).getOrDefault(host, Set.of());
    }
}
