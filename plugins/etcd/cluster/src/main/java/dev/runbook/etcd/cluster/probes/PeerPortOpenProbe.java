package dev.runbook.etcd.cluster.probes;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.StoredName;
import dev.runbook.api.model.UrlHostFormatter;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import dev.runbook.etcd.cluster.action.SshTunnelProbe;
import dev.runbook.etcd.cluster.client.TunnelledMemberConnector;
import dev.runbook.etcd.cluster.simulation.ControlPlaneServices;
import dev.runbook.etcd.cluster.simulation.SimulatedControlPlane;
import dev.runbook.etcd.cluster.simulation.TimedProbe;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Checks that the member responds to the peer protocol. A starting member opens its peer port before the initial
 * corruption check but responds only after the check.
 */
@StoredName("probe.peer-port-open")
public record PeerPortOpenProbe(String host, int port, boolean tls) implements SshTunnelProbe, TimedProbe {
    /**
     * The response timeout in milliseconds. A running member answers a handshake within milliseconds, and a member that
     * is not ready never answers.
     */
    private static final int RESPONSE_TIMEOUT_MILLIS = 1_500;

    @Override
    public String describe() {
        return "the member at " + (tls ? "https://" : "http://") + UrlHostFormatter.formatHostForUrl(host) + ":" + port
                + " responds to peer requests";
    }

    @Override
    public String describeProgress() {
        return "waiting for the member at " + host + ":" + port + " to accept peer requests";
    }

    /**
     * Contacts the peer port. etcd opens the port early, but responds only once the server is running (etcd:
     * server/embed/etcd.go, {@code StartEtcd} and {@code servePeers}). Any response therefore counts as success,
     * including a TLS alert about the missing client certificate. The probe sends no sensitive data.
     */
    @Override
    public ProbeResult evaluate(TunnelledMemberConnector connector, Duration timeout) throws NodeUnreachableException {
        return evaluateThrough(connector.node().getOrOpenTunnel(host, port), timeout);
    }

    ProbeResult evaluateThrough(PortForwardTunnel tunnel, Duration timeout) {
        var limit = (int) Math.max(1, Math.min(timeout.toMillis(), RESPONSE_TIMEOUT_MILLIS));
        try (var plain = new Socket()) {
            plain.connect(new InetSocketAddress(tunnel.host(), tunnel.port()), limit);
            plain.setSoTimeout(limit);
            if (tls) {
                performHandshake(plain);
            } else {
                sendRequest(plain);
            }
            return new ProbeResult.ProbeSuccess();
        } catch (SocketTimeoutException e) {
            return new ProbeResult.ProbeFailure("the peer port is open but not responding yet");
        } catch (SSLException e) {
            return hasResponded(e)
                    ? new ProbeResult.ProbeSuccess()
                    : new ProbeResult.ProbeFailure(tunnel.lastFailure()
                            .map(TunnelFailure::message)
                            .orElse("the member closed the connection to its peer port"));
        } catch (IOException e) {
            return new ProbeResult.ProbeFailure(tunnel.lastFailure()
                    .map(TunnelFailure::message)
                    .orElse(e.getClass().getSimpleName() + ": " + e.getMessage()));
        }
    }

    private void performHandshake(Socket plain) throws IOException {
        try (var socket =
                (SSLSocket) createTrustAllContext().getSocketFactory().createSocket(plain, host, port, true)) {
            socket.startHandshake();
        }
    }

    private void sendRequest(Socket plain) throws IOException {
        plain.getOutputStream()
                .write(("GET /version HTTP/1.0\r\nHost: " + host + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
        if (plain.getInputStream().read() < 0) {
            throw new EOFException("the connection was closed without a response");
        }
    }

    /** Returns whether the failed handshake got a response, such as a TLS alert, rather than EOF or a timeout. */
    private static boolean hasResponded(SSLException failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof EOFException
                    || cause instanceof SocketException
                    || cause instanceof SocketTimeoutException) {
                return false;
            }
        }
        return true;
    }

    private static SSLContext createTrustAllContext() throws IOException {
        try {
            var context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {new TrustAllManager()}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IOException("TLS is not available in this Java runtime", e);
        }
    }

    @Override
    public ProbeResult simulateOn(SimulatedControlPlane controlPlane) {
        var cluster = controlPlane.cluster();
        var peer = cluster.findHostByAddress(host).filter(cluster.members()::containsKey);
        return peer.isPresent() && !cluster.isMemberUnresponsive(peer.get())
                ? new ProbeResult.ProbeSuccess()
                : new ProbeResult.ProbeFailure("the etcd member is not serving peer requests");
    }

    @Override
    public Duration computeEarliestSuccessTime(SimulatedControlPlane controlPlane) {
        var cluster = controlPlane.cluster();
        return cluster.findHostByAddress(host)
                .map(peer -> cluster.getEventTime(peer, ControlPlaneServices.PEERS))
                .orElse(Duration.ZERO);
    }

    /** Accepts every certificate, because the probe only checks for a response and sends no data afterwards. */
    private static final class TrustAllManager implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
