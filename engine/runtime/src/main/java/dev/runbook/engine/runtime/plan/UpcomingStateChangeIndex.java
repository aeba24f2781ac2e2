package dev.runbook.engine.runtime.plan;

import dev.runbook.api.step.HostStateFlag;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.Step;
import dev.runbook.engine.language.StepWhenCondition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records, for each step, the states into which later steps put each host. Steps that
 * are not certain to run are ignored. Consecutive steps with identical entries share one map to save memory.
 */
record UpcomingStateChangeIndex(List<Map<String, Set<HostStateFlag>>> afterStep) {

    static UpcomingStateChangeIndex buildForRunbook(RunbookLoadResult.LoadedRunbook loaded) {
        var inReverseOrder = new ArrayList<Map<String, Set<HostStateFlag>>>();
        Map<String, Set<HostStateFlag>> later = Map.of();
        for (var step : loaded.selectedSteps().reversed()) {
            inReverseOrder.add(later);
            var sets =
                    step.call().resolvePreconditionsAndEffects(loaded.inputs()).sets();
            if (!sets.isEmpty()) {
                var extended = new HashMap<>(later);
                for (var selected : loaded.selectHostsOf(step)) {
                    if (!isCertainToRun(step, selected.name())) {
                        continue;
                    }
                    var host = loaded.findDelegateHost(step).orElse(selected);
                    var union = new HashSet<>(extended.getOrDefault(host.name(), Set.of()));
                    union.addAll(sets);
                    extended.put(host.name(), Set.copyOf(union));
                }
                later = extended;
            }
        }
        return new UpcomingStateChangeIndex(List.copyOf(inReverseOrder.reversed()));
    }

    private static boolean isCertainToRun(Step step, String host) {
        if (step.when().orElse(null)
                instanceof StepWhenCondition.TaskCondition(var hosts, var _, var _, var _, var _)) {
            var task = hosts.get(host);
            return task != null
                    && task.triggers().isEmpty()
                    && task.uncertainty().isEmpty()
                    && task.plannedConditions().isEmpty();
        }
        return step.when().isEmpty();
    }

    /** Returns the effects that the steps after the given zero-based step index will have on a host. */
    Set<HostStateFlag> effectsAfter(String host, int step) {
        return afterStep.get(step).getOrDefault(host, Set.of());
    }
}
