package dev.runbook.engine.controller.stages;

import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How far a run has come. A task recurs in each batch of {@code serial} and in each include of its file, and a later
 * occurrence may have no steps yet.
 *
 * @param locations the tasks that have no planned step left to run
 * @param hosts the hosts of each finished step, by location. Empty if {@code locations} covers every occurrence.
 */
record FinishedTasks(Set<String> locations, Map<String, List<String>> hosts) {
    static FinishedTasks of(RunState state) {
        var hosts = new HashMap<String, List<String>>();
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
                hosts.computeIfAbsent(step.location().get(), _ -> new ArrayList<>())
                        .addAll(step.actions().keySet());
            } else {
                unfinished.add(step.location().get());
            }
        }
        var locations = new HashSet<>(hosts.keySet());
        locations.removeAll(unfinished);
        return new FinishedTasks(locations, hosts);
    }

    /** Returns whether that many steps of a task have finished on a host. */
    boolean hasReached(String location, String host, int count) {
        var done = hosts.get(location);
        return done == null || Collections.frequency(done, host) >= count;
    }
}
