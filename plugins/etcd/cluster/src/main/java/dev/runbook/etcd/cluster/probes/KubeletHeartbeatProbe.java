package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.model.EtcdConnectionConfig;
import dev.runbook.etcd.cluster.simulation.ControlPlaneServices;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedProbe;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Checks that kubelets have renewed their node leases after both the given etcd revision and the start of the last
 * API server.
 *
 * @param nodes the names of the Kubernetes nodes that must have renewed their leases. If the list is empty, all
 *     nodes are checked, and the result is reported but cannot fail the step.
 * @param prefix the API servers' {@code --etcd-prefix} with a final slash, or empty for the default
 */
@StoredName("probe.kubelet-heartbeat")
public record KubeletHeartbeatProbe(
        EtcdConnectionConfig access, long since, List<String> nodes, Optional<String> prefix)
        implements SshTunnelProbe, TimedProbe {
    public KubeletHeartbeatProbe {
        nodes = List.copyOf(nodes);
    }

    @Override
    public String describe() {
        return "the kubelets on " + (nodes.isEmpty() ? "all nodes" : String.join(", ", nodes))
                + " can reach the API server";
    }

    @Override
    public String describeProgress() {
        return "waiting for kubelets to reach the API server";
    }

    @Override
    public boolean isAdvisory() {
        return nodes.isEmpty();
    }

    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = connector.open(access)) {
            return LeaseRenewalCheck.checkKubelets(member, prefix.orElse("/registry/"), since, nodes);
        }
    }

    /** Assumes that leases, which are not simulated, are renewed as soon as an API server is available. */
    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return host.cluster().isApiAvailable()
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("no API server is responding");
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return host.getEventTime(ControlPlaneServices.READY);
    }
}
