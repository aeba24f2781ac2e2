package dev.runbook.cli.morning;

import dev.runbook.cli.testing.GatewayClient;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestClusterNode;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * The clients, and their record of which side has acknowledged each write. Cluster IDs cannot tell the sides apart, and a
 * host changes its side during a case. Each side therefore stores its name in a key, which every write reads in the same
 * transaction.
 */
final class WriteLedger implements AutoCloseable {
    static final String PREFIX = "/ledger/";

    private static final String SIDE_KEY = GatewayClient.encode("/side");
    private static final Pattern VALUE = Pattern.compile("\"value\":\"([^\"]*)\"");
    private static final Duration PAUSE = Duration.ofMillis(400);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    enum Side {
        /** The history before the sides parted. */
        SHARED,
        OLD,
        RECOVERED,
        /** A cluster that wiped hosts have founded. */
        EMPTY
    }

    private final GatewayClient gateway;
    private final ExecutorService writers = Executors.newVirtualThreadPerTaskExecutor();
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<String, Side> acknowledged = new ConcurrentHashMap<>();

    /** The number of the latest acknowledged write, by host. */
    private final Map<TestClusterNode, Long> latest = new ConcurrentHashMap<>();

    WriteLedger(GatewayClient gateway) {
        this.gateway = gateway;
    }

    /** Stores the name of the side to which a member belongs. */
    void nameSide(TestClusterNode node, Side side) {
        var request = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(SIDE_KEY, GatewayClient.encode(side.name()));
        Poller.pollUntil(
                "a write through " + node.name(),
                TIMEOUT,
                () -> gateway.post(node, "kv/put", request).isPresent() ? "" : "no acknowledgement");
    }

    /** Declares that every later side begins with the writes so far. */
    void shareWrites() {
        acknowledged.replaceAll((_, _) -> Side.SHARED);
    }

    /** Writes once through each member, and repeats a write until it is acknowledged. */
    void writeThrough(List<TestClusterNode> nodes) {
        for (var node : nodes) {
            Poller.pollUntil("a write through " + node.name(), TIMEOUT, () -> write(node) ? "" : "no acknowledgement");
        }
    }

    /** Starts one client for each host, which writes whenever that host accepts writes. */
    void startClients(List<TestClusterNode> nodes) {
        nodes.forEach(node -> writers.execute(() -> writeUntilStopped(node)));
    }

    private void writeUntilStopped(TestClusterNode node) {
        try {
            while (true) {
                write(node);
                Thread.sleep(PAUSE);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean write(TestClusterNode node) {
        long number = lastNumber.incrementAndGet();
        var value = "write-%05d-%s".formatted(number, node.name());
        var request = """
            {"success":[{"request_put":{"key":"%s","value":"%s"}},{"request_range":{"key":"%s"}}]}
            """.formatted(GatewayClient.encode(PREFIX + value), GatewayClient.encode(value), SIDE_KEY);
        var response = gateway.post(node, "kv/txn", request);
        if (response.isPresent()) {
            acknowledged.put(value, parseSide(response.get()));
            latest.put(node, number);
        }
        return response.isPresent();
    }

    private static Side parseSide(String response) {
        var value = VALUE.matcher(response);
        return value.find() ? Side.valueOf(GatewayClient.decode(value.group(1))) : Side.EMPTY;
    }

    /** Returns the side of a member, or empty if the member is down or has no leader. */
    Optional<Side> findSide(TestClusterNode node) {
        return gateway.post(node, "kv/range", "{\"key\":\"" + SIDE_KEY + "\"}").map(WriteLedger::parseSide);
    }

    /** Gives the clients time for a write through one of the hosts, which may never have quorum. */
    void allowWrite(List<TestClusterNode> nodes, Duration limit) throws InterruptedException {
        long before = lastNumber.get();
        long deadline = System.nanoTime() + limit.toNanos();
        while (nodes.stream().allMatch(node -> latest.getOrDefault(node, 0L) <= before)
                && System.nanoTime() < deadline) {
            Thread.sleep(PAUSE);
        }
    }

    /** Returns the values that the given sides have acknowledged so far. */
    Set<String> listWrites(Collection<Side> sides) {
        var values = new TreeSet<String>();
        acknowledged.forEach((value, side) -> {
            if (sides.contains(side)) {
                values.add(value);
            }
        });
        return values;
    }

    @Override
    public void close() {
        writers.shutdownNow();
        writers.close();
    }
}
