package dev.runbook.engine.controller.sequence;

import dev.runbook.api.model.Problem;
import dev.runbook.api.step.RunIdentity;
import dev.runbook.engine.controller.Engine;
import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.planning.PlanResult;
import dev.runbook.engine.controller.planning.PlanResult.PreparedPlan;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.plan.Plan;
import java.io.IOException;
import java.nio.file.Path;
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

    /** The runs of a request that a plugin orders itself. Only the first run is planned. */
    interface PreparedSequence {
        /** Returns the plan of the first run, or the reason why there is none. The caller closes it, or calls {@link #apply}. */
        PlanResult firstPlan();

        /** Returns what the operator must know in addition to the first plan. */
        List<String> details();

        /** Throws unless the first plan is all that has to be done. */
        void requireSingleRun() throws UsageException;

        void apply(RunSequence runs) throws UsageException, IOException;
    }

    /** Prepares a request whose runs the plugin orders itself, and returns empty for any other request. Changes nothing. */
    Optional<PreparedSequence> prepare(
            Engine engine, RunbookLoadRequest request, RunIdentity run, PlanListener listener) throws UsageException;

    /** Returns whether the hosts show that nothing remains of a {@link RemainingWork.Continuation}. Changes nothing. */
    boolean hasReachedGoal(RunSequence runs, RunbookLoadRequest request) throws UsageException;

    /** Returns whether a prerequisite changes no service, so that it may start before the excluded hosts have timed out. */
    boolean canStartEarly(PreparedPlan prerequisite);

    /** Returns whether a prerequisite only computes its file, so that the confirmation of the next plan is sufficient. */
    boolean canSkipConfirmation(PreparedPlan prerequisite);

    /** Returns an error if the file that a prerequisite has created is already too old for the next plan. */
    Optional<Problem> findStaleInput(Plan prerequisite, Plan next);

    /** Removes what the prerequisites of interrupted commands have left on the hosts. Reports a failure as a notice. */
    void releaseAbandonedInputs(Engine engine, RunbookLoadRequest request, PlanListener listener)
            throws UsageException, IOException;

    /** Fetches the file of a prerequisite from its host, if the plan needs it on the controller. Returns whether it has. */
    boolean fetchInput(RunSequence runs, RunbookLoadRequest request, Path file, PlanResult planned)
            throws UsageException;

    /**
     * Removes what a prerequisite has left on the hosts for the next run, unless that run can be resumed. Reports a
     * failure as a notice.
     *
     * @param file an input of that run. Nothing happens unless a prerequisite has created it.
     */
    void releaseInput(Engine engine, RunbookLoadRequest request, PlanListener listener, Path file);

    /** Returns the ways to repeat a plan that has not succeeded, or empty if the plugin does not know the failure. */
    Optional<Retries> findRetries(PreparedPlan failed, RunStore store) throws UsageException;
}
