package dev.runbook.etcd.cluster.containers;

import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.action.ShellCall;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.ShellProbe;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedProbe;
import java.time.Duration;

/** Checks that the named container is not running in the kubelet's container runtime. */
@StoredName("probe.container-stopped")
public record ContainerStoppedProbe(String name) implements ShellProbe, TimedProbe {
    @Override
    public String describe() {
        return "container " + name + " is not running";
    }

    @Override
    public String describeProgress() {
        return "waiting for " + name + " to stop";
    }

    @Override
    public boolean waitsForServiceToStop() {
        return true;
    }

    @Override
    public ShellCall evaluation() {
        return ContainerScript.SCRIPT.call("rb_is_container_stopped", name);
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return host.runningContainerNames().contains(name)
                ? new ProbeResult.ProbeFailure("the container is still running")
                : new ProbeResult.ProbeSuccess();
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.getEventTime(name);
    }
}
