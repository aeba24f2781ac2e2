package dev.runbook.cli.terminal;

import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunCancellationSignal.CancellationMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Handles signals during a run. Ctrl-C or SIGTERM rolls back a run that has not reached its commit step. Only a second
 * Ctrl-C stops the run immediately, because CI systems and service managers send further signals without knowing that a
 * rollback is in progress. SIGHUP is not a request to stop, see {@link TerminalLossGuard}.
 */
public final class SignalWatcher implements AutoCloseable {
    private final List<SignalHandler> handlers = new ArrayList<>();

    private SignalWatcher() {}

    /** Starts to handle signals. {@code response} says what the run does about a request to stop. */
    public static SignalWatcher startWatching(
            RunCancellationSignal interrupt, Terminal terminal, Supplier<String> response) {
        var signals = new SignalWatcher();
        if (!terminal.environment().ownsProcess()) {
            return signals;
        }
        SignalHandler.ignore("HUP");
        var hasSeenCtrlC = new AtomicBoolean();
        for (var name : List.of("INT", "TERM")) {
            boolean isCtrlC = name.equals("INT");
            var handler = SignalHandler.install(name, () -> {
                if (isCtrlC && hasSeenCtrlC.getAndSet(true)) {
                    terminal.printNote("Stopping immediately.");
                    interrupt.requestStop(CancellationMode.STOP_NOW);
                } else {
                    terminal.printNote(response.get() + " Press Ctrl-C " + (hasSeenCtrlC.get() ? "again" : "twice")
                            + " to stop immediately.");
                    interrupt.requestStop(CancellationMode.ROLL_BACK);
                }
            });
            signals.handlers.add(handler);
            if (handler.isIgnored()) {
                terminal.printNote("SIG" + name
                        + " has no effect on this run because the process was started with that signal ignored, which"
                        + " is normal for background jobs in shell scripts. To stop the run, send "
                        + (isCtrlC ? "SIGTERM" : "SIGINT") + " with `kill -"
                        + (isCtrlC ? "TERM" : "INT") + " "
                        + ProcessHandle.current().pid() + "`.");
            }
        }
        return signals;
    }

    @Override
    public void close() {
        handlers.forEach(SignalHandler::restore);
    }
}
