package dev.runbook.etcd.core.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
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

    /** Returns a request that etcd checks in the same way in every version, and that may also read what it changes. */
    Request nextOfUser(long revision) {
        var range = dropInvertedEnd(pickRange());
        range.put("prev_kv", random.nextBoolean());
        var put = new HashMap<>(createPut());
        put.put("prev_kv", random.nextInt(4) == 0);
        var write = Map.of("request_put", Map.of("key", pickKey(), "value", pickValue()));
        return switch (random.nextInt(8)) {
            case 0 -> new Request("lease/revoke", Map.of("ID", pickLease()));
            case 1, 2 -> new Request("kv/deleterange", range);
            case 3, 4 ->
                new Request(
                        "kv/txn",
                        Map.of(
                                "compare",
                                repeat(() -> dropInvertedEnd(createComparison(revision))),
                                "success",
                                List.of(write),
                                "failure",
                                repeat(() -> Map.of("request_delete_range", range))));
            default -> new Request("kv/put", put);
        };
    }

    /** Whether etcd permits a range that ends before its start depends on the shape of an internal tree. */
    private static Map<String, Object> dropInvertedEnd(Map<String, Object> range) {
        var copy = new HashMap<>(range);
        if (range.get("range_end") instanceof byte[] end
                && end.length > 1
                && Arrays.compareUnsigned((byte[]) range.get("key"), end) >= 0) {
            copy.remove("range_end");
        }
        return copy;
    }

    Request nextChangeOfAccess() {
        var user = "user" + random.nextInt(2);
        var role = "role" + random.nextInt(2);
        int start = 40 * random.nextInt(6);
        var range = new HashMap<String, Object>(Map.of("key", new byte[] {'k', (byte) start}));
        if (random.nextInt(4) > 0) {
            range.put("range_end", start > 150 ? new byte[1] : new byte[] {'k', (byte) (start + 80)});
        }
        return switch (random.nextInt(24)) {
            case 0 -> new Request("auth/user/delete", Map.of("name", user));
            case 1 -> new Request("auth/role/delete", Map.of("role", role));
            case 2 -> new Request("auth/user/revoke", Map.of("name", user, "role", role));
            case 3 -> new Request("auth/user/changepw", Map.of("name", user, "password", "password"));
            case 4, 5 -> {
                range.put("role", role);
                yield new Request("auth/role/revoke", range);
            }
            case 6, 7, 8 -> new Request("auth/user/add", Map.of("name", user, "password", "password"));
            case 9, 10, 11 -> new Request("auth/role/add", Map.of("name", role));
            case 12, 13, 14, 15 -> new Request("auth/user/grant", Map.of("user", user, "role", role));
            default -> {
                range.put("permType", Math.min(2, random.nextInt(5)));
                yield new Request("auth/role/grant", Map.of("name", role, "perm", range));
            }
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
