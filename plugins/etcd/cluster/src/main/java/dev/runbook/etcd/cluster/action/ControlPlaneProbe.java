package dev.runbook.etcd.cluster.action;

import dev.runbook.api.action.PluginProbe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.SimulatedHost;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;

/** A condition of an etcd member or a Kubernetes control plane component. */
public interface ControlPlaneProbe extends PluginProbe {
    /** Evaluates the probe once on a simulated host, using the same failure messages as a real host. */
    ProbeResult simulateOn(SimulatedControlPlane host);

    @Override
    default ProbeResult simulate(SimulatedHost host) {
        return simulateOn(SimulatedControlPlane.of(host));
    }
}
