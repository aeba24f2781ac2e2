package dev.runbook.etcd.cluster.simulation;

import java.time.Duration;

/** An action that takes longer on a simulated host than a file operation. */
public interface TimedAction {
    /** Returns the virtual time that passes before the action takes effect. Defaults to the time of a snapshot. */
    default Duration simulatedDuration() {
        return ControlPlaneLatencies.SAVE;
    }
}
