package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import java.util.List;

/** What the operator has asked one process to do with a run. */
sealed interface RunIntent {
    /** Starts a new run. */
    record Apply(StageSource.NextStage first, RunEvent.RunInvocation call, RunExecutor.PlanValidityCheck check)
            implements RunIntent {}

    /** Continues a run in the direction that its journal shows. */
    record Resume(List<UnknownOutcomeAction.UserDecision> decisions) implements RunIntent {}

    /**
     * Ends a run that is not committed.
     *
     * @param isSuperseded whether a later run has replaced the cluster, so that no service may start
     */
    record RollBack(StopCause cause, List<UnknownOutcomeAction.UserDecision> decisions, boolean isSuperseded)
            implements RunIntent {}

    /** Starts the services that a committed run keeps stopped, and omits its other steps. */
    record Close() implements RunIntent {}

    /** Returns the operator's answers for the actions whose results are unknown. */
    default List<UnknownOutcomeAction.UserDecision> decisions() {
        return List.of();
    }

    default boolean isSuperseded() {
        return false;
    }
}
