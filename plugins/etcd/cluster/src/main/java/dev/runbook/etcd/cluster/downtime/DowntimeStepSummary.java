package dev.runbook.etcd.cluster.downtime;

import dev.runbook.api.action.Action;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.etcd.cluster.containers.ContainerAction;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A step of a plan or run, reduced to the data needed to estimate API downtime. */
record DowntimeStepSummary(String type, Set<StepExecutionRole> roles, Map<String, List<Action>> actions) {
    DowntimeStepSummary {
        actions = Map.copyOf(actions);
    }

    ApiDowntimePhase phase() {
        return ApiDowntimePhase.of(roles, actions);
    }

    boolean stopsApi() {
        return roles.contains(StepExecutionRole.BEGINS_OUTAGE)
                && actions.values().stream().anyMatch(hostActions -> !hostActions.isEmpty());
    }

    /** Returns the kinds of the step's actions and their grace periods, which determine how long the step takes. */
    Set<String> collectActionTypes() {
        var work = new TreeSet<String>();
        actions.values().stream()
                .flatMap(List::stream)
                .filter(action -> action.direction().appliesToNormalRun() && !action.changesOnlyPaths())
                .forEach(action ->
                        work.add(action instanceof ContainerAction ? action.describe() : type + " " + action.kind()));
        return work;
    }

    static Map<ApiDowntimePhase, Set<String>> collectActionTypes(Collection<DowntimeStepSummary> steps) {
        var work = new EnumMap<ApiDowntimePhase, Set<String>>(ApiDowntimePhase.class);
        steps.forEach(
                step -> work.computeIfAbsent(step.phase(), _ -> new TreeSet<>()).addAll(step.collectActionTypes()));
        return work;
    }
}
