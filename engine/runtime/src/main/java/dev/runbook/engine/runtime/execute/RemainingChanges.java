package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.engine.runtime.journal.FailureLog;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.journal.WithheldAction;
import dev.runbook.engine.runtime.text.MultiHostOutputLine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Describes what a failed run leaves behind, in sentences without a final period. */
public final class RemainingChanges {
    private RemainingChanges() {}

    /** Describes what a complete rollback has not undone. A sentence that holds for several hosts is listed once. */
    static List<String> describeAfterRollback(RunState state) {
        var lines = new LinkedHashSet<String>();
        var assumptions = new LinkedHashMap<String, List<String>>();
        state.undoableSteps().forEach((number, step) -> {
            var trustedHosts = new TreeSet<String>();
            for (var host : new TreeSet<>(step.actions().keySet())) {
                var actions = step.actionsOn(host);
                for (int index = 0; index < actions.size(); index++) {
                    var status = step.status(host, index);
                    if (!status.hasEverBegun() || step.hasFailedToStart(host)) {
                        continue;
                    }
                    if (actions.get(index).hasEffect(Effect.HasNoUndo.class)) {
                        // A command of `always` does not prevent a rollback, and has a note of its own.
                        if (!step.isCleanup()) {
                            trustedHosts.add(host);
                        }
                    } else if (status.hasBegun()) {
                        describeAction(step, actions.get(index), status).ifPresent(lines::add);
                    }
                }
            }
            if (!trustedHosts.isEmpty()) {
                var task = state.plan()
                        .orElseThrow()
                        .steps()
                        .get(number)
                        .location()
                        .orElse(number.toString());
                assumptions
                        .computeIfAbsent(task + trustedHosts, _ -> new ArrayList<>())
                        .add(nameStep(state, number, trustedHosts)
                                + " is assumed to have changed nothing, because `changed_when` was false"
                                + quoteCommand(step, trustedHosts.first()));
            }
        });
        for (var ofTask : assumptions.values()) {
            lines.add(ofTask.getFirst()
                    + (ofTask.size() == 1 ? "" : " (and the same for " + (ofTask.size() - 1) + " more of this task)"));
        }
        lines.addAll(describeUndoNotes(state));
        BackgroundCommand.listIn(state).forEach(command -> lines.add(command.describe()));
        lines.addAll(CleanupDescriber.describe(state));
        return List.copyOf(lines);
    }

    /** Returns what the undo actions have reported. Each note starts with all the hosts that share it. */
    public static List<String> describeUndoNotes(RunState state) {
        return MultiHostOutputLine.mergePreservingIds(state.failures().undoNotes()).stream()
                .map(MultiHostOutputLine::format)
                .toList();
    }

    /** Returns those of the remaining changes of an outcome that leave work to the operator. */
    public static List<String> selectWorkLeft(RunState state, List<String> remainingChanges) {
        var work = new HashSet<>(describeStoppedServices(state.steps().values()));
        work.addAll(describeDueHandlers(state));
        state.undoableSteps().values().forEach(step -> work.add(describeOmittedUndo(step)));
        return remainingChanges.stream().filter(work::contains).toList();
    }

    private static String describeOmittedUndo(StepState step) {
        return "the step \"" + step.name() + "\" on the controller was not undone. If it has run, undo it by hand";
    }

    private static Optional<String> describeAction(StepState step, Action action, ActionStatus status) {
        if (WithheldAction.isOmitted(action)) {
            return action.changesHostState() ? Optional.of(describeOmittedUndo(step)) : Optional.empty();
        }
        if (RollbackObstacle.changesOtherSystem(action)) {
            return Optional.of("a request has no undo, so any changes on the server remain: " + action.describe());
        }
        if (action.rollbackStrategy() instanceof RollbackStrategy.PermanentChange(var difference)) {
            return Optional.of(
                    status == ActionStatus.DONE
                            ? difference
                            : "an action did not complete, so the following change may have been made and cannot be rolled back: "
                                    + difference);
        }
        return Optional.empty();
    }

    /** Describes why a run does not roll back. */
    public static String describeObstacle(RunState state, RollbackObstacle obstacle) {
        if (obstacle.isLoginCheck()) {
            var earlier = "the run has already stopped once, at the check of a new login";
            return state.cause().orElse(null) instanceof RunEvent.StopCause.LoginFailed failed
                    ? failed.obstacle().orElse(earlier)
                    : earlier;
        }
        var step = state.getStep(obstacle.step());
        return nameStep(state, obstacle.step(), obstacle.hosts()) + " has no undo"
                + quoteCommand(step, obstacle.hosts().getFirst());
    }

    /** Describes the work that a stopped run has left unfinished. */
    static List<String> describeAfterStop(RunState state) {
        var lines = new ArrayList<>(describeStoppedServices(state.steps().values()));
        lines.addAll(describeDueHandlers(state));
        if (canRetryFailureWithoutStep(state.failures())) {
            lines.add(
                    "a resume evaluates the failed task with the results that earlier tasks have registered. If such a"
                            + " result has caused the failure, only a new run can renew it");
        }
        BackgroundCommand.listIn(state).forEach(command -> lines.add(command.describe()));
        lines.addAll(CleanupDescriber.describe(state));
        return lines;
    }

    static List<String> describeStoppedServices(Collection<StepState> steps) {
        var lines = new ArrayList<String>();
        findStoppedServices(steps)
                .forEach((service, hosts) -> lines.add("the run has stopped " + service + " on "
                        + String.join(", ", hosts) + ", and has not started it"));
        return lines;
    }

    /** Returns whether a resume repeats a task that has executed nothing, as {@code assert} and {@code fail} do. */
    private static boolean canRetryFailureWithoutStep(FailureLog failures) {
        if (failures.current().isEmpty()) {
            return false;
        }
        var first = failures.current().getFirst();
        return first.cause() instanceof RunEvent.StopCause.TaskFailed
                && first.report().isRetriable()
                && first.report().verdicts().stream()
                        .noneMatch(verdict -> verdict.status() == StepVerdict.Status.FAILED);
    }

    static List<String> describeDueHandlers(RunState state) {
        var lines = new ArrayList<String>();
        state.failures()
                .dueHandlers()
                .forEach((handler, hosts) -> lines.add(
                        "the handler \"" + handler + "\" is due on " + String.join(", ", hosts) + ", and has not run"));
        return lines;
    }

    /** Returns the hosts on which the given steps have stopped a service and have not started it, by service. */
    public static Map<String, Set<String>> findStoppedServices(Collection<StepState> steps) {
        var hostsByService = new TreeMap<String, Set<String>>();
        for (var step : steps) {
            step.actions().forEach((host, actions) -> {
                for (int index = 0; index < actions.size(); index++) {
                    if (actions.get(index).direction().appliesToNormalRun()) {
                        for (var effect : actions.get(index).effects()) {
                            trackService(effect, step.status(host, index), host, hostsByService);
                        }
                    }
                }
            });
        }
        hostsByService.values().removeIf(Set::isEmpty);
        return hostsByService;
    }

    private static void trackService(
            Effect effect, ActionStatus status, String host, Map<String, Set<String>> stopped) {
        boolean hasSucceeded = status.hasSucceeded();
        switch (effect) {
            case Effect.StopsService(var unit)
            when status.hasBegun() ->
                stopped.computeIfAbsent(unit, _ -> new TreeSet<>()).add(host);
            case Effect.RestartsService(var unit)
            when status.isUnresolved() ->
                stopped.computeIfAbsent(unit, _ -> new TreeSet<>()).add(host);
            case Effect.RestartsService(var unit)
            when hasSucceeded -> stopped.getOrDefault(unit, new TreeSet<>()).remove(host);
            case Effect.StartsService(var unit)
            when hasSucceeded -> stopped.getOrDefault(unit, new TreeSet<>()).remove(host);
            case Effect _ -> {}
        }
    }

    private static String nameStep(RunState state, int number, Collection<String> hosts) {
        return state.describeStep(number) + " on " + String.join(", ", hosts);
    }

    private static String quoteCommand(StepState step, String host) {
        for (var action : step.actionsOn(host)) {
            if (action.hasEffect(Effect.HasNoUndo.class)) {
                return ": " + action.describe().replaceFirst("^run ", "");
            }
        }
        return "";
    }
}
