package dev.runbook.engine.runtime.plan;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.TaskOrigin;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * One step with its actions for each host. Unless {@code barrier} is present, all hosts finish the previous step
 * before any host starts this step.
 *
 * @param index the zero-based position in the plan
 * @param type the step type, such as {@code copy}, for display only
 * @param commits whether the run can no longer roll back after this step
 * @param rollsBack whether a failure rolls back the run ({@code on_failure: rollback}) instead of stopping it in its
 *     current state
 * @param question the prompt that the operator must confirm before the step starts
 * @param barrier the index of the most recent step at which all hosts synchronize, or empty if this step is itself a
 *     synchronization point
 * @param serial the origin of a step that is part of a {@code serial} block
 * @param task empty for a step of a runbook
 */
public record PlannedStep(
        int index,
        String name,
        String type,
        Set<StepExecutionRole> roles,
        SequencedMap<String, HostPlan> hosts,
        boolean commits,
        boolean rollsBack,
        Optional<ConfirmationPrompt> question,
        Optional<Integer> barrier,
        Optional<SerialOrigin> serial,
        Optional<TaskOrigin> task) {
    public PlannedStep(
            int index,
            String name,
            String type,
            Set<StepExecutionRole> roles,
            SequencedMap<String, HostPlan> hosts,
            boolean commits,
            boolean rollsBack) {
        this(
                index,
                name,
                type,
                roles,
                hosts,
                commits,
                rollsBack,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    public PlannedStep {
        roles = StepExecutionRole.copyOf(roles);
        hosts = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(hosts));
    }

    /** Returns the position of the step's task as {@code FILE:LINE}, or empty for a step of a runbook. */
    public Optional<String> location() {
        return task.map(TaskOrigin::location);
    }

    /** Refers to the step in a message, as {@code step 2 (Stop)} or as {@code task "Stop" (site.yml:7)}. */
    public String describe() {
        return task.isPresent()
                ? "task \"" + name + "\" (" + describePosition() + ")"
                : describePosition() + " (" + name + ")";
    }

    /** Returns where the step is, as {@code step 2} or as {@code site.yml:7}. */
    public String describePosition() {
        return location().orElse("step " + (index + 1));
    }

    /** Returns the actions for a host, or an empty list if the step does not run on that host. */
    public List<Action> actionsOn(String host) {
        var planned = hosts.get(host);
        return planned == null ? List.of() : planned.actions();
    }

    /** Returns the actions of all hosts, including those that only a rollback executes. */
    public Stream<Action> streamActions() {
        return hosts.values().stream().flatMap(host -> host.actions().stream());
    }

    /** Returns whether the step is a checkpoint and is not skipped by its {@code when} condition. */
    public boolean isCheckpoint() {
        return roles.contains(StepExecutionRole.CHECKPOINT) && findSkipReason().isEmpty();
    }

    /** Returns whether the step may make a change without an undo. */
    public boolean canPreventRollback() {
        return streamForwardActions().anyMatch(Action::canPreventRollback);
    }

    /** Returns why the step applies to no host, or empty if it applies to at least one host. */
    public Optional<String> findSkipReason() {
        return hosts.values().stream().allMatch(HostPlan.CONDITION_FALSE::equals)
                ? Optional.of(hosts.isEmpty() ? "no matching hosts" : "the `when` condition is false")
                : Optional.empty();
    }

    /** Returns the actions of all hosts, without those that only a rollback executes. */
    public Stream<Action> streamForwardActions() {
        return streamActions().filter(action -> action.direction().appliesToNormalRun());
    }

    /** Returns the actions of each host, in inventory order. */
    public Map<String, List<Action>> actionsByHost() {
        var actions = new LinkedHashMap<String, List<Action>>();
        hosts.forEach((host, plan) -> actions.put(host, plan.actions()));
        return actions;
    }

    /** Returns whether the step does nothing but upload files and change paths, without involving another host. */
    public boolean changesOnlyFiles() {
        return streamActions()
                .allMatch(action -> action.changesOnlyPaths()
                        || action.streamEffects(Effect.ReceivesFile.class)
                                .anyMatch(file -> file.sourceHost().isEmpty()));
    }

    /** Returns the hosts that meet the step's condition. */
    List<String> listSelectedHosts() {
        return hosts.keySet().stream()
                .filter(host -> !HostPlan.CONDITION_FALSE.equals(hosts.get(host)))
                .toList();
    }

    public PlannedStep withActions(String host, List<Action> actions) {
        var changed = new LinkedHashMap<>(hosts);
        changed.computeIfPresent(
                host,
                (_, plan) -> new HostPlan(actions, plan.notes(), plan.diffs(), plan.triggers(), plan.routineNote()));
        return new PlannedStep(index, name, type, roles, changed, commits, rollsBack, question, barrier, serial, task);
    }

    PlannedStep withIndex(int other) {
        return new PlannedStep(other, name, type, roles, hosts, commits, rollsBack, question, barrier, serial, task);
    }

    PlannedStep withRole(StepExecutionRole role) {
        var all = new HashSet<>(roles);
        all.add(role);
        return new PlannedStep(index, name, type, all, hosts, commits, rollsBack, question, barrier, serial, task);
    }

    public PlannedStep mapActions(UnaryOperator<Action> adjuster) {
        return mapHosts((_, plan) -> new HostPlan(
                plan.actions().stream().map(adjuster).toList(),
                plan.notes(),
                plan.diffs(),
                plan.triggers(),
                plan.routineNote()));
    }

    PlannedStep withoutDiffs() {
        return mapHosts((_, plan) ->
                new HostPlan(plan.actions(), plan.notes(), List.of(), plan.triggers(), plan.routineNote()));
    }

    PlannedStep mapHosts(BiFunction<String, HostPlan, HostPlan> change) {
        var changed = new LinkedHashMap<>(hosts);
        changed.replaceAll(change);
        return new PlannedStep(index, name, type, roles, changed, commits, rollsBack, question, barrier, serial, task);
    }

    /** Returns a copy of this step that each host starts as soon as that host has finished the previous step. */
    PlannedStep withoutBarrierAfter(PlannedStep previous) {
        // The controller decides whether a handler runs, so it needs the results of the earlier steps first.
        if (hasTriggers() || previous.hasTriggers()) {
            return this;
        }
        var last = previous.barrier().orElse(previous.index());
        return new PlannedStep(
                index, name, type, roles, hosts, commits, rollsBack, question, Optional.of(last), serial, task);
    }

    /**
     * Splits this step into one step for each host that has actions, so that the hosts run one at a time. The first
     * resulting step also lists the hosts that have no actions.
     */
    List<PlannedStep> splitByHost(Comparator<String> order) {
        var acting = hosts.keySet().stream()
                .filter(host -> !actionsOn(host).isEmpty())
                .sorted(order)
                .toList();
        if (acting.size() < 2) {
            return List.of(this);
        }
        var steps = new ArrayList<PlannedStep>();
        for (var host : acting) {
            var partHosts = new LinkedHashMap<String, HostPlan>();
            if (steps.isEmpty()) {
                partHosts.putAll(hosts);
                partHosts
                        .keySet()
                        .removeIf(other ->
                                !other.equals(host) && !actionsOn(other).isEmpty());
            } else {
                partHosts.put(host, Objects.requireNonNull(hosts.get(host)));
            }
            steps.add(new PlannedStep(
                    index + steps.size(),
                    name + " (" + (steps.size() + 1) + " of " + acting.size() + ": " + host + ")",
                    type,
                    roles,
                    partHosts,
                    commits,
                    rollsBack,
                    steps.isEmpty() ? question : Optional.empty(),
                    Optional.empty(),
                    serial,
                    task));
        }
        return List.copyOf(steps);
    }

    private boolean hasTriggers() {
        return hosts.values().stream().anyMatch(plan -> plan.triggers().isPresent());
    }
}
