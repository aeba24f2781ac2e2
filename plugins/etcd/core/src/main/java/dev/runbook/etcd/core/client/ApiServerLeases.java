package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the master leases of API servers under any {@code --etcd-prefix}, because several Kubernetes clusters can share
 * one etcd cluster. The search reads one key per prefix and limits the number of requests, because other applications
 * may store many prefixes.
 */
final class ApiServerLeases {
    private static final String DEFAULT_PREFIX = "/registry/";
    private static final String LEASES = "masterleases/";
    private static final int MAX_REQUESTS = 200;
    private static final int MAX_LEASES = 100;

    private final KeyPrefixCounter keys;
    private final List<String> addresses = new ArrayList<>();
    private int requestCount;

    ApiServerLeases(KeyPrefixCounter.RangeReader ranges) {
        keys = new KeyPrefixCounter(ranges, 0);
    }

    List<String> findAddresses() throws EtcdClientException {
        collectLeases(DEFAULT_PREFIX);
        // Skip /registry/ because it is slow to search: etcd counts all keys in a range regardless of the limit (0.1 s
        // for 650,000 keys).
        var root = ByteString.copyFromUtf8("/");
        var defaultPrefix = ByteString.copyFromUtf8(DEFAULT_PREFIX);
        searchKeyPrefixesForLeases("/", root, defaultPrefix, 2);
        searchKeyPrefixesForLeases(
                "/", KeyRanges.getPrefixRangeEnd(defaultPrefix), KeyRanges.getPrefixRangeEnd(root), 2);
        return addresses.stream().distinct().toList();
    }

    /** Searches a key range for API server leases, descending at most {@code depth} path segments. */
    private void searchKeyPrefixesForLeases(String parentPrefix, ByteString from, ByteString end, int depth)
            throws EtcdClientException {
        var next = readFirstKey(from, end);
        while (next.isPresent() && requestCount < MAX_REQUESTS) {
            var key = next.get().toStringUtf8();
            int slash = key.indexOf('/', parentPrefix.length());
            var prefix = slash < 0 ? key : key.substring(0, slash + 1);
            var prefixEnd = KeyRanges.getPrefixRangeEnd(ByteString.copyFromUtf8(prefix));
            if (slash >= 0 && !collectLeases(prefix) && depth > 1) {
                searchKeyPrefixesForLeases(prefix, ByteString.copyFromUtf8(prefix), prefixEnd, depth - 1);
            }
            next = readFirstKey(prefixEnd, end);
        }
    }

    private boolean collectLeases(String prefix) throws EtcdClientException {
        requestCount++;
        var leases = ByteString.copyFromUtf8(prefix + LEASES);
        var request = keys.buildRangeRequest(leases, KeyRanges.getPrefixRangeEnd(leases));
        var found = keys.ranges()
                .read(request.setKeysOnly(true).setLimit(MAX_LEASES).build())
                .getKvsList();
        found.forEach(
                lease -> addresses.add(lease.getKey().toStringUtf8().substring(prefix.length() + LEASES.length())));
        return !found.isEmpty();
    }

    private Optional<ByteString> readFirstKey(ByteString from, ByteString end) throws EtcdClientException {
        requestCount++;
        return keys.findFirstKey(from, end);
    }
}
