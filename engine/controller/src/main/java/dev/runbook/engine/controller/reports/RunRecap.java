package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.runtime.journal.StepVerdict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a run did to each host, in inventory order. A host can be in several lists, for example if it failed and was
 * rolled back.
 *
 * @param changed the hosts on which a change of the run remains or may remain
 * @param unchanged the hosts that are in no other list
 * @param tasks for a playbook, the tasks of each host, sorted by its name
 */
public record RunRecap(
        List<String> changed,
        List<String> unchanged,
        List<String> failed,
        List<String> rolledBack,
        Optional<SortedMap<String, TaskCounts>> tasks) {
    /** Returns the recap, or empty if the run did not start or another process knows how it ended. */
    public static Optional<RunRecap> of(List<RunEvent> events, RunOutcome outcome) {
        if (outcome instanceof RunOutcome.NotStartedOutcome || outcome instanceof RunOutcome.LockLostOutcome) {
            return Optional.empty();
        }
        var state = JournalFile.replayEvents(events);
        var undoneSteps =
                outcome instanceof RunOutcome.RolledBackOutcome || outcome instanceof RunOutcome.CheckpointOutcome
                        ? state.undoableSteps().keySet()
                        : Set.<Integer>of();
        var history = RunHistory.of(events);
        var changed = new HashSet<String>();
        var rolledBack = new HashSet<String>();
        state.steps()
                .forEach((number, step) -> step.actions().forEach((host, actions) -> {
                    for (int index = 0; index < actions.size(); index++) {
                        var action = actions.get(index);
                        var status = step.status(host, index);
                        boolean isUndone = status == RunState.ActionStatus.UNDONE;
                        // A transfer only stages a file for a later action.
                        boolean isChange = action.hasEffectToUndo()
                                && !action.isTransfer()
                                && !action.isDeclaredUnchanged()
                                && (!action.hasEffect(Effect.RunsCommand.class)
                                        || history.findVerdict(number, host)
                                                .map(StepVerdict::changed)
                                                .orElse(true));
                        if (isChange && (isUndone || status.hasBegun())) {
                            boolean remains = !isUndone
                                    && (!undoneSteps.contains(number)
                                            || action.rollbackStrategy() instanceof RollbackStrategy.PermanentChange);
                            (remains ? changed : rolledBack).add(host);
                        }
                    }
                }));
        if (outcome instanceof RunOutcome.ManualInterventionOutcome stuck) {
            // A partial rollback must not look like a finished one.
            stuck.unresolvedActions().forEach(action -> rolledBack.remove(action.host()));
            rolledBack.removeAll(stuck.unreachable());
        }

        var failed = findFailedHosts(history, state);
        var hosts = history.timelinesByHost().keySet();
        return Optional.of(new RunRecap(
                hosts.stream().filter(changed::contains).toList(),
                hosts.stream()
                        .filter(host -> !changed.contains(host) && !failed.contains(host) && !rolledBack.contains(host))
                        .toList(),
                hosts.stream().filter(failed::contains).toList(),
                hosts.stream().filter(rolledBack::contains).toList(),
                countTasks(events, state)));
    }

    private static Optional<SortedMap<String, TaskCounts>> countTasks(List<RunEvent> events, RunState state) {
        var tracker = new TaskTracker();
        events.forEach(tracker::accept);
        if (!tracker.isPlaybook()) {
            return Optional.empty();
        }
        var _ = tracker.finish();
        var counts = tracker.countTasks();
        if (state.cause().orElse(null) instanceof RunEvent.StopCause.HostLost lost) {
            counts.merge(lost.host(), TaskCounts.UNREACHABLE, TaskCounts::plus);
        }
        return Optional.of(counts);
    }

    private static Set<String> findFailedHosts(RunHistory history, RunState state) {
        var failed = new HashSet<String>();
        switch (state.cause().orElse(null)) {
            case RunEvent.StopCause.HostLost lost -> failed.add(lost.host());
            case RunEvent.StopCause.TaskFailed task -> task.host().ifPresent(failed::add);
            case RunEvent.StopCause.ActionFailed action -> failed.add(action.host());
            case RunEvent.StopCause.LoginFailed login ->
                failed.addAll(login.reasons().keySet());
            case RunEvent.StopCause.StopRequested _ -> {}
            case null -> {}
        }
        int resumedAt = state.plan().map(RunRecap::findFirstStepSinceResume).orElse(0);
        for (int number : state.steps().keySet()) {
            for (var host : history.getActionRecordsByHost(number).keySet()) {
                if (number >= resumedAt && hasFailed(history, number, state.getStep(number), host)) {
                    failed.add(host);
                }
            }
        }
        return failed;
    }

    private static boolean hasFailed(RunHistory history, int number, StepState step, String host) {
        boolean isAccepted = history.isAccepted(number, host);
        var records = history.getActionRecordsByHost(number).getOrDefault(host, List.of());
        for (int index = 0;
                index < Math.min(records.size(), step.actionsOn(host).size());
                index++) {
            var result = records.get(index).result().orElseGet(ActionResult.NotStartedResult::new);
            // The host's journal may have shown later that an action whose result was lost had succeeded.
            boolean isResolved = isAccepted || step.status(host, index).hasSucceeded();
            if (records.get(index).state() == ActionState.UNDO_FAILED
                    || result.isIgnoredFailure()
                    || (!isResolved && result.findFailure().isPresent())) {
                return true;
            }
        }
        return !isAccepted && history.findVerdict(number, host).isPresent();
    }

    /** The failures before a resume no longer count, because their tasks were repeated. */
    private static int findFirstStepSinceResume(RunPlan plan) {
        int first = 0;
        for (var stage : plan.stages()) {
            first = stage.retriesFrom().isPresent() ? stage.firstStep() : first;
        }
        return first;
    }

    public List<String> render() {
        if (tasks.isEmpty()) {
            return List.of(formatHostGroups());
        }
        var counts = new TreeMap<>(tasks.get());
        // A delegate has no tasks of its own.
        rolledBack.forEach(host -> counts.putIfAbsent(host, TaskCounts.NONE));
        int width = counts.keySet().stream().mapToInt(String::length).max().orElse(0);
        var lines = new ArrayList<>(List.of("Recap:"));
        counts.forEach((host, count) -> lines.add("  " + host + " ".repeat(width - host.length()) + " : "
                + count.format() + (rolledBack.contains(host) ? "  (rolled back)" : "")));
        return List.copyOf(lines);
    }

    private String formatHostGroups() {
        return "Recap: "
                + String.join(
                        ", ",
                        formatGroup(changed, "changed"),
                        unchanged.size() + " unchanged",
                        formatGroup(failed, "failed"),
                        formatGroup(rolledBack, "rolled back"));
    }

    private static String formatGroup(List<String> hosts, String label) {
        return hosts.size() + " " + label + (hosts.isEmpty() ? "" : " (" + String.join(", ", hosts) + ")");
    }
}
