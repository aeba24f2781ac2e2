package dev.runbook.etcd.cluster.handshake;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.StartupRequirement.RequiredConnection;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import java.time.Duration;
import java.util.List;

/** Checks that no member rejects the connections that a host opens after a restart. A member that is down passes. */
@StoredName("probe.handshakes")
public record HandshakeProbe(List<RequiredConnection> connections) implements SshTunnelProbe {
    /** A running member answers within milliseconds, and the wait may be part of an outage. */
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    public HandshakeProbe {
        connections = List.copyOf(connections);
    }

    @Override
    public String describe() {
        return "the running members accept new TLS connections from this host";
    }

    @Override
    public String describeProgress() {
        return "checking the certificates for a restart";
    }

    @Override
    public boolean holdsThroughoutStep() {
        return true;
    }

    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout) throws NodeUnreachableException {
        for (var result : LiveHandshake.test(connector.node(), connections, RESPONSE_TIMEOUT)
                .entrySet()) {
            if (result.getValue() instanceof LiveHandshake.Outcome.Rejected(var reason)) {
                RequiredConnection connection = result.getKey();
                return new ProbeResult.ProbeFailure(
                        connection.component() + " needs " + connection.describe() + ", but " + reason);
            }
        }
        return new ProbeResult.ProbeSuccess();
    }

    /** Succeeds, because simulated members have no private keys. */
    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return new ProbeResult.ProbeSuccess();
    }
}
