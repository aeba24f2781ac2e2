package dev.runbook.engine.transport.ssh;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.transport.ChangedHostKeyException;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.LoginRejectedException;
import dev.runbook.engine.transport.UnknownHostKeyException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Shares one connection to a jump host among the hosts behind it, because sshd drops parallel logins and penalizes each
 * denied one. A connection closes with its last user. The hosts also share a failed login.
 *
 * @param <C> the type of a connection
 */
final class JumpHostPool<C> {
    /** One denial in this time never adds up to a block under the default PerSourcePenalties. */
    private static final long DENIAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final Map<List<SshTarget>, JumpHost> jumpHosts = new ConcurrentHashMap<>();
    private final Predicate<C> isAlive;
    private final Consumer<C> closer;

    JumpHostPool(Predicate<C> isAlive, Consumer<C> closer) {
        this.isAlive = isAlive;
        this.closer = closer;
    }

    @FunctionalInterface
    interface Login<C> {
        C logIn() throws NodeUnreachableException;
    }

    /** The use of a connection by one host. Closing a lease again has no effect. */
    record Lease<C>(C connection, Runnable release) implements AutoCloseable {
        @Override
        public void close() {
            release.run();
        }
    }

    /**
     * Returns a connection along the route, and logs in only if there is none.
     *
     * @param host the name of the host behind the route, which the messages of {@code login} contain
     * @param needsNewLogin whether only a login that begins after this call counts
     */
    Lease<C> acquire(List<SshTarget> route, String host, SshSettings settings, boolean needsNewLogin, Login<C> login)
            throws NodeUnreachableException {
        long requestNanos = System.nanoTime();
        return jumpHosts
                .computeIfAbsent(List.copyOf(route), _ -> new JumpHost())
                .acquire(
                        host,
                        requestNanos,
                        needsNewLogin,
                        settings.acceptNew() || settings.prompt().isPresent(),
                        login);
    }

    void forgetFailures() {
        jumpHosts.values().forEach(jumpHost -> jumpHost.failure = null);
    }

    private record Failure(String host, NodeUnreachableException cause, long startNanos, long expiryNanos) {
        /** Returns empty for a cause that may not apply to the other host. */
        Optional<NodeUnreachableException> copyFor(String other, boolean canAddKey) {
            var message = String.valueOf(cause.getMessage());
            message = message.startsWith(host + ":")
                    ? other + message.substring(host.length())
                    : message.replace(" for " + host + ":", " for " + other + ":");
            if (cause instanceof LoginRejectedException rejected) {
                return Optional.of(
                        new LoginRejectedException(message, cause.advice(), rejected.reason()).asJumpHostRejection());
            }
            if (cause instanceof ChangedHostKeyException) {
                return Optional.of(new ChangedHostKeyException(message, cause.advice()));
            }
            if (cause instanceof UnknownHostKeyException && !canAddKey) {
                return Optional.of(new UnknownHostKeyException(message, cause.advice()));
            }
            return cause instanceof ConnectionFailedException
                    ? Optional.of(new ConnectionFailedException(message, cause.advice()))
                    : Optional.empty();
        }
    }

    private final class SharedConnection {
        final C connection;
        final long startNanos;
        int users;

        SharedConnection(C connection, long startNanos) {
            this.connection = connection;
            this.startNanos = startNanos;
        }
    }

    private final class JumpHost {
        /** Guards itself and the counts of the users, so that a release never waits for a login. */
        private final List<SharedConnection> connections = new ArrayList<>();

        private volatile @Nullable Failure failure;

        synchronized Lease<C> acquire(
                String host, long requestNanos, boolean needsNewLogin, boolean canAddKey, Login<C> login)
                throws NodeUnreachableException {
            synchronized (connections) {
                for (var shared : connections.reversed()) {
                    if ((!needsNewLogin || shared.startNanos - requestNanos > 0) && isAlive.test(shared.connection)) {
                        return lend(shared);
                    }
                }
            }
            var last = failure;
            if (last != null && (needsNewLogin ? last.startNanos() : last.expiryNanos()) - requestNanos > 0) {
                var copy = last.copyFor(host, canAddKey);
                if (copy.isPresent()) {
                    throw copy.get();
                }
            }
            long start = System.nanoTime();
            try {
                var shared = new SharedConnection(login.logIn(), start);
                failure = null;
                synchronized (connections) {
                    connections.add(shared);
                    return lend(shared);
                }
            } catch (NodeUnreachableException e) {
                boolean isDenied = e instanceof LoginRejectedException rejected
                        && rejected.reason() == LoginRejectedException.Reason.DENIED;
                failure = new Failure(host, e, start, System.nanoTime() + (isDenied ? DENIAL_NANOS : 0));
                throw e;
            }
        }

        private Lease<C> lend(SharedConnection shared) {
            shared.users++;
            var isReleased = new AtomicBoolean();
            return new Lease<>(shared.connection, () -> {
                synchronized (connections) {
                    if (isReleased.getAndSet(true)) {
                        return;
                    }
                    shared.users--;
                    if (shared.users > 0) {
                        return;
                    }
                    connections.remove(shared);
                }
                closer.accept(shared.connection);
            });
        }
    }
}
