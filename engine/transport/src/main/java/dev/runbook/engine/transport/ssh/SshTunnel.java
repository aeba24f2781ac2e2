package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.TunnelFailure;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import net.schmizz.sshj.common.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * A local loopback port whose connections are forwarded through a remote host. Replaces sshj's forwarder, which stops
 * after the first connection that the server fails to open. Such failures are common when querying services that
 * are down. Uses platform threads because the virtual thread poller never exits, which delays JVM shutdown by 0.3 s.
 */
final class SshTunnel implements PortForwardTunnel {
    private static final Duration RESPONSE_DRAIN_TIMEOUT = Duration.ofSeconds(30);

    private final ServerSocket listener;
    private final RemoteConnector target;
    private volatile @Nullable TunnelFailure lastError;

    @FunctionalInterface
    interface RemoteConnector {
        RemoteConnection connect() throws IOException;
    }

    private SshTunnel(ServerSocket listener, RemoteConnector target) {
        this.listener = listener;
        this.target = target;
    }

    static SshTunnel open(String node, String host, int port, RemoteConnector target) throws NodeUnreachableException {
        ServerSocket listener;
        try {
            listener = new ServerSocket(0, 16, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new NodeUnreachableException(
                    node + ": failed to open a tunnel to " + host + " port " + port + ": " + e.getMessage(),
                    "make sure that this machine has a free port on the loopback interface");
        }
        var tunnel = new SshTunnel(listener, target);
        Thread.ofPlatform().daemon().name("ssh-tunnel").start(tunnel::acceptConnections);
        return tunnel;
    }

    private void acceptConnections() {
        while (!listener.isClosed()) {
            try {
                var socket = listener.accept();
                socket.setTcpNoDelay(true);
                Thread.ofPlatform().daemon().name("ssh-tunnel-connection").start(() -> forwardConnection(socket));
            } catch (IOException e) {
                lastError = new TunnelFailure(TunnelFailure.Kind.OTHER, "the SSH tunnel is closed: " + e.getMessage());
                IOUtils.closeQuietly(listener);
            }
        }
    }

    private void forwardConnection(Socket socket) {
        try (var channel = connect();
                socket) {
            var responsePump = Thread.ofPlatform()
                    .daemon()
                    .name("ssh-tunnel-back")
                    .start(() -> copyStream(channel.input(), socket::getOutputStream));
            copyStream(socket.getInputStream(), channel::output);
            // The client has stopped sending. Allow time for the server to finish sending its response.
            responsePump.join(RESPONSE_DRAIN_TIMEOUT);
        } catch (IOException e) {
            IOUtils.closeQuietly(socket);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Connects to the tunnel's target. A failure is recorded before the local socket closes, because the client looks
     * up the reason as soon as it is disconnected.
     */
    private RemoteConnection connect() throws IOException {
        try {
            return target.connect();
        } catch (SshTcpRelay.RelayConnectException e) {
            lastError = e.failure();
            throw e;
        } catch (IOException e) {
            var message = String.valueOf(e.getMessage());
            lastError = new TunnelFailure(classifyConnectError(message), message);
            throw e;
        }
    }

    /** Classifies a port forwarding failure by its error message, which sshd takes from strerror. */
    private static TunnelFailure.Kind classifyConnectError(String message) {
        var text = message.toLowerCase(Locale.ROOT);
        if (text.contains("connection refused")) {
            return TunnelFailure.Kind.NOTHING_LISTENS;
        }
        return text.contains("timed out") ? TunnelFailure.Kind.TIMED_OUT : TunnelFailure.Kind.OTHER;
    }

    @FunctionalInterface
    private interface OutputStreamSupplier {
        OutputStream open() throws IOException;
    }

    /**
     * Copies data until the input ends or either side disconnects. Closes only the output stream, which signals the end
     * to the peer. The input stream stays open because sshj fails the whole connection if data arrives for a channel
     * whose input stream is closed.
     */
    private static void copyStream(InputStream from, OutputStreamSupplier to) {
        try (var out = to.open()) {
            var buffer = new byte[1 << 15];
            for (var count = from.read(buffer); count >= 0; count = from.read(buffer)) {
                out.write(buffer, 0, count);
                out.flush();
            }
        } catch (IOException e) {
            // Either side may disconnect at any time. Closing the output stream notifies the other side.
            return;
        }
    }

    @Override
    public String host() {
        return listener.getInetAddress().getHostAddress();
    }

    @Override
    public int port() {
        return listener.getLocalPort();
    }

    @Override
    public Optional<TunnelFailure> lastFailure() {
        return Optional.ofNullable(lastError);
    }

    @Override
    public void clearFailure() {
        lastError = null;
    }

    @Override
    public void close() {
        try {
            listener.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The input and output streams of a TCP connection that was opened from the remote host. */
    record RemoteConnection(InputStream input, OutputStream output, Closeable channel) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
