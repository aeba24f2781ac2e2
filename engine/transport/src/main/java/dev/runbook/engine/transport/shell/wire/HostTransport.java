package dev.runbook.engine.transport.shell.wire;

import dev.runbook.api.action.NodeUnreachableException;
import java.util.Optional;

/** A connection to a host, which can start processes and open TCP connections from that host. */
public interface HostTransport extends AutoCloseable {
    /** Opens a connection to a host. Called again after the connection is lost. */
    @FunctionalInterface
    interface TransportFactory {
        HostTransport open() throws NodeUnreachableException;

        /** Like {@link #open}, but also logs in again at the jump hosts, to find out whether a new login works. */
        default HostTransport openWithNewLogins() throws NodeUnreachableException {
            return open();
        }

        /** Returns a connection that another node has released. The host may have closed that connection since. */
        default Optional<HostTransport> takeIdleTransport() {
            return Optional.empty();
        }

        /** Takes back a working connection whose channels are closed. */
        default void release(HostTransport transport) {
            transport.close();
        }
    }

    /**
     * Starts a process on the host.
     *
     * @param command the command line for the host's login shell
     * @param bulk whether to optimize for large transfers, so that a high-latency link stays saturated
     */
    RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException;

    /** Opens a local loopback port whose connections are forwarded through the host. */
    PortForwardTunnel openTunnel(String host, int port) throws NodeUnreachableException;

    /** Returns the credentials with which this connection has logged in, or empty if it needed no login. */
    default Optional<LoginCredentials> findCredentials() {
        return Optional.empty();
    }

    @Override
    void close();
}
