package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.ConfirmationPrompt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Asks the user to answer the confirmation prompts of a run. */
@FunctionalInterface
public interface ConfirmationPrompter {
    /** A prompter that approves every prompt automatically, for runs that were approved in advance. */
    ConfirmationPrompter AUTO_APPROVE = _ -> CompletableFuture.completedFuture(true);

    /**
     * Prompts the user without blocking. The returned future may complete at any time, never complete, or be cancelled.
     * Unless the future is already complete, the run repeats its latest checks after the answer.
     */
    Future<Boolean> confirm(ConfirmationPrompt question);
}
