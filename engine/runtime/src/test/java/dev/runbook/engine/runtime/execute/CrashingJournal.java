package dev.runbook.engine.runtime.execute;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;

/** A journal that simulates a controller crash after a given number of events. */
public final class CrashingJournal implements RunJournal {
    /** Thrown to simulate a crash of the controller process. */
    private static final class SimulatedCrashException extends RuntimeException {}

    private final RunJournal delegate;
    private final boolean nodesContinue;
    private int remainingEvents;

    /**
     * Creates a journal that crashes after the given number of events. If {@code nodesContinue} is true, the nodes
     * finish their current batch and the crash occurs at the next request. Otherwise, the nodes stop immediately.
     */
    public CrashingJournal(RunJournal delegate, int remainingEvents, boolean nodesContinue) {
        this.delegate = delegate;
        this.remainingEvents = remainingEvents;
        this.nodesContinue = nodesContinue;
    }

    @Override
    public void append(RunEvent event) {
        if (remainingEvents > 0) {
            remainingEvents--;
            delegate.append(event);
        } else if (!nodesContinue || !(event instanceof RunEvent.ActionEnded || event instanceof RunEvent.UndoEnded)) {
            throw new SimulatedCrashException();
        }
    }

    /** Runs a task and returns whether the simulated crash occurred. */
    public static boolean runUntilCrash(Runnable run) {
        try {
            run.run();
            return false;
        } catch (IllegalStateException | SimulatedCrashException e) {
            assertThat(e)
                    .satisfiesAnyOf(
                            died -> assertThat(died).isInstanceOf(SimulatedCrashException.class),
                            wrapped -> assertThat(wrapped).hasCauseInstanceOf(SimulatedCrashException.class));
            return true;
        }
    }
}
