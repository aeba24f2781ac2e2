package dev.runbook.engine.controller.planning;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.store.RunIdentityGenerator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlanForecast;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Tells a new run what an earlier run has left on its hosts, if that run has stopped and has not been resumed. */
record StoppedRunWarnings(RunStore store, Plan plan, RunEvent.RunInvocation call) {

    List<Problem> list() throws IOException {
        var runs = new ArrayList<>(store.listRuns());
        // Only a run with results can be a stopped playbook, so most plans read no journal.
        while (!runs.isEmpty() && !Files.exists(store.resultsPath(runs.getLast()))) {
            runs.removeLast();
        }
        var problems = new ArrayList<Problem>();
        var completedHosts = new HashMap<String, Set<String>>();
        for (var run : runs) {
            var events = store.readEventsBeforeCorruption(run);
            if (events.isEmpty()
                    || !(events.getFirst() instanceof RunEvent.RunBegan began)
                    || RunIdentityGenerator.isSimulatedRunId(run)
                    || Collections.disjoint(began.call().inventories(), call.inventories())) {
                continue;
            }
            var completed = completedHosts.computeIfAbsent(began.call().runbookFile(), _ -> new HashSet<>());
            if (events.getLast() instanceof RunEvent.RunEnded ended && ended.ending() == RunEvent.ExitState.SUCCEEDED) {
                completed.addAll(began.hosts());
                continue;
            }
            var state = JournalFile.replayEvents(events);
            var hosts = new TreeSet<>(plan.hosts());
            hosts.retainAll(began.hosts());
            hosts.removeAll(completed);
            if (state.isStopped() && !hosts.isEmpty()) {
                describe(run, state, hosts).ifPresent(problems::add);
            }
        }
        return problems;
    }

    private Optional<Problem> describe(String run, RunState state, Set<String> hosts) {
        var commands = listRepeatedCommands(state, hosts);
        if (commands.isEmpty()) {
            return Optional.empty();
        }
        var hint = state.canResumeAfterStop()
                ? "check that the commands are safe to repeat. If no later run has changed the hosts, "
                        + SuggestedCommand.of("resume", run).inBackticks()
                        + " continues that run instead, also after a fix of the failed task"
                : "check that the commands are safe to repeat";
        return Optional.of(Problem.onCommandLine(
                        "stopped-run",
                        "run " + run + " has stopped on " + String.join(", ", hosts)
                                + ". These commands have finished in that run, and will run again: "
                                + String.join("; ", commands),
                        hint)
                .asWarning());
    }

    /** An edited command is recognized by the name of its task. */
    private List<String> listRepeatedCommands(RunState state, Set<String> hosts) {
        var hostsByTask = new LinkedHashMap<String, Set<String>>();
        var steps = plan.withForecastSteps().steps();
        for (var host : hosts) {
            var commands = new HashSet<String>();
            var names = new HashSet<String>();
            for (var step : state.steps().values()) {
                for (var action : step.listActions(host, RunState.ActionStatus.DONE::equals)) {
                    if (isCommand(action)) {
                        commands.add(action.describe());
                        names.add(step.name());
                    }
                }
            }
            for (var step : steps) {
                var own = step.actionsOn(host).stream()
                        .filter(StoppedRunWarnings::isCommand)
                        .toList();
                boolean hasSameName = names.contains(step.name())
                        && (!own.isEmpty() || step.roles().contains(PlanForecast.UNKNOWN))
                        && steps.stream()
                                        .filter(other -> other.name().equals(step.name())
                                                && other.hosts().containsKey(host))
                                        .count()
                                == 1;
                if (hasSameName || own.stream().map(Action::describe).anyMatch(commands::contains)) {
                    hostsByTask
                            .computeIfAbsent(
                                    "\"" + step.name() + "\""
                                            + step.location()
                                                    .map(at -> " (" + at + ")")
                                                    .orElse(""),
                                    _ -> new TreeSet<>())
                            .add(host);
                }
            }
        }
        var lines = new ArrayList<String>();
        hostsByTask.forEach((task, affected) -> lines.add(task + " on " + String.join(", ", affected)));
        return lines;
    }

    private static boolean isCommand(Action action) {
        return action.hasEffect(Effect.HasNoUndo.class)
                || (action.hasEffect(Effect.RunsAuthorCommand.class) && !action.isObservation());
    }
}
