package dev.runbook.engine.controller.revert;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.facts.Facts;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The commands without an undo that may have made a service read the files of a run. Neither a rollback nor a revert
 * repeats such a command, so the service does not notice that its earlier files are back.
 */
public final class RepeatableCommands {
    private RepeatableCommands() {}

    /** Returns the steps in order, with only the commands that have run on the given hosts after a change with an undo. */
    public static List<RunPlan.Step> list(RunState state, Collection<String> hosts) {
        var steps = new ArrayList<RunPlan.Step>();
        var changedHosts = new HashSet<String>();
        new TreeMap<>(state.steps()).forEach((number, step) -> {
            var commandsByHost = new HashMap<String, List<Action>>();
            for (var host : hosts) {
                var commands = listCommands(step, host);
                if (!commands.isEmpty() && changedHosts.contains(host)) {
                    commandsByHost.put(host, commands);
                }
                if (step.hasAction(
                        host,
                        (action, status) -> status.hasEverBegun()
                                && action.countsAsChange()
                                && !action.hasEffect(Effect.HasNoUndo.class))) {
                    changedHosts.add(host);
                }
            }
            if (!commandsByHost.isEmpty()) {
                var planned = state.plan().orElseThrow().steps().get(number);
                steps.add(planned.withContent(planned.name(), commandsByHost, Optional.empty()));
            }
        });
        return steps;
    }

    private static List<Action> listCommands(StepState step, String host) {
        var commands = new ArrayList<Action>();
        for (var action : step.listActions(host, RunState.ActionStatus::hasEverBegun)) {
            if (action instanceof RunCommandAction command && command.hasEffect(Effect.HasNoUndo.class)) {
                // No login would be checked after a command that is declared to change nothing.
                commands.add(command.withSideEffect(new RunCommandAction.CommandSideEffect.PermanentSideEffect()));
            }
        }
        return commands;
    }

    /** Returns the plan of a new run that repeats some of the steps from {@link #list}, even if one of them fails. */
    public static Plan buildPlan(String run, List<RunPlan.Step> sources, RunIdentity identity, Facts facts) {
        var steps = new ArrayList<PlannedStep>();
        for (var source : sources) {
            var name = "Repeat: " + source.name();
            var hosts = new LinkedHashMap<String, HostPlan>();
            source.actions().forEach((host, commands) -> hosts.put(host, new HostPlan(commands, List.of(), List.of())));
            steps.add(new PlannedStep(
                    steps.size(),
                    name,
                    source.type(),
                    Set.of(StepExecutionRole.CONTINUES_AFTER_FAILURE),
                    hosts,
                    false,
                    true,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    source.location().map(location -> new TaskOrigin(name, location))));
        }
        return new Plan(identity, "Repeated commands of run " + run, steps, facts, List.of());
    }
}
