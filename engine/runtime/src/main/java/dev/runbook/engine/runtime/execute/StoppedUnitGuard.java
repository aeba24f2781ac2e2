package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.HostQuery;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.CommandText;
import dev.runbook.api.model.HostQueryResult;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.language.AllowedProblems;
import dev.runbook.engine.runtime.execute.StoppedUnitFinder.Unit;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.transport.NodeSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks that the units which the tasks of a run have stopped are still stopped. Nothing keeps such a unit from starting,
 * and the remaining tasks may move its data. For the services that a plugin holds, see {@link ServiceHolds}.
 */
final class StoppedUnitGuard {
    private static final Duration QUERY_TIMEOUT = Duration.ofMinutes(1);

    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final String run;
    private boolean allowsRunningUnits;

    /** The units that were stopped when the latest pause began, until they have been checked again. */
    private List<Unit> watched = List.of();

    StoppedUnitGuard(NodeSet fleet, RunEventRecorder log, String run) {
        this.fleet = fleet;
        this.log = log;
        this.run = run;
    }

    void setAllowsRunningUnits(boolean isAllowed) {
        allowsRunningUnits = isAllowed;
    }

    /** Returns a refusal for each unit that runs or whose state is unknown. */
    List<RunOutcome.UnresolvedAction> checkBeforeResume(Set<String> hosts, RunIntent intent) {
        var state = log.state();
        boolean isRetry = RunDecision.findCourse(state, intent).equals(Optional.of(RunDecision.Course.RETRY));
        return allowsRunningUnits
                ? List.of()
                : check(StoppedUnitFinder.find(state, isRetry ? state.keptSteps() : state.steps(), hosts));
    }

    /** Remembers the units that are stopped now. The run itself may have started the others, for example with a script. */
    void beginPause(Set<String> hosts) {
        var units =
                new ArrayList<>(StoppedUnitFinder.find(log.state(), log.state().steps(), hosts));
        // The check of an earlier pause is still due if no step has followed that pause.
        units.removeAll(watched);
        units.removeAll(observe(units).keySet());
        units.addAll(watched);
        watched = units;
    }

    void cancelPause() {
        watched = List.of();
    }

    Optional<StopCause> checkAfterPause(RunPlan.Step next) {
        var running = check(watched.stream()
                .filter(unit -> !StoppedUnitFinder.isStartedBy(unit, next))
                .toList());
        watched = List.of();
        return running.stream()
                .findFirst()
                .map(unit -> new StopCause.ActionFailed(
                        next.index(), next.name(), unit.host(), unit.action(), unit.failure()));
    }

    private List<RunOutcome.UnresolvedAction> check(List<Unit> units) {
        var override = SuggestedCommand.of("resume", run).withInputs("allow=" + AllowedProblems.UNIT_RUNNING);
        var refusals = new ArrayList<RunOutcome.UnresolvedAction>();
        observe(units)
                .forEach((unit, state) -> refusals.add(new RunOutcome.UnresolvedAction(
                        unit.host(),
                        unit.stepName(),
                        "confirm that " + unit.name() + " is still stopped",
                        "the remaining tasks expect " + unit.name() + " to be stopped, but " + state
                                + ". Run `"
                                + OutputPolicy.current()
                                        .exempt(CommandText.formatCommandLine(
                                                List.of("systemctl", "stop", unit.name())))
                                + "` on the host, and then resume the run. To continue regardless, use "
                                + override.inBackticks())));
        return refusals;
    }

    /** Returns the state of each unit that is not known to be stopped, as a clause. */
    private Map<Unit, String> observe(List<Unit> units) {
        var byHost = units.stream().collect(Collectors.groupingBy(Unit::host, LinkedHashMap::new, Collectors.toList()));
        var states = new LinkedHashMap<Unit, String>();
        NodeSet.runInParallel(byHost.keySet(), host -> observeHost(host, byHost.getOrDefault(host, List.of())))
                .values()
                .forEach(states::putAll);
        return states;
    }

    private Map<Unit, String> observeHost(String host, List<Unit> units) {
        var queries = new ArrayList<HostQuery>();
        for (var unit : units) {
            queries.add(new HostQuery.SystemdUnitPropertiesQuery(unit.name(), List.of("ActiveState", "Job")));
        }
        var states = new LinkedHashMap<Unit, String>();
        try {
            var answers = fleet.node(host).query(queries, QUERY_TIMEOUT);
            for (int index = 0; index < units.size(); index++) {
                var unit = units.get(index);
                describeUnlessStopped(answers.get(index)).ifPresent(state -> states.put(unit, state));
            }
        } catch (NodeUnreachableException e) {
            units.forEach(unit -> states.put(unit, "its state is unknown: " + e.formatMessageWithoutHost(host)));
        }
        return states;
    }

    private static Optional<String> describeUnlessStopped(HostQueryResult answer) {
        if (!(answer instanceof HostQueryResult.PropertyMap(var properties))
                || !properties.containsKey("ActiveState")) {
            return Optional.of("systemd does not report its state");
        }
        var state = properties.get("ActiveState");
        if (!Set.of("inactive", "failed").contains(state)) {
            return Optional.of("the unit is running (" + state + ")");
        }
        // During a boot, a unit is inactive while its start waits for other units.
        return properties.getOrDefault("Job", "").matches("0?")
                ? Optional.empty()
                : Optional.of("systemd has a job queued for the unit");
    }
}
