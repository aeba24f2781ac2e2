package dev.runbook.engine.controller.stages;

import dev.runbook.engine.runtime.journal.RunState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * How far a run has come. The batches of {@code serial} share their locations, and a later one may have no steps yet.
 *
 * @param locations the tasks that have no planned step left to run
 * @param hosts where some step of a task has finished, by location. Empty if {@code locations} covers every batch.
 */
record FinishedTasks(Set<String> locations, Map<String, Set<String>> hosts) {
    static FinishedTasks of(RunState state) {
        var hosts = new HashMap<String, Set<String>>();
        var unfinished = new HashSet<String>();
        var plan = state.plan().orElseThrow();
        int end = state.canRetryFromCheckpoint()
                ? state.findLastCheckpoint().orElse(0)
                : plan.steps().size();
        for (var step : plan.steps()) {
            if (plan.isSuperseded(step.index()) || step.location().isEmpty()) {
                continue;
            }
            if (step.index() <= end && state.finished().contains(step.index())) {
                hosts.computeIfAbsent(step.location().get(), _ -> new HashSet<>())
                        .addAll(step.actions().keySet());
            } else {
                unfinished.add(step.location().get());
            }
        }
        var locations = new HashSet<>(hosts.keySet());
        locations.removeAll(unfinished);
        return new FinishedTasks(locations, hosts);
    }

    boolean hasReached(String location, String host) {
        return hosts.getOrDefault(location, Set.of(host)).contains(host);
    }
}
