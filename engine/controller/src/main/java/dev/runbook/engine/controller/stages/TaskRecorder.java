package dev.runbook.engine.controller.stages;

import dev.runbook.engine.formats.text.Secrets;
import dev.runbook.engine.interpreter.stage.EvaluatedTask;
import dev.runbook.engine.interpreter.stage.StepResult;
import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.TaskStatus;
import dev.runbook.engine.runtime.journal.TaskRecord;
import dev.runbook.engine.runtime.plan.StageLayout;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Converts the tasks of the interpreter to the records of the journal, which refer to the steps of the plan. */
final class TaskRecorder {
    private final Map<StepResult.Key, StageLayout.Placement> placements;
    private final Map<StepResult.Key, List<EvaluatedTask>> tasksByStep = new HashMap<>();
    private final SortedMap<Integer, EvaluatedTask> unrecorded = new TreeMap<>();

    private final Predicate<StepResult.Key> isOmitted;
    private final int firstNumber;
    private boolean hasReachedNewWork;
    private boolean hasRecordedTasks;

    /** Creates a recorder that looks up the steps in {@code placements}, to which the caller adds each stage. After a correction, the numbers continue from {@code lastTask}, and the omitted work is left out. */
    TaskRecorder(
            Map<StepResult.Key, StageLayout.Placement> placements,
            Predicate<StepResult.Key> isOmitted,
            Optional<Integer> lastTask) {
        this.isOmitted = isOmitted;
        firstNumber = lastTask.orElse(0);
        hasReachedNewWork = lastTask.isEmpty();
        this.placements = placements;
    }

    void add(List<EvaluatedTask> tasks) {
        for (var task : tasks) {
            unrecorded.put(task.number(), task);
            if (task.isFinished()) {
                for (var step : task.listSteps()) {
                    tasksByStep.computeIfAbsent(step, _ -> new ArrayList<>()).add(task);
                }
            }
        }
    }

    /** Records the tasks of the given steps again, because a resume gives unfinished steps new positions in the plan. */
    void addTasksOf(List<StageLayout.Placement> planned) {
        for (var placement : planned) {
            tasksByStep
                    .getOrDefault(placement.source(), List.of())
                    .forEach(task -> unrecorded.put(task.number(), task));
        }
    }

    /** Forgets the tasks so far, because the journal has them. */
    void skipRecordedTasks() {
        hasReachedNewWork |= unrecorded.values().stream().anyMatch(this::hasNewWork);
        hasRecordedTasks = true;
        unrecorded.clear();
    }

    /**
     * Returns the tasks that the journal does not have yet.
     *
     * @param isPlanned whether the newest stage has a plan, so that a step without a position is skipped
     */
    List<TaskRecord> list(boolean isPlanned, Secrets secrets) {
        var records = new ArrayList<TaskRecord>();
        // A record without hosts withdraws a task from before the correction, unless that task has ended.
        for (int number = 1; number <= firstNumber && !hasRecordedTasks; number++) {
            records.add(new TaskRecord(number, "", "", false, false, true, List.of(), Optional.empty()));
        }
        boolean isNew = hasReachedNewWork;
        for (var task : unrecorded.values()) {
            isNew |= hasNewWork(task);
            if (!isNew) {
                continue;
            }
            var hosts = new ArrayList<TaskRecord.Host>();
            for (var host : task.hosts()) {
                var notifiers = locate(host.notifiers());
                var items = new ArrayList<TaskRecord.Item>();
                for (var item : host.items()) {
                    if (item.steps().isEmpty() || !item.steps().stream().allMatch(isOmitted)) {
                        items.add(convert(item, isPlanned, secrets));
                    }
                }
                if (firstNumber > 0) {
                    // The steps of the handler show whether a change from before the correction has triggered it.
                    notifiers = List.of();
                } else if (notifiers.isEmpty() && !host.notifiers().isEmpty()) {
                    continue;
                }
                if (!items.isEmpty() || host.items().isEmpty()) {
                    hosts.add(new TaskRecord.Host(
                            host.name(),
                            notifiers,
                            items,
                            host.delegates().stream().reduce((first, next) -> first + "/" + next)));
                }
            }
            records.add(new TaskRecord(
                    firstNumber + task.number(),
                    secrets.mask(task.name()),
                    task.location(),
                    task.isLoop(),
                    task.isInclude(),
                    task.isFinished(),
                    hosts,
                    task.play().map(play -> new TaskOrigin.Play(secrets.mask(play.name()), play.location()))));
        }
        return records;
    }

    private boolean hasNewWork(EvaluatedTask task) {
        return !task.isFinished() || !task.listSteps().stream().allMatch(isOmitted);
    }

    private TaskRecord.Item convert(EvaluatedTask.Item item, boolean isPlanned, Secrets secrets) {
        var status = item.status();
        if (status.isEmpty() && !item.steps().isEmpty()) {
            var last = placements.get(item.steps().getLast());
            if (last != null && last.failure().isPresent()) {
                status = Optional.of(TaskStatus.FAILED);
            } else if (last == null ? isPlanned : last.skipped()) {
                status = Optional.of(TaskStatus.SKIPPED);
            }
        }
        return new TaskRecord.Item(item.label().map(secrets::mask), status, item.isChanged(), locate(item.steps()));
    }

    private List<TaskRecord.StepOnHost> locate(List<StepResult.Key> steps) {
        var located = new ArrayList<TaskRecord.StepOnHost>();
        for (var step : steps) {
            var placement = placements.get(step);
            if (placement != null) {
                located.add(new TaskRecord.StepOnHost(placement.step(), placement.executingHost()));
            }
        }
        return located;
    }
}
