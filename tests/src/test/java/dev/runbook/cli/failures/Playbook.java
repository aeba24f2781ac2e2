package dev.runbook.cli.failures;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A generated playbook, with the facts about its tasks that the design's rules need.
 *
 * @param tasks the tasks and handlers by name
 * @param faults the possible faults in random order. A fault has no effect if its task does not run on its hosts.
 */
record Playbook(long seed, String text, Map<String, Task> tasks, List<Fault> faults) {
    enum Kind {
        MODULE,
        COMMAND,
        COMMAND_WITH_UNDO,
        /** A command with {@code changed_when: false}. */
        READING_COMMAND,
        /** A command whose {@code changed_when} depends on its output. */
        REPORTING_COMMAND
    }

    /**
     * One task or handler.
     *
     * @param isFailureHandled whether the task fails in every run, for {@code rescue} or {@code ignore_errors}
     */
    record Task(Kind kind, Optional<String> notifiedHandler, boolean isCheckpoint, boolean isFailureHandled) {}

    Task task(String name) {
        return Objects.requireNonNull(tasks.get(name), name);
    }
}
