package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.SessionLimits;
import dev.runbook.engine.transport.ShellRefusedException;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.LoginCredentials;
import dev.runbook.engine.transport.shell.wire.NodeConnection;
import dev.runbook.engine.transport.shell.wire.ShellLauncher;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects to a host, with retries. A host that was previously reachable is retried for a while, because the host or
 * its sshd may be restarting. Once the retries have timed out, later failures are reported immediately, so that the
 * other hosts are not delayed again.
 */
final class RetryingConnector {
    private static final Logger LOG = LoggerFactory.getLogger(RetryingConnector.class);

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /**
     * The retry delay after a rejected login. sshd adds a penalty of this length for each failed login, and blocks the
     * address once several penalties have accumulated.
     */
    private static final Duration RETRY_DELAY_AFTER_REJECTED_LOGIN = Duration.ofSeconds(5);

    private final String name;
    private final HostTransport.TransportFactory opener;
    private final Duration retryTimeout;

    private volatile boolean previouslyReachable;
    private volatile boolean aborted;
    private volatile SessionLimits limits = SessionLimits.NONE;
    private volatile Optional<LoginCredentials> credentials = Optional.empty();

    /** Creates a connector that retries a previously reachable host for up to {@code retryTimeout}. */
    RetryingConnector(String name, HostTransport.TransportFactory opener, Duration retryTimeout) {
        this.name = name;
        this.opener = opener;
        this.retryTimeout = retryTimeout;
    }

    void abortRetries() {
        aborted = true;
    }

    /** Logs in once. Never reuses a connection. */
    NodeConnection connectOnce(ShellLauncher start) throws NodeUnreachableException {
        return startShell(opener, start);
    }

    /** Like {@link #connectOnce}, but does not reuse the connection to a jump host either. */
    NodeConnection connectWithNewLogins(ShellLauncher start) throws NodeUnreachableException {
        return startShell(opener::openWithNewLogins, start);
    }

    void release(NodeConnection connection) {
        connection.release(opener);
    }

    private Optional<NodeConnection> reuseIdleConnection(ShellLauncher start) throws ShellRefusedException {
        var idle = opener.takeIdleTransport();
        if (idle.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(startShell(idle::get, start));
        } catch (NodeUnreachableException e) {
            if (e instanceof ShellRefusedException refused && refused.concernsPassword()) {
                // A second wrong password would bring the account closer to a lockout.
                throw refused;
            }
            LOG.info("{}: the idle connection no longer works, so a new connection is opened", name, e);
            return Optional.empty();
        }
    }

    private NodeConnection startShell(HostTransport.TransportFactory transports, ShellLauncher start)
            throws NodeUnreachableException {
        var opened = NodeConnection.open(transports, start);
        credentials = opened.transport().findCredentials();
        limits = opened.shell().limits();
        previouslyReachable = true;
        return opened;
    }

    /** Logs in once, and closes the connection as soon as the shell runs. */
    void probe(ShellLauncher start) throws NodeUnreachableException {
        NodeConnection.probe(opener::openWithNewLogins, start);
    }

    /** Returns the credentials of the last connection, or empty if that connection needed no login. */
    Optional<LoginCredentials> findCredentials() {
        return credentials;
    }

    /** Returns the limits of the first shell of the last connection. */
    SessionLimits lastLimits() {
        return limits;
    }

    /** Makes the next connection fail at once if the host is still unreachable, because the caller has waited. */
    void skipRetries() {
        previouslyReachable = false;
    }

    NodeConnection connect(ShellLauncher start) throws NodeUnreachableException {
        aborted = false;
        // After a lost connection, an idle connection to the same host has probably been lost too.
        var reused = previouslyReachable ? Optional.<NodeConnection>empty() : reuseIdleConnection(start);
        if (reused.isPresent()) {
            return reused.get();
        }

        var retryDeadline = Deadline.after(previouslyReachable ? retryTimeout : Duration.ZERO);
        while (true) {
            Duration delay;
            try {
                return connectOnce(start);
            } catch (NodeUnreachableException e) {
                delay = e instanceof LoginRejectedException ? RETRY_DELAY_AFTER_REJECTED_LOGIN : RETRY_DELAY;
                if (aborted) {
                    throw e;
                }
                if (retryDeadline.remainingTime().compareTo(delay) < 0) {
                    previouslyReachable = false;
                    throw e;
                }
            }
            if (!Deadline.trySleep(delay)) {
                throw new NodeUnreachableException(name + ": interrupted while waiting to reconnect", "try again");
            }
        }
    }
}
