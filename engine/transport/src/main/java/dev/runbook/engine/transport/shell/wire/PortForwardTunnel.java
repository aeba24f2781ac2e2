package dev.runbook.engine.transport.shell.wire;

import java.util.Optional;

/** A local loopback port whose connections are forwarded through a remote host. */
public interface PortForwardTunnel extends AutoCloseable {
    /**
     * Returns the address to connect to. This is the loopback address for a tunnel, or the target address for a direct
     * connection.
     */
    String host();

    int port();

    /** Returns the reason for any connection failure since the last call to {@link #clearFailure}. */
    Optional<TunnelFailure> lastFailure();

    void clearFailure();

    @Override
    void close();
}
