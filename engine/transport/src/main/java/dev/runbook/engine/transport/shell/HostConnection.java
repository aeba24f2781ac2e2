package dev.runbook.engine.transport.shell;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation;
import dev.runbook.engine.transport.LoginRequest;
import dev.runbook.engine.transport.LoginResult;
import dev.runbook.engine.transport.SessionLimits;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.Deadline;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.NodeConnection;
import dev.runbook.engine.transport.shell.wire.ProcessTermination;
import dev.runbook.engine.transport.shell.wire.RemoteShellSession;
import dev.runbook.engine.transport.shell.wire.ScriptResult;
import dev.runbook.engine.transport.shell.wire.ShellDisconnectedException;
import dev.runbook.engine.transport.shell.wire.ShellLauncher;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The connection to one host, with its main shell. Connects on first use, and reconnects after a lost connection. */
final class HostConnection {
    private static final Logger LOG = LoggerFactory.getLogger(HostConnection.class);

    private final String name;
    private final RetryingConnector connector;
    private final ShellLauncher start;
    private final ShellSettings settings;
    private final Runnable onDisconnect;
    private final UnaryOperator<String> masker;

    /** Lets only one thread reconnect. Cancelling and closing never wait for this lock. */
    private final Object connectionLock = new Object();

    private volatile @Nullable NodeConnection link;

    /** A connection that a new login has replaced. Its shell shows the host that the lock owner is still connected. */
    private volatile @Nullable NodeConnection firstLink;

    HostConnection(
            String name,
            HostTransport.TransportFactory opener,
            ShellLauncher start,
            ShellSettings settings,
            Runnable onDisconnect,
            UnaryOperator<String> masker) {
        this.name = name;
        this.connector = new RetryingConnector(name, opener, settings.reconnectTimeout());
        this.start = start;
        this.settings = settings;
        this.onDisconnect = onDisconnect;
        this.masker = masker;
    }

    /** Returns the connection if its shell is alive. Never reconnects. */
    Optional<NodeConnection> findOpenLink() {
        return Optional.ofNullable(link).filter(current -> current.shell().isAlive());
    }

    NodeConnection ensureConnected() throws NodeUnreachableException {
        if (TaskWatchdog.isCurrentTaskAbandoned()) {
            // The rollback is using the connection.
            throw new NodeUnreachableException("the action on " + name + " was stopped", "try again");
        }
        synchronized (connectionLock) {
            var current = link;
            if (current == null || !current.shell().isAlive()) {
                dropConnection();
                current = connector.connect(start);
                link = current;
            }
            return current;
        }
    }

    /** Connects for a request that is not safe to repeat, and so must not meet the timeout of sudo. */
    NodeConnection connectForSingleAttempt() throws NodeUnreachableException {
        if (ensureConnected().shell().expiresSoon()) {
            renewSudoSession();
        }
        return ensureConnected();
    }

    @FunctionalInterface
    interface ShellOperation<T> {
        T apply(RemoteShellSession shell) throws ShellDisconnectedException, NodeUnreachableException;
    }

    /** Concurrent calls run one at a time, because each would otherwise take the other's responses. */
    synchronized <T> T runWithShell(ShellOperation<T> work) throws NodeUnreachableException {
        try {
            return work.apply(ensureConnected().shell());
        } catch (ShellDisconnectedException e) {
            logLostConnection(e);
            dropConnection();
            throw new NodeUnreachableException(
                    name + " is not responding: " + e.getMessage(),
                    "check the host and the network connection, then try again");
        }
    }

    /** Runs work that is safe to repeat. If the host ends the shell, as sudo does at its timeout, uses one more shell. */
    <T> T repeatIfShellExits(ShellOperation<T> work) throws NodeUnreachableException {
        var used = new AtomicReference<RemoteShellSession>();
        try {
            return runWithShell(shell -> {
                used.set(shell);
                return work.apply(shell);
            });
        } catch (NodeUnreachableException e) {
            var termination = Optional.ofNullable(used.get()).flatMap(RemoteShellSession::findTermination);
            if (termination.isEmpty() || termination.get() instanceof ProcessTermination.UnknownExit) {
                throw e;
            }
            return runWithShell(work);
        }
    }

    ScriptResult poll(Consumer<RemoteShellSession> prepare, List<String> call, Duration timeout)
            throws NodeUnreachableException {
        var current = link;
        if (current == null || !current.shell().isAlive()) {
            dropConnection();
            link = connector.connectOnce(start);
        }
        return runWithShell(shell -> {
            prepare.accept(shell);
            return shell.query(call, Deadline.after(timeout));
        });
    }

    /**
     * Gives later actions the new umask and environment, as under Ansible, which runs sudo for each task. If sudo no
     * longer works, the current shell stays in use, because no other shell could roll the run back.
     */
    synchronized void renewSudoSession() {
        var current = link;
        if (current == null) {
            return;
        }
        try {
            current.replaceShell(start.launchShell(current.transport(), false));
        } catch (NodeUnreachableException e) {
            LOG.warn("{}: cannot start a new sudo session, so the previous umask and environment stay in use", name, e);
        }
    }

    private LoginResult tryNewLogin(LoginRequest request, LoginAttempts.Attempt attempt, Duration timeout) {
        var credentials = connector.findCredentials();
        if (credentials.isEmpty() && start.become() instanceof PrivilegeEscalation.NoPrivilegeEscalation) {
            return LoginResult.ACCEPTED;
        }
        var result = new LoginAttempts(name, credentials, this::isSessionResponding, request).run(attempt, timeout);
        if (result.kind() != LoginResult.Kind.ACCEPTED && findOpenLink().isEmpty()) {
            connector.skipRetries();
        }
        return new LoginResult(result.kind(), masker.apply(result.reason()));
    }

    private void replaceConnection(NodeConnection replacement) {
        synchronized (connectionLock) {
            var previous = link;
            link = replacement;
            onDisconnect.run();
            if (firstLink == null) {
                firstLink = previous;
            } else if (previous != null) {
                previous.close();
            }
        }
    }

    /** Sends a request through the open session. Never reconnects. */
    private synchronized boolean isSessionResponding() {
        var current = link;
        if (current == null || !current.shell().isAlive()) {
            return false;
        }
        try {
            current.shell().query(List.of("true"), Deadline.after(settings.stallLimit()));
            return true;
        } catch (ShellDisconnectedException e) {
            logLostConnection(e);
            dropConnection();
            return false;
        }
    }

    void logLostConnection(ShellDisconnectedException cause) {
        LOG.warn("{}: the connection was lost: {}", name, masker.apply(String.valueOf(cause.getMessage())));
    }

    void dropConnection() {
        var current = link;
        var first = firstLink;
        link = null;
        firstLink = null;
        onDisconnect.run();
        if (current != null) {
            current.close();
        }
        if (first != null) {
            first.close();
        }
    }

    SessionLimits sessionLimits() {
        var current = link;
        return current == null ? connector.lastLimits() : current.shell().limits();
    }

    LoginResult checkNewLogin(LoginRequest request) {
        var timeout = request.waitsForHost() ? settings.reconnectTimeout() : Duration.ZERO;
        return tryNewLogin(request, () -> connector.probe(start), timeout);
    }

    LoginResult switchToNewLogin(LoginRequest request, Duration timeout) {
        return tryNewLogin(request, () -> replaceConnection(connector.connectWithNewLogins(start)), timeout);
    }

    void abortRetries() {
        connector.abortRetries();
    }

    /** Offers the open connection to the next node for this host. */
    void releaseForReuse() {
        findOpenLink().ifPresent(current -> {
            onDisconnect.run();
            connector.release(current);
        });
    }
}
