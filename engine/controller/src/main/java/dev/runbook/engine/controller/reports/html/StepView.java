package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.controller.reports.ActionRecord;
import dev.runbook.engine.controller.reports.ActionState;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.StepVerdict;
import dev.runbook.engine.runtime.plan.PlanForecast;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A step and its actions as shown in an HTML report. Hosts whose actions have the same descriptions and results form
 * one group.
 *
 * @param state the combined state of the actions, or empty if no action was attempted
 * @param summary the state in words, or the number of actions for a plan
 */
record StepView(
        int number,
        RunPlan.Step step,
        Optional<ActionState> state,
        String summary,
        Optional<Duration> duration,
        List<HostGroup> groups) {
    private static final Duration MIN_SHOWN_DURATION = Duration.ofMillis(50);

    record HostGroup(List<String> hosts, List<ActionView> actions) {}

    /** An action as shown in an HTML report for a group of hosts, with its longest duration on any of them. */
    record ActionView(
            ActionState state,
            String description,
            Optional<Duration> duration,
            List<String> failures,
            String command) {}

    static StepView of(RunPlan.Step step, RunHistory history, boolean planOnly) {
        var byHost = history.getActionRecordsByHost(step.index());
        var records = byHost.values().stream().flatMap(List::stream).toList();
        boolean reached = history.steps().stream().anyMatch(time -> time.step() == step.index());
        var states = new HashSet<ActionState>();
        boolean isHandled = false;
        for (var entry : byHost.entrySet()) {
            var verdict = history.findVerdict(step.index(), entry.getKey()).map(StepVerdict::status);
            isHandled |= verdict.equals(Optional.of(StepVerdict.Status.HANDLED));
            states.addAll(collectStates(entry.getValue(), verdict));
        }
        var state = Stream.of(ActionState.UNDO_FAILED, ActionState.FAILED, ActionState.UNDONE)
                .filter(states::contains)
                .findFirst();
        if (state.isEmpty() && reached && (!records.isEmpty() || step.commits())) {
            state = Optional.of(ActionState.DONE);
        }
        var summary = planOnly
                ? formatActionCount(records)
                : state.map(ActionState::label).orElse(reached ? "nothing to do" : "not reached");
        if (step.roles().contains(PlanForecast.UNKNOWN)) {
            summary = "known during the run";
        }
        return new StepView(
                step.index() + 1,
                step,
                state,
                isHandled ? summary + ", failure handled" : summary,
                history.computeStepDuration(step.index()),
                groupHosts(byHost));
    }

    boolean isFailed() {
        return state.filter(Set.of(ActionState.FAILED, ActionState.UNDO_FAILED)::contains)
                .isPresent();
    }

    /** Returns the states of the actions of one host. A verdict decides whether the step has failed. */
    private static Set<ActionState> collectStates(List<ActionRecord> records, Optional<StepVerdict.Status> verdict) {
        var states = new HashSet<ActionState>();
        records.forEach(
                record -> states.add(record.state() == ActionState.REFUSED ? ActionState.FAILED : record.state()));
        if (verdict.equals(Optional.of(StepVerdict.Status.FAILED))) {
            states.add(ActionState.FAILED);
        } else if (verdict.isPresent()) {
            states.remove(ActionState.FAILED);
        }
        return states;
    }

    private static String formatActionCount(List<ActionRecord> records) {
        long count = records.stream()
                .filter(record -> record.action().direction().appliesToNormalRun())
                .count();
        return count == 0 ? "nothing to do" : CountFormatter.format(count, "action");
    }

    private static List<HostGroup> groupHosts(Map<String, List<ActionRecord>> byHost) {
        var groups = new LinkedHashMap<List<String>, Map<String, List<ActionRecord>>>();
        byHost.forEach((host, records) -> {
            // Actions that run only during a rollback are shown only if they failed.
            var shown = records.stream()
                    .filter(record -> record.action().direction().appliesToNormalRun()
                            || record.state() == ActionState.UNDO_FAILED)
                    .toList();
            var key = shown.stream()
                    .map(record -> record.state() + " " + record.action().describe())
                    .toList();
            groups.computeIfAbsent(key, _ -> new LinkedHashMap<>()).put(host, shown);
        });
        var views = new ArrayList<HostGroup>();
        groups.forEach((key, group) -> views.add(new HostGroup(
                List.copyOf(group.keySet()),
                IntStream.range(0, key.size())
                        .mapToObj(index -> buildActionView(group.values(), index))
                        .toList())));
        return views;
    }

    private static ActionView buildActionView(Collection<List<ActionRecord>> hosts, int index) {
        var record = hosts.iterator().next().get(index);
        var longest = hosts.stream()
                .flatMap(records -> records.get(index).result().stream())
                .map(ActionResult::took)
                .max(Duration::compareTo)
                .filter(duration -> duration.compareTo(MIN_SHOWN_DURATION) >= 0);
        var failures = Stream.concat(record.result().stream(), record.undo().stream())
                .flatMap(result -> result.findFailure().stream())
                .map(FailedAction::formatFailure)
                .toList();
        var action = record.action();
        return new ActionView(
                record.state(),
                action.describe(),
                longest,
                failures,
                String.join(" ", ActionRecord.listShownCommand(action)));
    }
}
