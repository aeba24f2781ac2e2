package dev.runbook.engine.controller.caller;

import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;

/** Receives the progress and answers the questions of the engine while it takes over, reverts or cleans up a run. */
@FunctionalInterface
public interface RecoveryListener extends PlanListener {
    /** Answers a question before the engine takes a run away from another process. The default declines. */
    default boolean confirm(String question) {
        return false;
    }

    /** Returns whether a person reads the notices, and can answer {@link #confirmReview}. */
    default boolean isAttended() {
        return false;
    }

    /** Answers a question about the preceding notices. No consent that was given in advance may answer it. */
    default boolean confirmReview(String question) {
        return false;
    }

    /** Called with the requests to hosts that failed or were rejected. The list may be empty. */
    default void onFailures(List<RunOutcome.UnresolvedAction> failures) {}

    /** Called when the engine starts to wait for the hosts. */
    default ProgressTracker onWaitingForHosts(NodeSet fleet) {
        return ProgressTracker.NONE;
    }

    /** Called immediately before the engine changes a host or a journal. */
    default void beforeChange() {}
}
