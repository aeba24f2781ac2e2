package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.shell.HttpsProbe;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.ControlPlaneServices;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that the Kubernetes API stays available when an API server is stopped. The check passes if another API
 * server is ready, or if the API server to be stopped is not ready anyway.
 *
 * @param others the other API servers, or an empty list if no other API server has to be ready
 */
@StoredName("probe.api-server-redundancy")
public record ApiServerRedundancyProbe(HttpsHealthProbe server, List<HttpsHealthProbe> others)
        implements SshTunnelProbe, TimedProbe {
    private static final Duration READINESS_TIMEOUT = Duration.ofSeconds(5);

    public ApiServerRedundancyProbe {
        others = List.copyOf(others);
    }

    @Override
    public String describe() {
        return others.isEmpty()
                ? "the API server can be stopped (there is no other API server to wait for)"
                : "another API server is ready";
    }

    @Override
    public String describeProgress() {
        return "waiting for another API server to be ready";
    }

    @Override
    public boolean isRollbackPrecondition() {
        return true;
    }

    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout) throws NodeUnreachableException {
        var https = new HttpsProbe(connector.node());
        var failures = new ArrayList<String>();
        for (var other : others) {
            var failure = https.checkHttpsEndpoint(other, READINESS_TIMEOUT);
            if (failure.isEmpty()) {
                return new ProbeResult.ProbeSuccess();
            }
            failures.add(UrlHostFormatter.formatHostForUrl(other.host()) + ":" + other.port() + ": " + failure.get());
        }
        return failures.isEmpty()
                        || https.checkHttpsEndpoint(server, READINESS_TIMEOUT).isPresent()
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("no other API server is ready: " + String.join("; ", failures));
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane host) {
        return others.isEmpty()
                        || !findOtherApiServers(host).isEmpty()
                        || host.checkApiServer() instanceof ProbeResult.ProbeFailure
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("no other API server is ready");
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane host) {
        return findOtherApiServers(host).stream()
                .map(other -> host.cluster().getEventTime(other, ControlPlaneServices.READY))
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    private static List<String> findOtherApiServers(SimulatedControlPlane host) {
        var cluster = host.cluster();

        return cluster.apiServers().stream()
                .filter(other -> !other.equals(host.node().name()) && cluster.isEtcdAvailableTo(other))
                .filter(cluster.availabilityTracker()::canReachEtcd)
                .toList();
    }
}
