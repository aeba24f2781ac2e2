package dev.runbook.engine.controller.runs;

import dev.runbook.engine.controller.caller.PlanListener;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.context.EngineContext;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.runtime.execute.ServiceHolds;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;
import java.util.Optional;

/**
 * An extension that knows how to return to the state before a committed run of a plugin's steps. The engine can only
 * roll back, so without a strategy no committed run can be reverted.
 *
 * <p>This interface is internal, and may change in any release.
 */
public interface RecoveryStrategy {
    /** Returns whether a run has changed something that this strategy is responsible for. */
    boolean isResponsibleFor(PreviousRun run);

    /** Explains in a clause why this strategy cannot revert a committed run, and names the alternative. */
    String explainWhyNotRevertible(PreviousRun run);

    /**
     * Describes what a resume or a rollback of an unfinished run does to the data that clients may have written since
     * the run stopped their service. Changes nothing.
     *
     * @return complete sentences, or an empty list if there is no such data
     */
    List<String> describeNewData(ServiceHolds.Inspection inspection, NodeSet fleet);

    /**
     * Decides how to revert a run. Changes nothing. To use the run's own runbook again, see {@code RunRepetition}.
     *
     * @param given the inventories, the unreachable hosts, and inputs that override the recorded ones
     * @return the method, or empty after errors in the inputs or the inventory were reported to the listener
     */
    Optional<RevertPlan.Method> planRevert(
            EngineContext engine, PreviousRun run, RunbookLoadRequest given, PlanListener listener)
            throws UsageException;

    /**
     * Explains how to get the state before a run back with ordinary runs, for when the engine cannot revert that run.
     *
     * @param given the inventories and the unreachable hosts for the suggested commands
     */
    String describeManualRevert(PreviousRun run, RunbookLoadRequest given);

    /**
     * Returns one lower-case word for the kind of backup among a run's artifacts, or empty if the run saved none. When old runs are
     * removed, only runs with the same kind of backup can push out such a run. The word is stored.
     */
    Optional<String> findBackupKind(PreviousRun run);
}
