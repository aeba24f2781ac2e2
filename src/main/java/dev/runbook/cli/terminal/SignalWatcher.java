package dev.runbook.cli.terminal;

import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunCancellationSignal.CancellationMode;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Handles Ctrl-C and SIGTERM. The first signal rolls back a run that has not reached its commit step. The
 * second signal stops the run immediately. SIGHUP is not a request to stop, see {@link TerminalLossGuard}.
 */
public final class SignalWatcher implements AutoCloseable {
    private final List<SignalHandler> handlers = new ArrayList<>();

    private SignalWatcher() {}

    public static SignalWatcher startWatching(
            RunCancellationSignal interrupt, Terminal terminal, Supplier<RunState.RunPhase> phase) {
        var signals = new SignalWatcher();
        if (!terminal.environment().ownsProcess()) {
            return signals;
        }
        var times = new AtomicInteger();
        for (var name : List.of("INT", "TERM")) {
            var handler = SignalHandler.install(name, () -> {
                if (times.incrementAndGet() == 1) {
                    terminal.printNote(describeResponseToFirstInterrupt(phase.get())
                            + " Send the signal again to stop immediately.");
                    interrupt.requestStop(CancellationMode.ROLL_BACK);
                } else {
                    terminal.printNote("Stopping immediately.");
                    interrupt.requestStop(CancellationMode.STOP_NOW);
                }
            });
            signals.handlers.add(handler);
            if (handler.isIgnored()) {
                terminal.printNote("SIG" + name
                        + " has no effect on this run because the process was started with that signal ignored, which"
                        + " is normal for background jobs in shell scripts. To stop the run, send "
                        + (name.equals("INT") ? "SIGTERM" : "SIGINT") + " with `kill -"
                        + (name.equals("INT") ? "TERM" : "INT") + " "
                        + ProcessHandle.current().pid() + "`.");
            }
        }
        return signals;
    }

    private static String describeResponseToFirstInterrupt(RunState.RunPhase phase) {
        return switch (phase) {
            case NEW, FORWARD, PAUSED -> "Stopping and rolling back the run.";
            case COMMITTING -> "The run is executing its commit step and will continue if that step succeeds.";
            case COMMITTED, ENDED -> "The run can no longer be rolled back and will continue until it finishes.";
            case FAILED -> "The run has failed, and will continue until it has rolled back or stopped.";
            case BACKWARD -> "The rollback will continue until it finishes.";
        };
    }

    @Override
    public void close() {
        handlers.forEach(SignalHandler::restore);
    }
}
