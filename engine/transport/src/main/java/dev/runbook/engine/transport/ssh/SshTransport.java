package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.SessionLimitException;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.LoginCredentials;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import dev.runbook.engine.transport.ssh.SshTunnel.RemoteConnection;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.common.IOUtils;
import net.schmizz.sshj.connection.channel.OpenFailException;

/** A transport that opens all channels on a single SSH connection. */
final class SshTransport implements HostTransport {
    private final String node;
    private final SSHClient client;
    private final LoginCredentials credentials;
    private final ReentrantLock channelOpenLock = new ReentrantLock();

    SshTransport(String node, SSHClient client, LoginCredentials credentials) {
        this.node = node;
        this.client = client;
        this.credentials = credentials;
    }

    @Override
    public Optional<LoginCredentials> findCredentials() {
        return Optional.of(credentials);
    }

    @Override
    public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
        var connection = client.getConnection();
        // Open SSH channels one at a time, because each new channel takes its window size from a setting that the whole
        // connection shares.
        channelOpenLock.lock();
        var defaultWindowSize = connection.getWindowSize();
        try {
            if (bulk) {
                connection.setWindowSize(SshConfig.BULK_WINDOW);
            }
            // The listeners of a file transfer may block on disk I/O, so they must not run on the connection's reader
            // thread.
            var session = bulk ? client.startSession() : SshChannel.CallbackSessionChannel.open(connection);
            return new SshChannel(session, session.exec(command));
        } catch (OpenFailException _) {
            throw new SessionLimitException(node);
        } catch (IOException e) {
            throw new NodeUnreachableException(
                    node + ": failed to open an SSH channel: " + e.getMessage(), "check the network connection");
        } finally {
            connection.setWindowSize(defaultWindowSize);
            channelOpenLock.unlock();
        }
    }

    @Override
    public PortForwardTunnel openTunnel(String host, int port) throws NodeUnreachableException {
        return SshTunnel.open(node, host, port, new TargetConnector(host, port));
    }

    @Override
    public void close() {
        disconnect(client);
    }

    /**
     * Connects to an address from the remote host through SSH port forwarding. Falls back to a relay process if sshd
     * prohibits forwarding, as on hardened hosts with {@code AllowTcpForwarding no}.
     */
    private final class TargetConnector implements SshTunnel.RemoteConnector {
        private final String host;
        private final int port;

        /** Set when sshd has prohibited forwarding, so that forwarding is not attempted again. */
        private volatile boolean forwardingProhibited;

        TargetConnector(String host, int port) {
            this.host = host;
            this.port = port;
        }

        @Override
        public RemoteConnection connect() throws IOException {
            if (!forwardingProhibited) {
                try {
                    var channel = client.newDirectConnection(host, port);
                    return new RemoteConnection(channel.getInputStream(), channel.getOutputStream(), channel);
                } catch (OpenFailException e) {
                    if (!isForwardingProhibited(e)) {
                        throw e;
                    }
                    forwardingProhibited = true;
                }
            }
            return SshTcpRelay.open(command -> start(command, true), host, port);
        }
    }

    /** Disconnects the SSH client on a separate thread, because a dead connection would block the caller. */
    static void disconnect(Closeable client) {
        Thread.ofPlatform().daemon().name("ssh-disconnect").start(() -> IOUtils.closeQuietly(client));
    }

    /**
     * Returns whether the server prohibits forwarding, regardless of what listens on the target port. OpenSSH reports
     * "administratively prohibited" for AllowTcpForwarding, PermitOpen, DisableForwarding and per-key options (sshd:
     * serverloop.c). Servers without forwarding support report an unknown channel type.
     */
    static boolean isForwardingProhibited(IOException failure) {
        return failure instanceof OpenFailException open
                && switch (open.getReason()) {
                    case ADMINISTRATIVELY_PROHIBITED, UNKNOWN_CHANNEL_TYPE -> true;
                    case CONNECT_FAILED, RESOURCE_SHORTAGE, UNKNOWN -> false;
                };
    }
}
