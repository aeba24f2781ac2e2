package dev.runbook.etcd.cluster.simulation;

import java.time.Duration;

/** A probe that waits for an event of the simulated cluster, such as the start of a member. */
public interface TimedProbe {
    /** Returns the virtual time at which the probe succeeds, assuming the awaited change is already under way. */
    Duration computeEarliestSuccessTime(SimulatedControlPlane host);
}
