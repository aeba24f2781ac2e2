package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.HostTransport.TransportFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The SSH connections of one command, and its failed attempts. The phases of a command create their own nodes, under
 * different names, and share each host through this pool:
 *
 * <ul>
 *   <li>A node takes over the connection that an earlier node has released.
 *   <li>A node that needs a host during an attempt waits for that attempt, and shares its failure. If the attempt
 *       was already older than 10 s, the node tries again.
 *   <li>A node that has never been connected also shares a recent failure. A failure is recent for as long as its
 *       attempt took, up to 10 s, and until the next pause. A node that has lost its connection, as before the rollback
 *       of a running run, always causes a new attempt.
 * </ul>
 *
 * <p>Only a {@link ConnectionFailedException} is shared. Any other failure depends on the settings of the node.
 */
public final class SshConnectionPool implements AutoCloseable {
    /** Limits the age of shared evidence, because TCP retransmits rarely during a long attempt. */
    private static final long MAX_AGE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Map<SshConnection, Host> hosts = new HashMap<>();
    private final JumpHostPool<JumpHostSshClient> builtInJumpHosts =
            new JumpHostPool<>(JumpHostSshClient::isConnected, SshTransport::disconnect);
    private final JumpHostPool<OpenSshTransport> openSshJumpHosts =
            new JumpHostPool<>(OpenSshTransport::isConnected, OpenSshTransport::close);
    private final LongSupplier nanoTime;
    private boolean keepsConnections;

    SshConnectionPool(boolean keepsConnections, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.keepsConnections = keepsConnections;
    }

    /** Creates a pool that keeps released connections until it is closed. */
    public static SshConnectionPool create() {
        return new SshConnectionPool(true, System::nanoTime);
    }

    /** Creates a pool that shares only attempts, and therefore does not have to be closed. */
    public static SshConnectionPool withoutIdleConnections() {
        return new SshConnectionPool(false, System::nanoTime);
    }

    JumpHostPool<JumpHostSshClient> builtInJumpHosts() {
        return builtInJumpHosts;
    }

    JumpHostPool<OpenSshTransport> openSshJumpHosts() {
        return openSshJumpHosts;
    }

    /** The state of one login. The lock of the pool guards the fields. */
    private static final class Host {
        private @Nullable HostTransport idle;
        private @Nullable CompletableFuture<Optional<Failure>> attempt;
        private long attemptStartNanos;
        private @Nullable Failure failure;
    }

    /** A failed attempt. The reason does not begin with the name of a node. */
    private record Failure(String reason, String advice, long expiryNanos) {
        boolean isRecentAt(long nanos) {
            return nanos - expiryNanos < 0;
        }

        ConnectionFailedException toException(String node) {
            return new ConnectionFailedException(node + ": " + reason, advice);
        }
    }

    /** Returns the connections of one node. {@code login} makes an attempt. */
    public synchronized TransportFactory share(String node, SshConnection settings, TransportFactory login) {
        // sudo runs in a channel, so it does not affect the connection.
        var key = settings.withPrivilegeEscalation(new NoPrivilegeEscalation());
        return new SharedTransportFactory(node, hosts.computeIfAbsent(key, _ -> new Host()), login);
    }

    /** Forgets the attempts that have failed, because a host may have returned while the command was paused. */
    public synchronized void forgetFailures() {
        builtInJumpHosts.forgetFailures();
        openSshJumpHosts.forgetFailures();
        for (var host : hosts.values()) {
            host.failure = null;
        }
    }

    /** Closes the idle connections, and every connection that is released later. */
    @Override
    public synchronized void close() {
        keepsConnections = false;
        for (var host : hosts.values()) {
            if (host.idle != null) {
                host.idle.close();
                host.idle = null;
            }
        }
    }

    private final class SharedTransportFactory implements TransportFactory {
        private final String node;
        private final Host host;
        private final TransportFactory login;
        private boolean hasConnectedBefore;

        SharedTransportFactory(String node, Host host, TransportFactory login) {
            this.node = node;
            this.host = host;
            this.login = login;
        }

        @Override
        public Optional<HostTransport> takeIdleTransport() {
            synchronized (SshConnectionPool.this) {
                var idle = Optional.ofNullable(host.idle);
                host.idle = null;
                hasConnectedBefore |= idle.isPresent();
                return idle;
            }
        }

        @Override
        public void release(HostTransport transport) {
            synchronized (SshConnectionPool.this) {
                if (keepsConnections && host.idle == null) {
                    host.idle = transport;
                    return;
                }
            }
            transport.close();
        }

        @Override
        public HostTransport open() throws NodeUnreachableException {
            return openWith(login);
        }

        @Override
        public HostTransport openWithNewLogins() throws NodeUnreachableException {
            return openWith(login::openWithNewLogins);
        }

        private HostTransport openWith(TransportFactory opener) throws NodeUnreachableException {
            var transport = joinOrMakeAttempt(opener);
            synchronized (SshConnectionPool.this) {
                hasConnectedBefore = true;
            }
            return transport;
        }

        private HostTransport joinOrMakeAttempt(TransportFactory opener) throws NodeUnreachableException {
            var own = new CompletableFuture<Optional<Failure>>();
            CompletableFuture<Optional<Failure>> running;
            boolean isRunningAttemptOld;
            synchronized (SshConnectionPool.this) {
                running = host.attempt;
                if (running == null) {
                    if (!hasConnectedBefore && host.failure != null && host.failure.isRecentAt(nanoTime.getAsLong())) {
                        throw host.failure.toException(node);
                    }
                    host.attempt = own;
                    host.attemptStartNanos = nanoTime.getAsLong();
                }
                isRunningAttemptOld = nanoTime.getAsLong() - host.attemptStartNanos > MAX_AGE_NANOS;
            }

            if (running == null) {
                return attempt(opener, own);
            }
            var failure = running.join();
            if (failure.isPresent() && isRunningAttemptOld) {
                return joinOrMakeAttempt(opener);
            }
            if (failure.isPresent()) {
                throw failure.get().toException(node);
            }
            // The host responds, so the waiting nodes log in at the same time.
            return opener.open();
        }

        private HostTransport attempt(TransportFactory opener, CompletableFuture<Optional<Failure>> result)
                throws NodeUnreachableException {
            long start = nanoTime.getAsLong();
            Failure failure = null;
            try {
                return opener.open();
            } catch (ConnectionFailedException e) {
                long end = nanoTime.getAsLong();
                failure = new Failure(
                        e.formatMessageWithoutHost(node), e.advice(), end + Math.min(end - start, MAX_AGE_NANOS));
                throw e;
            } finally {
                synchronized (SshConnectionPool.this) {
                    host.failure = failure;
                    host.attempt = null;
                }
                result.complete(Optional.ofNullable(failure));
            }
        }
    }
}
