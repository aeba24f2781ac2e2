package dev.runbook.engine.controller.reports;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.language.TaskStatus;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.HostPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Derives the results of a playbook's tasks from the events of its run, in the order of the tasks. */
final class TaskTracker {
    /** A step that has started, with the result of each action by host and index. */
    private record StartedStep(
            Map<String, List<Action>> actions, Map<String, NavigableMap<Integer, ActionResult>> results) {}

    private final Map<Integer, StartedStep> started = new HashMap<>();

    /** The steps that will get no further result. */
    private final Set<Integer> closedSteps = new HashSet<>();

    private final Map<Integer, TaskRecord> tasksByStep = new HashMap<>();

    private final NavigableMap<Integer, TaskRecord> pending = new TreeMap<>();
    private final SortedMap<Integer, TaskResult> ended = new TreeMap<>();

    /** The tasks that have failed or that a failure has overtaken. A resume goes back to them. */
    private final Map<Integer, TaskRecord> interrupted = new HashMap<>();

    private boolean isPlaybook;
    private boolean hasFailed;
    private int checkpoint = -1;

    /** Returns whether the journal records tasks. It does not for a runbook, a revert or a takeover. */
    boolean isPlaybook() {
        return isPlaybook;
    }

    /** Returns the task of a step. A task that needs a result becomes known only in the next stage. */
    Optional<TaskRecord> findTaskOf(int step) {
        return Optional.ofNullable(tasksByStep.get(step));
    }

    /** Returns the tasks that end with an event. */
    List<TaskResult> accept(RunEvent event) {
        if (event instanceof RunEvent.RunPlanned planned) {
            var tasks = planned.review().flatMap(RunEvent.PlanReview::tasks);
            isPlaybook = tasks.isPresent();
            tasks.ifPresent(this::addTasks);
        }
        if (!isPlaybook) {
            return List.of();
        }
        switch (event) {
            case RunEvent.StagePlanned staged -> {
                var stage = staged.plan().stages().getFirst();
                if (stage.retriesFrom().isPresent()) {
                    IntStream.range(0, stage.firstStep()).forEach(closedSteps::add);
                    resume();
                }
                resumeAfterInterruption();
                staged.review().flatMap(RunEvent.PlanReview::tasks).ifPresent(this::addTasks);
            }
            case RunEvent.StepIntended step -> {
                resumeAfterInterruption();
                started.put(step.step(), new StartedStep(step.actions(), new HashMap<>()));
                if (step.roles().contains(StepExecutionRole.CHECKPOINT)
                        && !step.actions().isEmpty()) {
                    checkpoint = step.step();
                }
            }
            case RunEvent.StepResumed step -> {
                step.actions().forEach((host, indexes) -> indexes.forEach(getResults(step.step(), host)::remove));
                resumeAfterInterruption();
            }
            case RunEvent.ActionEnded action ->
                getResults(action.step(), action.host()).put(action.index(), action.result());
            case RunEvent.InDoubtResolved resolved -> resolve(resolved);
            case RunEvent.StepEnded step -> closedSteps.add(step.step());
            case RunEvent.RunCommitted commit -> closedSteps.add(commit.step());
            case RunEvent.RunResumed _ -> resume();
            case RunEvent.RetryBegan _ -> returnToCheckpoint();
            case RunEvent.RunFailed failed -> {
                failed.report().tasks().ifPresent(this::addTasks);
                return finishAtFailure();
            }
            case RunEvent.RollbackBegan _ -> {
                return finishAtFailure();
            }
            case RunEvent.RunEnded _ -> {
                return finish();
            }
            case RunEvent.RunBegan _,
                    RunEvent.RunPlanned _,
                    RunEvent.StepsReleased _,
                    RunEvent.StepsWithdrawn _,
                    RunEvent.CommitBegan _,
                    RunEvent.StepUndoBegan _,
                    RunEvent.UndoEnded _ -> {}
        }
        return takeEndedTasks();
    }

    /** Returns what is known about the remaining tasks, because their steps will not continue. */
    List<TaskResult> finish() {
        var results = new ArrayList<TaskResult>();
        boolean isReached = true;
        for (var task : pending.values()) {
            var result = evaluate(task, isReached);
            // The tasks of `always` continue on the other hosts after a failure.
            isReached &= isComplete(task) && (hasFailed || !result.hasFailed());
            if (!isReached || result.hasFailed()) {
                interrupted.put(task.number(), task);
            }
            addResult(result, results);
        }
        pending.clear();
        return results;
    }

    private List<TaskResult> finishAtFailure() {
        var results = finish();
        hasFailed = true;
        return results;
    }

    /** Counts the tasks that have ended, by the name of the host. */
    SortedMap<String, TaskCounts> countTasks() {
        var counts = new TreeMap<String, TaskCounts>();
        for (var result : ended.values()) {
            for (var host : result.hosts()) {
                counts.merge(host.name(), TaskCounts.of(result.task(), host), TaskCounts::plus);
            }
        }
        return counts;
    }

    private void addTasks(List<TaskRecord> tasks) {
        for (var task : tasks) {
            listSteps(task).forEach(step -> tasksByStep.put(step.step(), task));
            if (!ended.containsKey(task.number())) {
                pending.put(task.number(), task);
            }
        }
    }

    private List<TaskResult> takeEndedTasks() {
        var results = new ArrayList<TaskResult>();
        while (!pending.isEmpty() && isComplete(pending.firstEntry().getValue())) {
            var result = evaluate(pending.firstEntry().getValue(), /* isReached= */ true);
            // The interpreter has already evaluated the later tasks, but the run will not reach them.
            if (result.hasFailed() && !hasFailed) {
                break;
            }
            pending.remove(result.task().number());
            addResult(result, results);
        }
        return results;
    }

    private void addResult(TaskResult result, List<TaskResult> results) {
        if (!result.hosts().isEmpty()) {
            ended.put(result.task().number(), result);
            results.add(result);
        }
    }

    /** No event marks the resume of an interrupted run. After a failure, the next steps are those of {@code always}. */
    private void resumeAfterInterruption() {
        if (!hasFailed) {
            resume();
        }
    }

    /** A failure no longer counts once its task is repeated. */
    private void resume() {
        for (var task : interrupted.values()) {
            ended.remove(task.number());
            // If the interpreter has seen the failure, it reports the new attempt itself.
            if (task.finished() && !hasFailureInInterpreter(task)) {
                pending.put(task.number(), task);
            }
        }
        interrupted.clear();
        hasFailed = false;
    }

    private static boolean hasFailureInInterpreter(TaskRecord task) {
        return task.hosts().stream()
                .flatMap(host -> host.items().stream())
                .anyMatch(item -> item.status().equals(Optional.of(TaskStatus.FAILED)));
    }

    private void returnToCheckpoint() {
        started.keySet().removeIf(step -> step > checkpoint);
        closedSteps.removeIf(step -> step > checkpoint);
        boolean isRepeated = false;
        for (var result : ended.values()) {
            isRepeated |= listSteps(result.task()).stream().anyMatch(step -> step.step() > checkpoint);
            if (isRepeated) {
                interrupted.put(result.task().number(), result.task());
            }
        }
        resume();
    }

    private void resolve(RunEvent.InDoubtResolved resolved) {
        var results = getResults(resolved.step(), resolved.host());
        switch (resolved.status()) {
            case DONE -> results.put(resolved.index(), new ActionResult.SuccessResult(Duration.ZERO));
            case ALREADY_DONE -> results.put(resolved.index(), new ActionResult.UnchangedResult(Duration.ZERO));
            case NOT_STARTED -> results.remove(resolved.index());
            case FAILED, UNDONE, IN_DOUBT -> {}
        }
    }

    private NavigableMap<Integer, ActionResult> getResults(int step, String host) {
        var found = started.get(step);
        return found == null ? new TreeMap<>() : found.results().computeIfAbsent(host, _ -> new TreeMap<>());
    }

    private List<Action> getActions(TaskRecord.StepOnHost step) {
        var found = started.get(step.step());
        return found == null ? List.of() : found.actions().getOrDefault(step.host(), List.of());
    }

    private List<ActionResult> listResults(TaskRecord.StepOnHost step) {
        return List.copyOf(getResults(step.step(), step.host()).values());
    }

    private static List<TaskRecord.StepOnHost> listSteps(TaskRecord task) {
        var steps = new ArrayList<TaskRecord.StepOnHost>();
        for (var host : task.hosts()) {
            host.items().forEach(item -> steps.addAll(item.steps()));
        }
        return steps;
    }

    /** Searches backwards, because this method runs after every event and the last step is the last to end. */
    private boolean isComplete(TaskRecord task) {
        for (var host : task.hosts().reversed()) {
            for (var item : host.items().reversed()) {
                if (!isComplete(item)) {
                    return false;
                }
            }
            if (!host.notifiers().stream().allMatch(this::hasEnded)) {
                return false;
            }
        }
        return true;
    }

    private boolean isComplete(TaskRecord.Item item) {
        return item.steps().isEmpty()
                ? item.status().isPresent()
                : hasEnded(item.steps().getLast());
    }

    private boolean hasEnded(TaskRecord.StepOnHost step) {
        if (closedSteps.contains(step.step())) {
            return true;
        }
        if (!started.containsKey(step.step())) {
            return false;
        }
        var results = getResults(step.step(), step.host());
        var actions = getActions(step);
        for (int index = actions.size() - 1; index >= 0; index--) {
            var result = results.get(index);
            if (actions.get(index).direction().appliesToNormalRun() && (result == null || !result.succeeded())) {
                return results.values().stream()
                        .anyMatch(each -> each.findFailure().isPresent());
            }
        }
        return true;
    }

    private boolean hasChanged(TaskRecord.StepOnHost step) {
        var actions = getActions(step);
        for (var entry : getResults(step.step(), step.host())
                .headMap(actions.size(), false)
                .entrySet()) {
            var action = actions.get(entry.getKey());
            if (entry.getValue() instanceof ActionResult.SuccessResult
                    && action.direction().appliesToNormalRun()
                    && HostPlan.notifiesHandlers(action)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the items that have ended.
     *
     * @param isReached false after a failure in an earlier task. A host that has run ahead still has results then.
     */
    private TaskResult evaluate(TaskRecord task, boolean isReached) {
        var hosts = new ArrayList<TaskResult.Host>();
        for (var host : task.hosts()) {
            if (!host.notifiers().isEmpty() && host.notifiers().stream().noneMatch(this::hasChanged)) {
                continue;
            }
            var items = new ArrayList<TaskResult.Item>();
            for (int index = 0; index < host.items().size(); index++) {
                var item = host.items().get(index);
                if (isComplete(item) && (isReached || hasRun(item))) {
                    items.add(evaluate(item, index));
                }
            }
            var result = new TaskResult.Host(host.name(), host.delegates(), items);
            if (result.status() != TaskStatus.SKIPPED
                    || (isReached && items.size() == host.items().size())) {
                hosts.add(result);
            }
        }
        return new TaskResult(task, hosts);
    }

    private boolean hasRun(TaskRecord.Item item) {
        return !item.steps().isEmpty() && !listResults(item.steps().getLast()).isEmpty();
    }

    private TaskResult.Item evaluate(TaskRecord.Item item, int index) {
        if (item.steps().isEmpty()) {
            return new TaskResult.Item(
                    index + 1,
                    item.label(),
                    item.status().orElseThrow(),
                    item.changed().orElse(false),
                    List.of(),
                    Optional.empty());
        }
        var last = item.steps().getLast();
        var failure = listResults(last).stream()
                .flatMap(result -> result.findFailure().stream())
                .findFirst();
        var status = item.status().orElseGet(() -> failure.isPresent() ? TaskStatus.FAILED : findStatus(last));
        var actions = new ArrayList<ActionResult>();
        item.steps().forEach(step -> actions.addAll(listResults(step)));
        boolean isChanged = status != TaskStatus.SKIPPED && item.changed().orElseGet(() -> hasChanged(last));
        return new TaskResult.Item(index + 1, item.label(), status, isChanged, actions, failure);
    }

    /** Returns the status of a step in which no action has failed. */
    private TaskStatus findStatus(TaskRecord.StepOnHost step) {
        var results = listResults(step);
        if (results.stream().anyMatch(ActionResult::isIgnoredFailure)) {
            return TaskStatus.IGNORED;
        }
        boolean hasWork = !started.containsKey(step.step())
                || getActions(step).stream()
                        .anyMatch(action -> action.direction().appliesToNormalRun());
        return results.stream().anyMatch(ActionResult::isSkipped) || (hasWork && results.isEmpty())
                ? TaskStatus.SKIPPED
                : TaskStatus.OK;
    }
}
