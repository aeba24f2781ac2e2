package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.simulator.InjectedFaultType;
import dev.runbook.engine.runtime.simulator.SimulatedNodeState;
import dev.runbook.engine.runtime.simulator.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The invariants that every failure scenario must satisfy. The hosts must be safe at all times, and must end up
 * fully changed, unchanged, or in their state at a checkpoint. A run that has stopped must have undone nothing, and its
 * resume must end fully changed.
 */
public final class SimulationInvariants {
    static final String PARTLY_APPLIED = "partly applied";

    private static final int MAX_DIFFERENCES = 3;
    private static final String UNDO_HINT =
            "check that the `undo` of each command reverses everything that the command does";

    private final Map<String, SimulatedNodeState> applied;

    /** Creates the invariants for a plan, given the state of every host after a run without faults. */
    public SimulationInvariants(Map<String, SimulatedNodeState> applied) {
        this.applied = withoutInodes(applied);
    }

    public ScenarioResult check(FailureScenarioExecution run) {
        var violations =
                new ArrayList<>(run.nodes().collectFromModels(model -> model.findUnplannedDowntime(run.plan())));
        run.nodes()
                .simulation()
                .invariantViolations()
                .forEach(description -> violations.add(new Violation(description)));
        violations.addAll(run.violations());
        var runbookMistake = run.statesAtRollback().stream()
                .flatMap(state -> MissingCheckpointDetector.findViolation(run.plan(), state).stream())
                .findFirst();
        // If a mistake in the runbook explains the outcome, report only the mistake and not its consequences.
        violations.addAll(runbookMistake.map(List::of).orElseGet(() -> checkOutcomes(run)));
        run.initialState()
                .forEach((host, before) -> violations.addAll(run.nodes()
                        .collectFromModels(
                                model -> model.findLostData(run.nodes().node(host), before))));
        var end = describeFinalState(run);
        return new ScenarioResult(
                run.scenario(),
                end,
                violations.stream().map(Violation::description).toList(),
                violations.isEmpty() ? List.of() : ScenarioTraceFormatter.render(run, end, violations));
    }

    private String describeFinalState(FailureScenarioExecution run) {
        var view = run.captureState();
        var last = run.outcomes().getLast();
        if (last instanceof RunOutcome.CheckpointOutcome) {
            return "at a checkpoint";
        }
        boolean isApplied = withoutInodes(view).equals(applied);
        if (isApplied && last instanceof RunOutcome.SuccessOutcome) {
            return run.outcomes().stream().anyMatch(RunOutcome.StoppedOutcome.class::isInstance)
                    ? "applied after a stop and a resume"
                    : "applied";
        }
        return view.equals(run.initialState()) ? "unchanged" : isApplied ? "applied" : PARTLY_APPLIED;
    }

    private List<Violation> checkOutcomes(FailureScenarioExecution run) {
        var violations = new ArrayList<>(checkLastOutcome(run));
        for (var stop : run.checkpointStops()) {
            if (!isRestored(run, withoutInodes(stop.expected()), withoutInodes(stop.found()))) {
                violations.add(new Violation(
                        "the run reports a rollback to the checkpoint, but "
                                + describeDifferences(withoutInodes(stop.expected()), withoutInodes(stop.found())),
                        UNDO_HINT));
            }
            violations.addAll(stop.commands().checkCommandExecutions(run.plan(), stop.checkpoint()));
        }
        // A run is retried only after a rollback, so the number of attempts is at most the number of rollbacks plus
        // one.
        int attempts = 1 + run.statesAtRollback().size();
        violations.addAll(CommandHistory.of(run.nodes()).checkReboots(run.plan(), attempts));
        if (run.outcomes().getFirst() instanceof RunOutcome.ManualInterventionOutcome stuck
                && !stuck.committed()
                && isRollbackRequiredToSucceed(run)) {
            violations.add(
                    new Violation("the run could not be rolled back after a single fault before the commit step: "
                            + ScenarioTraceFormatter.describeOutcome(stuck)));
        }
        boolean aNodeWasUnreachable = run.scenario().injections().stream()
                .anyMatch(injection -> injection.fault() == InjectedFaultType.NODE_DIES);
        // A host that was unreachable when the run ended stays locked until the user runs `runbook unlock`.
        if (run.nodes().isLocked() && !aNodeWasUnreachable) {
            violations.add(new Violation("a host lock was not released at the end of the run"));
        }
        return violations;
    }

    private List<Violation> checkLastOutcome(FailureScenarioExecution run) {
        var last = run.outcomes().getLast();
        return switch (last) {
            case RunOutcome.SuccessOutcome _ -> checkStateAfterSuccessfulRun(run);
            case RunOutcome.RolledBackOutcome rolledBack -> checkStateAfterRollback(run, rolledBack);
            case RunOutcome.CheckpointOutcome stopped ->
                stopped.paused()
                        ? List.of(new Violation("every retry fails: " + ScenarioTraceFormatter.describeOutcome(last)))
                        : List.of();
            case RunOutcome.StoppedOutcome _ ->
                List.of(new Violation(
                        "the resume of a stopped run fails: " + ScenarioTraceFormatter.describeOutcome(last)));
            case RunOutcome.NotStartedOutcome _ ->
                List.of(new Violation(
                        "a new runbook process could not continue the run even though all hosts were reachable"));
            case RunOutcome.ManualInterventionOutcome _,
                    RunOutcome.InterruptedOutcome _,
                    RunOutcome.LockLostOutcome _,
                    RunOutcome.DecisionRequiredOutcome _ ->
                List.of(new Violation("manual intervention required: " + ScenarioTraceFormatter.describeOutcome(last)));
        };
    }

    private List<Violation> checkStateAfterSuccessfulRun(FailureScenarioExecution run) {
        var view = withoutInodes(run.captureState());
        return view.equals(applied)
                ? CommandHistory.of(run.nodes())
                        .checkCommandExecutions(run.plan(), run.plan().steps().size())
                : List.of(new Violation("the run reports success, but " + describeDifferences(applied, view)));
    }

    private static List<Violation> checkStateAfterRollback(
            FailureScenarioExecution run, RunOutcome.RolledBackOutcome rolledBack) {
        var violations = new ArrayList<>(CommandHistory.of(run.nodes()).checkCommandExecutions(run.plan(), 0));
        var view = run.captureState();
        if (!isRestored(run, run.initialState(), view)) {
            violations.add(new Violation(
                    "the run reports a rollback, but " + describeDifferences(run.initialState(), view), UNDO_HINT));
        }
        violations.addAll(run.nodes().collectFromModels(model -> model.findRemainingChanges(rolledBack)));
        return violations;
    }

    /** Compares two states, except for the effects of the commands that are declared to change nothing. */
    private static boolean isRestored(
            FailureScenarioExecution run,
            Map<String, SimulatedNodeState> expected,
            Map<String, SimulatedNodeState> found) {
        if (found.equals(expected)) {
            return true;
        }
        // A simulated command changes only the paths in its arguments.
        var arguments = new ArrayList<String>();
        for (var step : run.plan().steps()) {
            step.streamForwardActions()
                    .filter(Action::isDeclaredUnchanged)
                    .forEach(action -> arguments.addAll(action.command()));
        }
        arguments.removeIf(argument -> !argument.startsWith("/"));
        return withoutPaths(found, arguments).equals(withoutPaths(expected, arguments));
    }

    private static Map<String, SimulatedNodeState> withoutPaths(
            Map<String, SimulatedNodeState> views, List<String> paths) {
        var rest = new TreeMap<>(views);
        rest.replaceAll((_, view) -> view.withoutPaths(paths));
        return rest;
    }

    private static Map<String, SimulatedNodeState> withoutInodes(Map<String, SimulatedNodeState> views) {
        var plain = new TreeMap<String, SimulatedNodeState>();
        views.forEach((host, view) -> plain.put(host, view.withoutInodes()));
        return plain;
    }

    /**
     * Returns whether the failure scenario requires the rollback to succeed. This is the case if there is at most one
     * fault and no host goes down.
     */
    private static boolean isRollbackRequiredToSucceed(FailureScenarioExecution run) {
        var injections = run.scenario().injections();
        return run.scenario().kills().isEmpty()
                && injections.size() <= 1
                && injections.stream()
                        .noneMatch(injection ->
                                injection.inRollback() || injection.fault() == InjectedFaultType.NODE_DIES);
    }

    private static String describeDifferences(
            Map<String, SimulatedNodeState> expected, Map<String, SimulatedNodeState> found) {
        var differences = new ArrayList<String>();
        expected.forEach((host, view) -> {
            var actual = Objects.requireNonNull(found.get(host));
            var paths = new TreeSet<>(view.paths().keySet());
            paths.addAll(actual.paths().keySet());
            paths.removeIf(path ->
                    Objects.equals(view.paths().get(path), actual.paths().get(path)));
            paths.forEach(path -> differences.add(host + ":" + path + " is " + describePathState(actual, path)
                    + " instead of " + describePathState(view, path)));
            if (!view.units().equals(actual.units())) {
                differences.add(
                        "the systemd units on " + host + " are " + actual.units() + " instead of " + view.units());
            }
            if (!view.state().equals(actual.state())) {
                differences.add("the state of " + host + " is " + actual.state() + " instead of " + view.state());
            }
            for (int index = 0; index < view.models().size(); index++) {
                differences.addAll(actual.models()
                        .get(index)
                        .describeDifferences(host, view.models().get(index)));
            }
        });
        int omitted = differences.size() - MAX_DIFFERENCES;
        return String.join("; ", differences.subList(0, Math.min(MAX_DIFFERENCES, differences.size())))
                + (omitted > 0 ? "; and " + omitted + " more" : "");
    }

    private static String describePathState(SimulatedNodeState view, String path) {
        var entry = view.paths().get(path);
        return entry == null ? "absent" : entry.isDirectory() ? "a directory" : "a different file";
    }
}
