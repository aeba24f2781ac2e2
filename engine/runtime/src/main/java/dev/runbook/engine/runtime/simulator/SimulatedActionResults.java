package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import java.time.Duration;

/**
 * Creates action results with a zero duration. {@link SimulatedNode} fills in the virtual time that the action took.
 */
public final class SimulatedActionResults {
    private SimulatedActionResults() {}

    public static ActionResult createSuccessResult() {
        return new ActionResult.SuccessResult(Duration.ZERO);
    }

    public static ActionResult createUnchangedResult() {
        return new ActionResult.UnchangedResult(Duration.ZERO);
    }

    static ActionResult createLockLostResult(String reason) {
        return new ActionResult.LockLostResult(OperationFailure.of(reason), Duration.ZERO);
    }

    static ActionResult createResultForUnsentAction(String reason) {
        return new ActionResult.UndeliveredResult(OperationFailure.of(reason), Duration.ZERO);
    }

    public static ActionResult createFailedResult(String reason) {
        return new ActionResult.FailedResult(OperationFailure.of(reason), Duration.ZERO);
    }

    public static ActionResult createPreconditionFailedResult(String reason) {
        return new ActionResult.PreconditionFailedResult(OperationFailure.of(reason), Duration.ZERO);
    }
}
