package dev.runbook.etcd.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Generates requests for the JSON gateway. Few keys, values and lease IDs exist, so that requests interact and often fail. */
record RandomRequests(Random random) {
    record Request(String path, Map<String, ?> body) {}

    Request next(long revision) {
        return switch (random.nextInt(16)) {
            case 0, 1 -> new Request("lease/grant", Map.of("ID", pickLease(), "TTL", 3000 + random.nextInt(100)));
            case 2 -> new Request("lease/revoke", Map.of("ID", pickLease()));
            case 3 ->
                new Request(
                        "kv/compaction",
                        Map.of("revision", Math.max(1, revision - random.nextInt(1, 6)), "physical", true));
            case 4 -> new Request("kv/deleterange", pickRange());
            case 5, 6, 7, 8, 9 -> new Request("kv/txn", createTransaction(revision, 2));
            default -> new Request("kv/put", createPut());
        };
    }

    private Map<String, Object> createPut() {
        return switch (random.nextInt(8)) {
            case 0 -> Map.of("key", pickKey(), "ignore_value", true);
            case 1 -> Map.of("key", pickKey(), "value", pickValue(), "ignore_lease", true);
            case 2, 3, 4 -> Map.of("key", pickKey(), "value", pickValue(), "lease", pickLease());
            default -> Map.of("key", pickKey(), "value", pickValue());
        };
    }

    private Map<String, Object> createTransaction(long revision, int depth) {
        return Map.of(
                "compare",
                repeat(() -> createComparison(revision)),
                "success",
                repeat(() -> createOperation(revision, depth)),
                "failure",
                repeat(() -> createOperation(revision, depth)));
    }

    private Map<String, Object> createOperation(long revision, int depth) {
        return switch (random.nextInt(depth > 0 ? 6 : 5)) {
            case 0 -> Map.of("request_range", pickRange());
            case 1 -> Map.of("request_delete_range", Map.of("key", pickKey()));
            case 5 -> Map.of("request_txn", createTransaction(revision, depth - 1));
            default -> Map.of("request_put", createPut());
        };
    }

    private Map<String, Object> createComparison(long revision) {
        var comparison = new HashMap<>(pickRange());
        long recent = random.nextBoolean() ? 0 : revision - random.nextInt(10);
        comparison.put(
                "result", List.of("EQUAL", "GREATER", "LESS", "NOT_EQUAL").get(random.nextInt(4)));
        comparison.putAll(
                switch (random.nextInt(5)) {
                    case 0 -> Map.of("target", "VERSION", "version", random.nextInt(3));
                    case 1 -> Map.of("target", "CREATE", "create_revision", recent);
                    case 2 -> Map.of("target", "MOD", "mod_revision", recent);
                    case 3 -> Map.of("target", "LEASE", "lease", pickLease());
                    default -> Map.of("target", "VALUE", "value", pickValue());
                });
        return comparison;
    }

    private List<Map<String, Object>> repeat(Supplier<Map<String, Object>> generator) {
        return Stream.generate(generator).limit(random.nextInt(3)).toList();
    }

    private Map<String, Object> pickRange() {
        return random.nextBoolean()
                ? Map.of("key", pickKey())
                : Map.of("key", pickKey(), "range_end", random.nextInt(4) == 0 ? new byte[1] : pickKey());
    }

    /** Includes bytes above 127, which are not valid UTF-8 and sort differently as signed numbers. */
    private byte[] pickKey() {
        return new byte[] {'k', (byte) (20 * random.nextInt(13))};
    }

    private byte[] pickValue() {
        return "v".repeat(random.nextInt(4)).getBytes(UTF_8);
    }

    private int pickLease() {
        return 1 + random.nextInt(4);
    }
}
