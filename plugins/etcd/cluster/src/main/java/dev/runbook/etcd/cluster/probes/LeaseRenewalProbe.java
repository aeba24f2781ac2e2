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
 * Checks that the kubelets, Kubernetes controllers and API servers have renewed their leases since a given etcd
 * revision.
 *
 * @param since the first revision of the restored data, or a revision that precedes the start of the API servers
 * @param leaders the controllers that must hold a leader lease, or empty for none. Other controllers are checked
 *     only if their lease exists.
 * @param prefix the API servers' {@code --etcd-prefix} with a final slash, or empty for the default
 * @param excludedNodes the names of the nodes that must stay down, or empty for none
 */
@StoredName("probe.lease-renewal")
public record LeaseRenewalProbe(
        EtcdConnectionConfig access,
        long since,
        Optional<List<String>> leaders,
        Optional<String> prefix,
        Optional<List<String>> excludedNodes)
        implements SshTunnelProbe, TimedProbe {

    @Override
    public String describe() {
        return "kubelets, controllers and API servers have renewed their leases since revision " + since;
    }

    @Override
    public String describeProgress() {
        return "waiting for kubelets, controllers and API servers to renew their leases";
    }

    @Override
    public boolean isAdvisory() {
        return true;
    }

    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout)
            throws NodeUnreachableException, MemberUnreachableException {
        try (var member = connector.open(access)) {
            return LeaseRenewalCheck.checkLeaseRenewals(
                    member,
                    prefix.orElse("/registry/"),
                    since,
                    leaders.orElse(List.of()),
                    excludedNodes.orElse(List.of()));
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
