package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.MemberConnector;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.ControlPlaneServices;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedProbe;
import java.time.Duration;

/** A probe that needs only etcd clients, so that the same code checks real and simulated members. */
public interface MemberProbe extends SshTunnelProbe, TimedProbe {
    /** Evaluates the probe once. A failure describes the observed state. */
    ProbeResult check(MemberConnector connector) throws NodeUnreachableException, MemberUnreachableException;

    @Override
    default ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout)
            throws NodeUnreachableException, MemberUnreachableException {
        return check(connector);
    }

    @Override
    default ProbeResult simulateOn(SimulatedControlPlane host) {
        try {
            return check(host::createMemberClient);
        } catch (MemberUnreachableException | NodeUnreachableException e) {
            return new ProbeResult.ProbeFailure(String.valueOf(e.getMessage()));
        }
    }

    /** By default, waits for the member on the probe's own host. */
    @Override
    default Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.getEventTime(ControlPlaneServices.MEMBER);
    }
}
