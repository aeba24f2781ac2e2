package dev.runbook.cli.colleague;

import dev.runbook.cli.testing.GatewayClient;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes unique values through every member, and records those that were acknowledged. The client runs outside the
 * hosts so that it survives their reboots, and writes to each part of a cluster that has split.
 */
final class WritingClient implements AutoCloseable {
    static final String PREFIX = "/ledger/";

    private static final Duration PAUSE = Duration.ofMillis(500);

    private final GatewayClient client;
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong lastNumber = new AtomicLong();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();

    /** The number of the latest acknowledged write, by host. */
    private final Map<TestClusterNode, Long> latest = new ConcurrentHashMap<>();

    private WritingClient(GatewayClient client) {
        this.client = client;
    }

    static WritingClient start(TestCluster fleet, Path directory) throws IOException, GeneralSecurityException {
        var writer = new WritingClient(new GatewayClient(fleet, directory));
        for (var node : fleet.nodes()) {
            writer.writers.execute(() -> writer.writeUntilStopped(node));
        }
        return writer;
    }

    private void writeUntilStopped(TestClusterNode node) {
        try {
            while (true) {
                long number = lastNumber.incrementAndGet();
                var value = formatValue(node, number);
                if (put(node, value)) {
                    acknowledged.add(value);
                    latest.put(node, number);
                }
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the member has acknowledged the write. A member that is down or has no quorum does not. */
    private boolean put(TestClusterNode node, String value) {
        var body = "{\"key\":\"%s\",\"value\":\"%s\"}"
                .formatted(GatewayClient.encode(PREFIX + value), GatewayClient.encode(value));
        return client.post(node, "kv/put", body).isPresent();
    }

    private static String formatValue(TestClusterNode node, long number) {
        return "%05d-%s".formatted(number, node.name());
    }

    /** Waits until each host has acknowledged a write that began after this call, and returns those values. */
    List<String> awaitWrites(List<TestClusterNode> nodes) {
        long before = lastNumber.get();
        Poller.pollUntil(
                "a write through every member",
                Duration.ofMinutes(2),
                () -> hasWrittenAfter(before, nodes) ? "" : "wanted a number above " + before + ", but got " + latest);
        return nodes.stream()
                .map(node -> formatValue(node, latest.getOrDefault(node, 0L)))
                .toList();
    }

    /** Gives the hosts time to accept a write. They may never do so, for example without quorum. */
    void allowWrites(List<TestClusterNode> nodes, Duration limit) throws InterruptedException {
        long before = lastNumber.get();
        long deadline = System.nanoTime() + limit.toNanos();
        while (!hasWrittenAfter(before, nodes) && System.nanoTime() < deadline) {
            Thread.sleep(PAUSE);
        }
    }

    private boolean hasWrittenAfter(long number, List<TestClusterNode> nodes) {
        return nodes.stream().allMatch(node -> latest.getOrDefault(node, 0L) > number);
    }

    /** Stops writing, and returns the acknowledged values in the order in which they were sent. */
    Set<String> stop() {
        close();
        return new TreeSet<>(acknowledged);
    }

    @Override
    public void close() {
        writers.shutdownNow();
        writers.close();
        client.close();
    }
}
