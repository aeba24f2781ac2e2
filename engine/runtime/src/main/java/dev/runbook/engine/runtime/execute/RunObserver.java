package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.util.OptionalLong;

/**
 * Receives a run's journal events, as well as live progress updates that are not stored in the journal. Methods are
 * called on the hosts' threads and must return quickly. Events are delivered sequentially, but progress callbacks may
 * be concurrent.
 */
@FunctionalInterface
public interface RunObserver {
    /** Called after an event has been written to the journal. */
    void accept(RunEvent event);

    /** Called with an informational message for the user. */
    default void onNotice(String text) {}

    /**
     * Called when a host starts an action or an undo action. {@code index} is the position of the action, or of the
     * action being undone, among the host's actions in the step.
     */
    default void onActionStart(int step, String host, int index, Action action) {}

    /** Called while a host waits for a condition. {@code observed} may contain arbitrary output from the host. */
    default void onWaiting(String host, String observed) {}

    /** Reports that a host has lost its session during an action, and that the run tries to continue on a new one. */
    default void onReconnecting(String host) {
        onWaiting(host, StepRunner.RECONNECTING_MESSAGE);
    }

    /** Called during a file transfer with the number of bytes transferred so far, and the total if it is known. */
    default void onTransferProgress(String host, long bytes, OptionalLong total) {}
}
