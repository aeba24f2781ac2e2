package dev.runbook.engine.runtime.simulator.prove;

import dev.runbook.engine.runtime.simulator.SimulatedFault;

/**
 * A fault that is injected into one action.
 *
 * @param inRollback whether the action is an undo action of a rollback
 * @param number the zero-based index of the action, in the order in which the host receives its actions
 */
public record FaultInjection(String host, boolean inRollback, int number, SimulatedFault fault) {
    public static FaultInjection duringExecution(String host, int number, SimulatedFault fault) {
        return new FaultInjection(host, false, number, fault);
    }

    static FaultInjection duringRollback(String host, int number, SimulatedFault fault) {
        return new FaultInjection(host, true, number, fault);
    }
}
