package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.WaitForProbeAction;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.controller.reports.HostTimelineInterval.IntervalKind;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.StepVerdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The timeline of each host and the result of each action, computed once from a run's events for all reports. */
public final class RunHistory {
    private final Map<String, List<HostTimelineInterval>> activities = new LinkedHashMap<>();
    private final List<StepTimeInterval> steps = new ArrayList<>();
    private final Map<Integer, Map<String, List<ActionRecord>>> actions = new TreeMap<>();
    private final Map<Integer, RunPlan.Step> plan = new TreeMap<>();
    private final Set<Integer> finished = new HashSet<>();
    private final List<RunEvent.PlanReview> reviews = new ArrayList<>();
    private final Map<Integer, Map<String, StepVerdict>> verdicts = new HashMap<>();

    public static RunHistory of(List<RunEvent> events) {
        return of(List.of(), events);
    }

    /**
     * Builds the history of a run from its journal events. {@code hosts} gives the display order of the hosts if no
     * event specifies it.
     */
    static RunHistory of(Collection<String> hosts, List<RunEvent> events) {
        var history = new RunHistory();
        hosts.forEach(host -> history.activities.put(host, new ArrayList<>()));
        events.forEach(history::processEvent);
        return history;
    }

    /** Returns the activity of each host in chronological order. */
    public Map<String, List<HostTimelineInterval>> timelinesByHost() {
        return activities;
    }

    public List<StepTimeInterval> steps() {
        return steps;
    }

    /**
     * Returns the planned steps of a run. If the journal does not contain the plan, returns only the steps that were
     * started.
     */
    public List<RunPlan.Step> plannedSteps() {
        return List.copyOf(plan.values());
    }

    public Optional<RunEvent.PlanReview> findPlanReviewRecord() {
        return reviews.isEmpty() ? Optional.empty() : Optional.of(RunEvent.PlanReview.merge(reviews));
    }

    /** Returns how the interpreter has judged a step on a host, or empty if the results of the actions decide. */
    public Optional<StepVerdict> findVerdict(int step, String host) {
        return Optional.ofNullable(verdicts.getOrDefault(step, Map.of()).get(host));
    }

    /** Returns whether a verdict has let the run continue after a step, even if an action has failed. */
    public boolean isAccepted(int step, String host) {
        return findVerdict(step, host)
                .filter(verdict -> verdict.status() != StepVerdict.Status.FAILED)
                .isPresent();
    }

    /** Returns the reason for ending the run that an event records. */
    public static Optional<RunEvent.StopCause> findCause(RunEvent event) {
        return switch (event) {
            case RunEvent.RunFailed failed -> Optional.of(failed.cause());
            case RunEvent.RollbackBegan began -> Optional.of(began.cause());
            case RunEvent _ -> Optional.empty();
        };
    }

    /** Returns the verdicts that an event records. */
    public static List<StepVerdict> listVerdicts(RunEvent event) {
        return switch (event) {
            case RunEvent.RunPlanned planned -> listVerdicts(planned.plan());
            case RunEvent.StagePlanned staged -> listVerdicts(staged.plan());
            case RunEvent.RunFailed failed -> failed.report().verdicts();
            case RunEvent _ -> List.of();
        };
    }

    private static List<StepVerdict> listVerdicts(RunPlan plan) {
        return plan.stages().stream()
                .flatMap(stage -> stage.verdicts().stream())
                .toList();
    }

    public Map<String, List<ActionRecord>> getActionRecordsByHost(int step) {
        return actions.getOrDefault(step, Map.of());
    }

    /** Returns the duration of a step, excluding its rollback, or empty if the step was not started. */
    public Optional<Duration> computeStepDuration(int step) {
        return steps.stream()
                .filter(time -> time.step() == step && !time.undo())
                .map(StepTimeInterval::duration)
                .reduce(Duration::plus);
    }

    boolean isFinished(int step) {
        return finished.contains(step);
    }

    private void processEvent(RunEvent event) {
        switch (event) {
            case RunEvent.RunBegan began ->
                began.hosts().forEach(host -> activities.putIfAbsent(host, new ArrayList<>()));
            case RunEvent.RunPlanned runPlanned -> {
                reviews.clear();
                verdicts.clear();
                runPlanned.review().ifPresent(reviews::add);
                runPlanned.plan().steps().forEach(this::addPendingActionRecords);
            }
            case RunEvent.StagePlanned staged -> {
                staged.review().ifPresent(reviews::add);
                staged.plan().steps().forEach(this::addPendingActionRecords);
            }
            case RunEvent.StepIntended step -> {
                if (!plan.containsKey(step.step())) {
                    addPendingActionRecords(new RunPlan.Step(
                            step.step(),
                            step.name(),
                            step.type(),
                            step.roles(),
                            step.actions(),
                            false,
                            true,
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty()));
                }
                steps.add(new StepTimeInterval(step.step(), false, step.at(), step.at()));
            }
            case RunEvent.StepResumed step -> steps.add(new StepTimeInterval(step.step(), false, step.at(), step.at()));
            case RunEvent.ActionEnded ended -> {
                updateActionRecord(
                        ended.step(), ended.host(), ended.index(), record -> record.withResult(ended.result()));
                addTimelineInterval(
                        ended.step(), ended.host(), classifyTimelineInterval(ended), ended.at(), ended.result());
            }
            case RunEvent.StepEnded step -> markFinished(step.step(), step.at());
            case RunEvent.CommitBegan step -> steps.add(new StepTimeInterval(step.step(), false, step.at(), step.at()));
            case RunEvent.RunCommitted step -> markFinished(step.step(), step.at());
            case RunEvent.StepUndoBegan step ->
                steps.add(new StepTimeInterval(step.step(), true, step.at(), step.at()));
            case RunEvent.UndoEnded ended -> {
                // A restart has no record of its own, so a report shows its failure at the last action of the step.
                int last = getActionRecordsByHost(ended.step())
                                .getOrDefault(ended.host(), List.of())
                                .size()
                        - 1;
                if (last >= 0 && !(ended.index() > last && ended.result() instanceof ActionResult.NotStartedResult)) {
                    updateActionRecord(
                            ended.step(),
                            ended.host(),
                            Math.min(ended.index(), last),
                            record -> record.withUndoResult(ended.result()));
                }
                if (!(ended.result() instanceof ActionResult.NotStartedResult)) {
                    addTimelineInterval(ended.step(), ended.host(), IntervalKind.UNDO, ended.at(), ended.result());
                }
            }
            case RunEvent.StepsReleased _, RunEvent.StepsWithdrawn _, RunEvent.RunFailed _, RunEvent.RunResumed _ -> {}
            case RunEvent.InDoubtResolved _, RunEvent.RollbackBegan _, RunEvent.RunEnded _ -> {}
            case RunEvent.RetryBegan _ -> resetStepsAfterCheckpoint();
        }
        for (var verdict : listVerdicts(event)) {
            verdicts.computeIfAbsent(verdict.step(), _ -> new HashMap<>()).put(verdict.host(), verdict);
        }
    }

    /**
     * Discards the results of the steps after the last checkpoint, because a retry executes them again. Their earlier
     * attempts remain in the timeline.
     */
    private void resetStepsAfterCheckpoint() {
        plannedSteps().reversed().stream()
                .takeWhile(step -> !(step.isCheckpoint() && finished.contains(step.index())))
                .forEach(step -> {
                    finished.remove(step.index());
                    addPendingActionRecords(step);
                });
    }

    private void addPendingActionRecords(RunPlan.Step step) {
        var records = new LinkedHashMap<String, List<ActionRecord>>();
        activities.keySet().stream()
                .filter(step.actions()::containsKey)
                .forEach(host -> records.put(host, new ArrayList<>()));
        step.actions()
                .forEach((host, list) -> records.computeIfAbsent(host, _ -> new ArrayList<>())
                        .addAll(list.stream().map(ActionRecord::pending).toList()));
        plan.put(step.index(), step);
        actions.put(step.index(), records);
    }

    private void updateActionRecord(int step, String host, int index, UnaryOperator<ActionRecord> change) {
        var records = getActionRecordsByHost(step).getOrDefault(host, List.of());
        if (index < records.size()) {
            records.set(index, change.apply(records.get(index)));
        }
    }

    private IntervalKind classifyTimelineInterval(RunEvent.ActionEnded ended) {
        var records = getActionRecordsByHost(ended.step()).getOrDefault(ended.host(), List.of());
        return ended.index() < records.size() && records.get(ended.index()).action() instanceof WaitForProbeAction
                ? IntervalKind.WAIT
                : IntervalKind.WORK;
    }

    /** Adds an interval to a host's timeline. A failure is shown as a marker at the end of the interval. */
    private void addTimelineInterval(int step, String host, IntervalKind kind, Instant at, ActionResult result) {
        updateStepEndTime(step, at);
        var timeline = activities.computeIfAbsent(host, _ -> new ArrayList<>());
        if (!result.took().isZero()) {
            var activity = new HostTimelineInterval(step, kind, at.minus(result.took()), at);
            if (!timeline.isEmpty() && activity.canMergeWith(timeline.getLast())) {
                timeline.set(timeline.size() - 1, timeline.getLast().extendTo(at));
            } else {
                timeline.add(activity);
            }
        }
        if (result.findFailure().isPresent()) {
            timeline.add(new HostTimelineInterval(step, IntervalKind.FAILED, at, at));
        }
    }

    private void markFinished(int step, Instant at) {
        finished.add(step);
        updateStepEndTime(step, at);
    }

    private void updateStepEndTime(int step, Instant at) {
        for (int index = steps.size() - 1; index >= 0; index--) {
            if (steps.get(index).step() == step) {
                steps.set(index, steps.get(index).extendTo(at));
                return;
            }
        }
    }

    /** Returns the first event of a type. */
    public static <E extends RunEvent> Optional<E> findFirst(List<RunEvent> events, Class<E> type) {
        return events.stream().filter(type::isInstance).map(type::cast).findFirst();
    }
}
