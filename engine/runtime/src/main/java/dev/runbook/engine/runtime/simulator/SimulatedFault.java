package dev.runbook.engine.runtime.simulator;

import dev.runbook.api.action.Action;

/** A fault that can be injected into a simulated action. */
public sealed interface SimulatedFault permits InjectedFaultType, SimulatedFault.PluginFault {
    /** Returns the name under which {@code prove} counts the scenarios with this fault. */
    String describe();

    /** An event that a plugin defines. The action is executed normally, and then the event occurs. */
    non-sealed interface PluginFault extends SimulatedFault {
        void occurAfter(Action action, SimulatedNode node);
    }
}
