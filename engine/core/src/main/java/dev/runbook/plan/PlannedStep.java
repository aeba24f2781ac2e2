package dev.runbook.plan;

import dev.runbook.model.Question;
import dev.runbook.model.action.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * One step on its hosts. Steps are barriers, unless the runbook's strategy is free: all hosts finish one before any host
 * begins the next.
 *
 * @param index from 0
 * @param type such as {@code stop-etcd}
 * @param commits whether the run can no longer roll back after this step
 * @param rollsBack whether a failure rolls back the run ({@code on_failure: rollback}) or stops it as it is
 * @param question that the operator must answer with yes before it begins
 * @param barrier the earlier step at which hosts last wait for each other; empty where they wait before this one
 */
public record PlannedStep(
        int index,
        String name,
        String type,
        SequencedMap<String, HostPlan> hosts,
        boolean commits,
        boolean rollsBack,
        Optional<Question> question,
        Optional<Integer> barrier) {
    /** A step without a question. */
    public PlannedStep(
            int index,
            String name,
            String type,
            SequencedMap<String, HostPlan> hosts,
            boolean commits,
            boolean rollsBack) {
        this(index, name, type, hosts, commits, rollsBack, Optional.empty(), Optional.empty());
    }

    public PlannedStep {
        hosts = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(hosts));
    }

    /** The actions on a host; empty where the step does not run. */
    public List<Action> actionsOn(String host) {
        var planned = hosts.get(host);
        return planned == null ? List.of() : planned.actions();
    }

    /** Returns the same step with other actions on one of its hosts. */
    PlannedStep withActions(String host, List<Action> actions) {
        var changed = new LinkedHashMap<>(hosts);
        changed.computeIfPresent(host, (_, plan) -> new HostPlan(actions, plan.notes(), plan.diffs()));
        return new PlannedStep(index, name, type, changed, commits, rollsBack, question, barrier);
    }

    /** The same step, which each host begins as soon as it has finished the one before. */
    PlannedStep behind(PlannedStep before) {
        var last = before.barrier().orElse(before.index());
        return new PlannedStep(index, name, type, hosts, commits, rollsBack, question, Optional.of(last));
    }

    /** Returns one step for each host that has actions. The first step also lists the hosts that have none. */
    List<PlannedStep> inTurn(Comparator<String> order) {
        var acting = hosts.keySet().stream()
                .filter(host -> !actionsOn(host).isEmpty())
                .sorted(order)
                .toList();
        if (acting.size() < 2) {
            return List.of(this);
        }
        var steps = new ArrayList<PlannedStep>();
        for (var host : acting) {
            var own = new LinkedHashMap<>(hosts);
            own.keySet().removeIf(other -> !other.equals(host) && (!steps.isEmpty() || acting.contains(other)));
            steps.add(new PlannedStep(
                    index + steps.size(),
                    name + " (" + (steps.size() + 1) + " of " + acting.size() + ": " + host + ")",
                    type,
                    own,
                    commits,
                    rollsBack,
                    steps.isEmpty() ? question : Optional.empty(),
                    Optional.empty()));
        }
        return steps;
    }
}
