package dev.runbook.engine.interpreter.stage;

import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What the interpreter knows about one execution of a task of a playbook. The steps of the task may have yet to run.
 *
 * @param number counts the tasks of the run. A task that has failed keeps its number when the run is resumed.
 * @param location the position as {@code FILE:LINE}
 * @param isFinished false if the run has failed while the interpreter was at this task
 */
public record EvaluatedTask(
        int number,
        String name,
        String location,
        Optional<TaskOrigin.Play> play,
        boolean isLoop,
        boolean isInclude,
        boolean isFinished,
        List<Host> hosts) {

    /**
     * The task on one host.
     *
     * @param notifiers for a handler, the steps of which one must change its host. Empty if the task is certain to run.
     */
    public record Host(String name, List<String> delegates, List<StepResult.Key> notifiers, List<Item> items) {}

    /**
     * One item of a loop, or a task without a loop.
     *
     * @param label empty if the item is private or has no short text
     * @param status empty if the last step decides
     * @param isChanged empty if the last step decides
     */
    public record Item(
            Optional<String> label,
            Optional<TaskStatus> status,
            Optional<Boolean> isChanged,
            List<StepResult.Key> steps) {}

    /** Returns the steps on which the result of the task depends. */
    public List<StepResult.Key> listSteps() {
        var steps = new ArrayList<StepResult.Key>();
        for (var host : hosts) {
            steps.addAll(host.notifiers());
            host.items().forEach(item -> steps.addAll(item.steps()));
        }
        return steps;
    }
}
