package dev.runbook.engine.transport.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.PrivilegeEscalation.NoPrivilegeEscalation;
import dev.runbook.engine.formats.ssh.HostConnectionConfig.SshConnection;
import dev.runbook.engine.transport.ConnectionAttempts;
import dev.runbook.engine.transport.ConnectionFailedException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.UnknownHostKeyException;
import dev.runbook.engine.transport.local.LocalTransport;
import dev.runbook.engine.transport.shell.RemoteShellNode;
import dev.runbook.engine.transport.shell.TestWaits;
import dev.runbook.engine.transport.shell.script.ShellSettings;
import dev.runbook.engine.transport.shell.wire.HostTransport;
import dev.runbook.engine.transport.shell.wire.PortForwardTunnel;
import dev.runbook.engine.transport.shell.wire.RemoteProcessChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the attempts that several nodes make for one host. */
class SshConnectionPoolTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final SshConnection HOST = new SshConnection(
            "192.0.2.1",
            22,
            "root",
            List.of(),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            new NoPrivilegeEscalation());

    private final AtomicLong nanos = new AtomicLong();
    private final SshConnectionPool pool = new SshConnectionPool(true, nanos::get);
    private final AtomicInteger attempts = new AtomicInteger();
    private final List<CountedTransport> transports = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final Path directory;

    SshConnectionPoolTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void closeConnections() {
        pool.close();
        nodes.forEach(Node::close);
    }

    private static final class CountedTransport implements HostTransport {
        private final LocalTransport local = new LocalTransport();
        private volatile boolean isClosed;

        @Override
        public RemoteProcessChannel start(String command, boolean bulk) throws NodeUnreachableException {
            if (isClosed) {
                throw new NodeUnreachableException("failed to open an SSH channel", "");
            }
            return local.start(command, bulk);
        }

        @Override
        public PortForwardTunnel openTunnel(String host, int port) throws NodeUnreachableException {
            return local.openTunnel(host, port);
        }

        @Override
        public void close() {
            isClosed = true;
            local.close();
        }
    }

    private Node createNode(String name, HostTransport.TransportFactory login) {
        var shared = pool.share(name, HOST, () -> {
            attempts.incrementAndGet();
            return login.open();
        });
        var node = new RemoteShellNode(
                name, "root", HOST.become(), shared, ShellSettings.forDirectory(directory.toString()));
        nodes.add(node);
        return node;
    }

    private HostTransport logIn() {
        transports.add(new CountedTransport());
        return transports.getLast();
    }

    private Node createUnreachableNode(String name) {
        return createNode(name, () -> {
            nanos.addAndGet(TIMEOUT.toNanos());
            throw new ConnectionFailedException(name + ": timed out", "check the host");
        });
    }

    private void assertTimesOut(Node node, int expectedAttempts) {
        assertThatThrownBy(node::connect)
                .isInstanceOf(ConnectionFailedException.class)
                .hasMessage(node.name() + ": timed out");
        assertThat(attempts).hasValue(expectedAttempts);
    }

    @Test
    void repeatsFailedAttemptOnlyWithReason() {
        assertTimesOut(createUnreachableNode("192.0.2.1"), 1);
        var node = createUnreachableNode("cp1");
        assertTimesOut(node, 1);

        // The phases of a resume or a rollback use the same node.
        assertTimesOut(node, 1);

        pool.forgetFailures();
        assertTimesOut(node, 2);

        nanos.addAndGet(TIMEOUT.toNanos() - 1);
        assertTimesOut(createUnreachableNode("soon"), 2);
        nanos.incrementAndGet();
        assertTimesOut(createUnreachableNode("late"), 3);
    }

    @Test
    void triesAgainEachTimeAfterConnectionWasLost() throws NodeUnreachableException {
        var connections = pool.share("cp1", HOST, () -> {
            if (attempts.incrementAndGet() == 1) {
                return logIn();
            }
            nanos.addAndGet(TIMEOUT.toNanos());
            throw new ConnectionFailedException("cp1: timed out", "");
        });
        connections.open().close();

        assertThatThrownBy(connections::open).isInstanceOf(ConnectionFailedException.class);
        assertThatThrownBy(connections::open).isInstanceOf(ConnectionFailedException.class);
        assertThat(attempts).hasValue(3);
    }

    @Test
    void sharesRunningAttemptEvenAfterPause() throws InterruptedException {
        var timeout = new CompletableFuture<Void>();
        var first = createNode("first", () -> {
            timeout.join();
            throw new ConnectionFailedException("first: timed out", "");
        });
        var background = ConnectionAttempts.start(new NodeSet(new LinkedHashMap<>(Map.of("first", first))));
        TestWaits.waitUntil(() -> attempts.get() == 1);
        pool.forgetFailures();

        var second = createUnreachableNode("second");
        var failure = new CompletableFuture<NodeUnreachableException>();
        var thread = Thread.ofPlatform().start(() -> {
            try {
                second.connect();
            } catch (NodeUnreachableException e) {
                failure.complete(e);
            }
        });
        TestWaits.waitUntil(
                () -> failure.isDone() || LockSupport.getBlocker(thread) instanceof ForkJoinPool.ManagedBlocker);
        assertThat(background.results().pending()).containsExactly("first");
        timeout.complete(null);
        thread.join();

        assertThat(failure.join()).hasMessage("second: timed out");
        assertThat(background.await().failures()).containsOnlyKeys("first");
        assertThat(attempts).hasValue(1);
    }

    @Test
    void doesNotShareFailureOfHostThatResponds() {
        var strict = createNode("strict", () -> {
            nanos.addAndGet(TIMEOUT.toNanos());
            throw new UnknownHostKeyException("the key is unknown", "");
        });
        assertThatThrownBy(strict::connect).isInstanceOf(UnknownHostKeyException.class);

        assertTimesOut(createUnreachableNode("cp1"), 2);
    }

    @Test
    void handsConnectionToNextNodeAndReplacesItOnceLost() throws NodeUnreachableException {
        for (var name : List.of("192.0.2.1", "cp1")) {
            try (var node = createNode(name, this::logIn)) {
                assertThat(node.listRuns()).isEmpty();
            }
        }
        assertThat(attempts).hasValue(1);

        transports.getFirst().close();
        try (var node = createNode("cp1", this::logIn)) {
            assertThat(node.listRuns()).isEmpty();
        }
        assertThat(attempts).hasValue(2);

        assertThat(transports.getLast().isClosed).isFalse();
        pool.close();
        assertThat(transports.getLast().isClosed).isTrue();
    }

    @Test
    void closesConnectionOfNodeThatHoldsLock() throws NodeUnreachableException {
        try (var node = createNode("cp1", this::logIn)) {
            var _ = node.acquireLock(new NodeLockRequest("run", 1, "owner", Instant.EPOCH));
        }

        assertThat(transports.getFirst().isClosed).isTrue();
    }
}
