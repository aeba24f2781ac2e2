package dev.runbook.engine.controller.caller;

import dev.runbook.api.model.ConfirmationPrompt;
import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.execute.RunCancellationSignal;
import dev.runbook.engine.runtime.execute.RunObserver;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Receives the events of a run, and answers the confirmation prompts of its steps. */
@FunctionalInterface
public interface RunListener extends RunObserver {
    /** Answers the confirmation prompt of a step. The default implementation declines. */
    default Future<Boolean> confirm(ConfirmationPrompt question) {
        return CompletableFuture.completedFuture(false);
    }

    /**
     * Asks for a line of text that a playbook reads. The default implementation answers with an empty string.
     *
     * @param echoes false if the answer is a secret
     */
    default Future<String> ask(String prompt, boolean echoes) {
        return CompletableFuture.completedFuture("");
    }

    /**
     * Called before the engine first writes to the journal or to a host.
     *
     * @param interrupt stops or rolls back the run, and can be used from any thread
     */
    default ProgressTracker onRunStarted(NodeSet fleet, RunCancellationSignal interrupt) {
        return ProgressTracker.NONE;
    }

    /** Returns whether a person watches the run, and can respond to a login, for example by touching a security key. */
    default boolean isAttended() {
        return false;
    }

    /** Called with work that the run leaves to the operator, in one or more lines. The default treats it as a notice. */
    default void onActionNeeded(String text) {
        text.lines().forEach(this::onNotice);
    }

    /** Called with the warnings of a later stage that the plan did not have. */
    default void onWarnings(List<Problem> warnings) {}

    /** Called when the engine starts to check that the locked hosts still match the plan. */
    default ProgressTracker onDriftCheckStarted(Set<String> hosts) {
        return ProgressTracker.NONE;
    }
}
