package dev.runbook.engine.runtime.journal;

import dev.runbook.engine.language.TaskOrigin;
import dev.runbook.engine.language.TaskStatus;
import java.util.List;
import java.util.Optional;

/**
 * One execution of a task of a playbook, and the steps that decide its result. Only reports use this record.
 *
 * @param number counts the tasks of the run. A later record with the same number replaces this record.
 * @param location the position as {@code FILE:LINE}
 * @param finished false if the run has failed while the interpreter was at this task
 */
public record TaskRecord(
        int number,
        String name,
        String location,
        boolean loop,
        boolean include,
        boolean finished,
        List<Host> hosts,
        Optional<TaskOrigin.Play> play) {
    public TaskRecord {
        hosts = List.copyOf(hosts);
    }

    /**
     * The task on one host.
     *
     * @param notifiers for a handler, the steps of which one must change its host. Empty if the task is certain to run.
     * @param delegates the other hosts that execute the items, separated by slashes
     */
    public record Host(String name, List<StepOnHost> notifiers, List<Item> items, Optional<String> delegates) {}

    /**
     * One item of a loop, or a task without a loop. An item with neither a status nor a step has not run.
     *
     * @param label empty if the item is private or has no short text
     * @param status empty if the last step decides
     * @param changed empty if the last step decides
     */
    public record Item(
            Optional<String> label, Optional<TaskStatus> status, Optional<Boolean> changed, List<StepOnHost> steps) {}

    /** A step of the plan, and the host that executes it. */
    public record StepOnHost(int step, String host) {}
}
