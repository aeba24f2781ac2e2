package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.ControlPlaneServices;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedProbe;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;

/** Checks that the member has stopped by testing that nothing listens on its peer port, which etcd closes last. */
@StoredName("probe.peer-port-closed")
public record PeerPortClosedProbe(String host, int port) implements SshTunnelProbe, TimedProbe {
    /**
     * How long one check waits for an open peer port to close, in milliseconds. The check returns earlier if the etcd
     * member exits.
     */
    private static final int CLOSE_TIMEOUT_MILLIS = 3_000;

    private static final String OPEN = "the peer port is open";

    @Override
    public String describe() {
        return "the member at " + UrlHostFormatter.formatHostForUrl(host) + ":" + port + " has stopped";
    }

    @Override
    public String describeProgress() {
        return "waiting for the member at " + host + ":" + port + " to stop";
    }

    /** Also succeeds if port forwarding is refused, because this check only controls the order in which members stop. */
    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout) throws NodeUnreachableException {
        var tunnel = connector.node().getOrOpenTunnel(host, port);
        tunnel.clearFailure();
        var limit = (int) Math.max(1, Math.min(timeout.toMillis(), CLOSE_TIMEOUT_MILLIS));
        try (var plain = new Socket()) {
            plain.connect(new InetSocketAddress(tunnel.host(), tunnel.port()), limit);
            plain.setSoTimeout(limit);
            // An etcd member sends nothing on its peer port until it receives a request, so this read waits for a
            // close.
            return plain.getInputStream().read() < 0
                    ? explainClosedConnection(tunnel)
                    : new ProbeResult.ProbeFailure(OPEN);
        } catch (ConnectException e) {
            return new ProbeResult.ProbeSuccess();
        } catch (SocketTimeoutException e) {
            return new ProbeResult.ProbeFailure(OPEN);
        } catch (IOException e) {
            return explainClosedConnection(tunnel);
        }
    }

    private static ProbeResult explainClosedConnection(PortForwardTunnel tunnel) {
        var failure = tunnel.lastFailure();
        if (failure.isEmpty()) {
            return new ProbeResult.ProbeFailure(OPEN);
        }
        return switch (failure.get().kind()) {
            case NOTHING_LISTENS, FORWARDING_REFUSED -> new ProbeResult.ProbeSuccess();
            case SESSION_LIMIT, TIMED_OUT, OTHER ->
                new ProbeResult.ProbeFailure(failure.get().message());
        };
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane controlPlane) {
        var cluster = controlPlane.cluster();
        var peer = cluster.findHostByAddress(host).filter(cluster.members()::containsKey);
        return peer.isEmpty() ? new ProbeResult.ProbeSuccess() : new ProbeResult.ProbeFailure(OPEN);
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane controlPlane) {
        var cluster = controlPlane.cluster();
        return cluster.findHostByAddress(host)
                .map(peer -> cluster.getEventTime(peer, ControlPlaneServices.STOPPED))
                .orElse(Duration.ZERO);
    }
}
