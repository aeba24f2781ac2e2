package dev.runbook.cli.failures;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What Ansible has done with a playbook.
 *
 * @param tasks the tasks and handlers in the order in which they ran, once for each batch
 * @param commands the result of {@link BootedHosts#readCommands} at the end
 */
record AnsibleRun(List<TaskRun> tasks, List<String> commands) {
    /** The value of a path that a task has removed. */
    static final String ABSENT = "absent";

    enum Outcome {
        OK,
        CHANGED,
        FAILED,
        CHANGED_AND_FAILED;

        boolean isChanged() {
            return this == CHANGED || this == CHANGED_AND_FAILED;
        }

        boolean isFailed() {
            return this == FAILED || this == CHANGED_AND_FAILED;
        }
    }

    /**
     * One task on the hosts of one batch.
     *
     * @param outcomes the outcome on each host that has not skipped the task
     * @param changes the new values of the paths that differ after the task, as in {@link BootedHosts#readFiles}
     */
    record TaskRun(String name, SortedMap<String, Outcome> outcomes, SortedMap<String, String> changes) {}

    /** Returns the files that new hosts have after the given tasks. */
    static SortedMap<String, String> applyChanges(SortedMap<String, String> initial, List<TaskRun> tasks) {
        var files = new TreeMap<>(initial);
        tasks.forEach(task -> files.putAll(task.changes()));
        files.values().removeIf(ABSENT::equals);
        return files;
    }

    static SortedMap<String, String> findChanges(SortedMap<String, String> before, SortedMap<String, String> after) {
        var changes = new TreeMap<>(after);
        changes.entrySet().removeAll(before.entrySet());
        for (var path : before.keySet()) {
            if (!after.containsKey(path)) {
                changes.put(path, ABSENT);
            }
        }
        return changes;
    }
}
