package dev.runbook.engine.controller.sequence;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult.PreparedPlan;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.plan.Plan;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * An extension that tells a {@link RunSequence} what only a plugin knows about its runs. Every method also receives
 * the requests and plans of other plugins.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface SequenceStrategy {
    /**
     * The ways to repeat a run that has failed.
     *
     * @param attempts the attempts, best first
     * @param advice the lines to print if no attempt succeeds
     */
    record Retries(List<Retry> attempts, List<String> advice) {}

    /** A repetition of a request with one more input. */
    record Retry(String announcement, RunbookLoadRequest.InputArgument input) {}

    /** Applies a request whose runs the plugin orders itself. Returns false, and changes nothing, for any other request. */
    boolean tryApply(RunSequence runs, RunbookLoadRequest request, RunIdentity run) throws UsageException, IOException;

    /** Returns whether a prerequisite changes no service, so that it may start before the excluded hosts have timed out. */
    boolean canStartEarly(PreparedPlan prerequisite);

    /** Returns whether a prerequisite only computes its file, so that the confirmation of the next plan is sufficient. */
    boolean canSkipConfirmation(PreparedPlan prerequisite);

    /** Returns an error if the file that a prerequisite has created is already too old for the next plan. */
    Optional<Problem> findStaleInput(Plan prerequisite, Plan next);

    /** Returns the ways to repeat a plan that has not succeeded, or empty if the plugin does not know the failure. */
    Optional<Retries> findRetries(PreparedPlan failed, RunStore store) throws UsageException;
}
