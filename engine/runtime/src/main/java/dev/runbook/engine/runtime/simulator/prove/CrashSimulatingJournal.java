package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;
import java.util.List;
import java.util.Optional;

/** An in-memory journal that can simulate a crash of the runbook process during a write. */
final class CrashSimulatingJournal implements RunJournal {
    /** Thrown to simulate a crash of the runbook process. */
    static final class SimulatedCrashException extends RuntimeException {}

    private final List<RunEvent> records;
    private final Optional<FailureScenario.ProcessCrash> kill;
    private int written;

    CrashSimulatingJournal(List<RunEvent> records, Optional<FailureScenario.ProcessCrash> kill) {
        this.records = records;
        this.kill = kill;
    }

    @Override
    public void append(RunEvent event) {
        if (kill.isEmpty() || written < kill.get().records()) {
            written++;
            records.add(event);
            return;
        }
        boolean endedOnNode = event instanceof RunEvent.ActionEnded || event instanceof RunEvent.UndoEnded;
        if (!(kill.get().nodesContinue() && endedOnNode)) {
            throw new SimulatedCrashException();
        }
    }

    /** Returns whether the exception was caused by a simulated crash of the runbook process. */
    static boolean isSimulatedCrash(Throwable thrown) {
        return thrown instanceof SimulatedCrashException
                || (thrown.getCause() != null && isSimulatedCrash(thrown.getCause()));
    }
}
