package dev.runbook.engine.controller;

/** Thrown if the tasks of a run cannot be evaluated again as they were. The message is a clause for the user. */
final class ReplayException extends RuntimeException {
    ReplayException(String message) {
        super(message);
    }

    static ReplayException forDifferentTasks() {
        return forChanged("a task or a variable");
    }

    static ReplayException forChanged(String source) {
        return new ReplayException(
                source + " has changed since the run was planned. Restore the original to continue the run");
    }
}
