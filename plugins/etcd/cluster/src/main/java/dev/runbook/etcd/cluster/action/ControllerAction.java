package dev.runbook.etcd.cluster.action;

import static dev.runbook.engine.runtime.simulator.SimulatedActionResults.createSuccessResult;

import dev.runbook.api.action.ActionId;
import dev.runbook.api.action.Execution;
import dev.runbook.api.model.ActionResult;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedAction;

/** An action that the controller performs, and that changes nothing on the host that a rollback would have to undo. */
public interface ControllerAction extends ControlPlaneAction, TimedAction {
    ActionResult run(Execution.Context context);

    @Override
    default Execution.ControllerTask execution(ActionId id) {
        return this::run;
    }

    @Override
    default boolean changesHostState() {
        return false;
    }

    /** Succeeds by default, because a simulated member has no Raft log. */
    @Override
    default ActionResult simulateOn(SimulatedControlPlane host) {
        return createSuccessResult();
    }
}
