package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.language.TaskStatus;
import dev.runbook.engine.runtime.journal.TaskRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The result of one task of a playbook, for each host that has run the task. */
record TaskResult(TaskRecord task, List<Host> hosts) {
    /** The items that have ended on a host. A task without a loop has one item, and an empty loop has none. */
    record Host(String name, Optional<String> delegates, List<Item> items) {
        TaskStatus status() {
            return items.stream()
                    .map(Item::status)
                    .max(Comparator.naturalOrder())
                    .orElse(TaskStatus.SKIPPED);
        }

        boolean isChanged() {
            return items.stream().anyMatch(Item::isChanged);
        }
    }

    /**
     * One item.
     *
     * @param number the position in the loop, starting at 1
     * @param label empty if the item cannot be shown
     * @param actions the results of the actions of all attempts
     * @param failure the failure of the last attempt, if an action has failed
     */
    record Item(
            int number,
            Optional<String> label,
            TaskStatus status,
            boolean isChanged,
            List<ActionResult> actions,
            Optional<OperationFailure> failure) {}

    boolean hasFailed() {
        return hosts.stream().anyMatch(host -> host.status() == TaskStatus.FAILED);
    }
}
