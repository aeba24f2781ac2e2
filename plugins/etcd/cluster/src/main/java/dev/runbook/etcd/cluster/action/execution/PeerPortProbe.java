package dev.runbook.etcd.cluster.action.execution;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import dev.runbook.etcd.cluster.action.ControlPlaneProbe;
import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Checks whether an etcd member serves its peer port. etcd opens the port early, but responds only once the server is
 * running, after the initial corruption check (etcd: server/embed/etcd.go, {@code StartEtcd} and {@code servePeers}).
 * Any response therefore counts as success, including a TLS alert about the missing client certificate. The probe sends
 * no sensitive data.
 */
record PeerPortProbe(RemoteShellNode node) {
    /**
     * The response timeout in milliseconds. A running member answers a handshake within milliseconds, and a member that
     * is not ready never answers.
     */
    private static final int RESPONSE_TIMEOUT_MILLIS = 1_500;

    /**
     * How long one check waits for an open peer port to close, in milliseconds. The check returns earlier if the etcd
     * member exits.
     */
    private static final int CLOSE_TIMEOUT_MILLIS = 3_000;

    private static final String OPEN = "the peer port is open";

    /**
     * Checks that the etcd member responds on its peer port. Returns empty on success, and otherwise a description of
     * the observed state.
     */
    Optional<String> checkPeerPort(ControlPlaneProbe.PeerPortOpenProbe probe, Duration deadline)
            throws NodeUnreachableException {
        var tunnel = node.getOrOpenTunnel(probe.host(), probe.port());
        var limit = (int) Math.max(1, Math.min(deadline.toMillis(), RESPONSE_TIMEOUT_MILLIS));
        try (var plain = new Socket()) {
            plain.connect(new InetSocketAddress(tunnel.host(), tunnel.port()), limit);
            plain.setSoTimeout(limit);
            if (probe.tls()) {
                performHandshake(probe, plain);
            } else {
                sendRequest(probe, plain);
            }
            return Optional.empty();
        } catch (SocketTimeoutException e) {
            return Optional.of("the peer port is open but not responding yet");
        } catch (SSLException e) {
            return hasResponded(e)
                    ? Optional.empty()
                    : Optional.of(tunnel.lastFailure()
                            .map(TunnelFailure::message)
                            .orElse("the member closed the connection to its peer port"));
        } catch (IOException e) {
            return Optional.of(tunnel.lastFailure()
                    .map(TunnelFailure::message)
                    .orElse(e.getClass().getSimpleName() + ": " + e.getMessage()));
        }
    }

    /**
     * Returns empty if nothing listens on the peer port, and otherwise a description of the observed state. Also
     * returns empty if port forwarding is refused, because this check only controls the order in which members are
     * stopped.
     */
    Optional<String> checkPeerPort(ControlPlaneProbe.PeerPortClosedProbe probe, Duration deadline)
            throws NodeUnreachableException {
        var tunnel = node.getOrOpenTunnel(probe.host(), probe.port());
        tunnel.clearFailure();
        var limit = (int) Math.max(1, Math.min(deadline.toMillis(), CLOSE_TIMEOUT_MILLIS));
        try (var plain = new Socket()) {
            plain.connect(new InetSocketAddress(tunnel.host(), tunnel.port()), limit);
            plain.setSoTimeout(limit);
            // An etcd member sends nothing on its peer port until it receives a request, so this read waits for a
            // close.
            return plain.getInputStream().read() < 0 ? explainClosedConnection(tunnel) : Optional.of(OPEN);
        } catch (ConnectException e) {
            return Optional.empty();
        } catch (SocketTimeoutException e) {
            return Optional.of(OPEN);
        } catch (IOException e) {
            return explainClosedConnection(tunnel);
        }
    }

    private static Optional<String> explainClosedConnection(PortForwardTunnel tunnel) {
        return tunnel.lastFailure()
                .map(trouble -> switch (trouble.kind()) {
                    case NOTHING_LISTENS, FORWARDING_REFUSED -> Optional.<String>empty();
                    case TIMED_OUT, OTHER -> Optional.of(trouble.message());
                })
                .orElse(Optional.of(OPEN));
    }

    private static void performHandshake(ControlPlaneProbe.PeerPortOpenProbe probe, Socket plain) throws IOException {
        try (var socket = (SSLSocket)
                createTrustAllContext().getSocketFactory().createSocket(plain, probe.host(), probe.port(), true)) {
            socket.startHandshake();
        }
    }

    private static void sendRequest(ControlPlaneProbe.PeerPortOpenProbe probe, Socket plain) throws IOException {
        plain.getOutputStream()
                .write(("GET /version HTTP/1.0\r\nHost: " + probe.host() + "\r\n\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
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
