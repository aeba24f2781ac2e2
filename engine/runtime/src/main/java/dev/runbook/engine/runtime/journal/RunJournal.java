package dev.runbook.engine.runtime.journal;

/** A durable log of run events. Once {@link #append} returns, the event survives a crash. */
@FunctionalInterface
public interface RunJournal {
    /**
     * Writes an event durably.
     *
     * @throws java.io.UncheckedIOException if the write fails. The caller must not execute any action in that case.
     */
    void append(RunEvent event);
}
