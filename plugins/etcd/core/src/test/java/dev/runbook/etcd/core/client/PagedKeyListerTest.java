package dev.runbook.etcd.core.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.ResponseHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PagedKeyListerTest {
    /** The keys with one character for each byte. Such strings have the order of the bytes, and sort much faster. */
    private final NavigableSet<String> keys = new TreeSet<>();

    /** The same keys in a list, in which counting a range takes no time. */
    private List<ByteString> sortedKeys = List.of();

    private long counted;
    private int pages;

    /** Serves a range request like a real member, which counts all keys in the range regardless of the limit. */
    private RangeResponse read(RangeRequest request) {
        var end = request.getRangeEnd();
        var range = sortedKeys.subList(
                countKeysBefore(request.getKey()), end.equals(KeyRanges.FIRST) ? keys.size() : countKeysBefore(end));
        var page = range.stream()
                .limit(request.getLimit())
                .map(key -> KeyValue.newBuilder().setKey(key).build())
                .toList();
        int count = range.size();
        counted += count;
        pages++;
        return RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(7))
                .addAllKvs(page)
                .setCount(count)
                .setMore(count > page.size())
                .build();
    }

    private int countKeysBefore(ByteString key) {
        int index = Collections.binarySearch(sortedKeys, key, ByteString.unsignedLexicographicalComparator());
        return index >= 0 ? index : -index - 1;
    }

    private void assertListsAllKeys(String prefix) throws EtcdClientException {
        sortedKeys =
                keys.stream().map(key -> ByteString.copyFrom(key, ISO_8859_1)).toList();
        var found = new ArrayList<ByteString>();
        var prefixBytes = ByteString.copyFromUtf8(prefix);
        assertThat(new PagedKeyLister(this::read, 0, prefixBytes, true).visitKeys(entry -> found.add(entry.key())))
                .isEqualTo(7);
        assertThat(found)
                .isEqualTo(sortedKeys.stream()
                        .filter(key -> key.startsWith(prefixBytes))
                        .toList());
    }

    /**
     * etcd counts all keys in the requested range for every page. If each request covered all remaining keys, listing
     * an 8 GB database would count them a thousand times.
     */
    @Test
    void narrowsRangeRequestsToReduceLoadOnEtcd() throws EtcdClientException {
        var random = new Random(1);
        for (var kind : new String[] {"configmaps", "events", "pods", "replicasets", "secrets"}) {
            for (int space = 0; space < 200; space++) {
                for (int number = random.nextInt(600); number > 0; number--) {
                    keys.add("/registry/" + kind + "/team-" + space + "/app-" + Long.toHexString(random.nextLong()));
                }
            }
        }
        for (int node = 0; node < 100_000; node++) {
            keys.add("/registry/minions/node-" + node);
        }
        assertListsAllKeys("");
        assertThat(counted).isLessThan(20L * keys.size());
        assertThat(pages).isLessThan(2 * keys.size() / 2000);
        assertListsAllKeys("/registry/minions/");
    }

    @Test
    void listsKeysWithArbitraryBytes() throws EtcdClientException {
        var random = new Random(2);
        for (int number = 0; number < 60_000; number++) {
            var key = new byte[1 + random.nextInt(4)];
            random.nextBytes(key);
            for (int at = 0; at < key.length; at++) {
                if (random.nextBoolean()) {
                    key[at] = -1;
                }
            }
            keys.add(new String(key, ISO_8859_1));
        }
        assertListsAllKeys("");
    }
}
