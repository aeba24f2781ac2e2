package dev.runbook.engine.controller;

import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RunListener;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.transport.NodeSet;
import java.util.Optional;

/** Stops a run immediately after the step with the given index, which leaves the run unfinished. */
public final class StopAfterStep implements RunListener {
    private final int index;
    private Optional<RunCancellationSignal> interrupt = Optional.empty();

    public StopAfterStep(int index) {
        this.index = index;
    }

    @Override
    public ProgressTracker onRunStarted(NodeSet fleet, RunCancellationSignal runInterrupt) {
        interrupt = Optional.of(runInterrupt);
        return ProgressTracker.NONE;
    }

    @Override
    public void accept(RunEvent event) {
        if ((event instanceof RunEvent.StepEnded ended && ended.step() == index)
                || (event instanceof RunEvent.RunCommitted committed && committed.step() == index)) {
            interrupt.orElseThrow().requestStop(RunCancellationSignal.CancellationMode.STOP_NOW);
        }
    }
}
