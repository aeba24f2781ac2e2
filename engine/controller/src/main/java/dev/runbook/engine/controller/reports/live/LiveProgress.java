package dev.runbook.engine.controller.reports.live;

import java.util.List;
import java.util.Optional;

/**
 * The progress of long-running operations, for display on a terminal or in a log. Implementations are polled several
 * times per second from any thread.
 */
public interface LiveProgress {
    /**
     * Returns the status lines for the bottom of the terminal. The list is empty until an operation has run long enough
     * to be shown.
     */
    List<TerminalStatusLine> renderStatusLines(int maxRows);

    /**
     * Returns the progress messages that should be logged now. Each wait is logged at least every 10 s, and once more
     * when it is about to time out.
     */
    List<ProgressMessage> pollDueProgressMessages();

    /**
     * Returns a warning for each wait that is about to time out. {@link #pollDueProgressMessages} does not repeat these
     * warnings.
     */
    List<ProgressMessage> pollDeadlineWarnings();

    /** Returns one log line for all hosts, if such summaries replace the periodic messages and a summary is due. */
    default Optional<String> pollSummary() {
        return Optional.empty();
    }

    /** Describes the downtime so far. Returns empty if the service is available, or the last report is recent. */
    default Optional<String> pollDowntime() {
        return Optional.empty();
    }
}
