package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.function.Consumer;

/**
 * Lists etcd keys, with or without their values, one page at a time. An etcd member counts all keys in the requested range
 * regardless of the request's limit. Counting takes 0.1 s for 650,000 keys and blocks writes. Each request therefore
 * specifies a range that holds only slightly more than one page of keys and that ends where a key prefix ends.
 */
final class PagedKeyLister {
    private static final int PAGE_SIZE = 2000;

    /** A value has up to 1.5 MiB, and a response may have up to 64 MiB. */
    private static final int PAGE_SIZE_WITH_VALUES = 40;

    /** If an etcd range request matches more than this number of pages, the next request uses a narrower range. */
    private static final int NARROW_THRESHOLD = 16;

    private static final int WIDEN_THRESHOLD = 4;

    private final KeyPrefixCounter.RangeReader ranges;
    private final ByteString prefix;
    private final RangeRequest.Builder request;

    PagedKeyLister(KeyPrefixCounter.RangeReader ranges, long revision, ByteString prefix, boolean local) {
        this.ranges = ranges;
        this.prefix = prefix;
        this.request = RangeRequest.newBuilder()
                .setRevision(revision)
                .setKeysOnly(true)
                .setLimit(PAGE_SIZE)
                .setSerializable(local);
    }

    /** Makes this lister read the values too. */
    PagedKeyLister includeValues() {
        request.setKeysOnly(false).setLimit(PAGE_SIZE_WITH_VALUES);
        return this;
    }

    /** Visits all keys in byte order at a single revision, and returns that revision. */
    long visitKeys(Consumer<KeyEntry> visitor) throws EtcdClientException {
        var from = prefix.isEmpty() ? KeyRanges.FIRST : prefix;
        var last = KeyRanges.getPrefixRangeEnd(prefix);
        // The length of the prefix that is common to all keys in the next range request.
        int common = prefix.size();
        while (true) {
            var end = KeyRanges.getPrefixRangeEnd(from.substring(0, Math.min(common, from.size())));
            var page = ranges.read(request.setKey(from).setRangeEnd(end).build());
            page.getKvsList().forEach(entry -> visitor.accept(KeyEntry.of(entry)));
            if (request.getRevision() == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
            if (page.getMore()) {
                from = KeyRanges.computeNextKey(
                        page.getKvs(page.getKvsCount() - 1).getKey());
                if (page.getCount() > NARROW_THRESHOLD * request.getLimit()) {
                    common = computeCommonPrefixLength(page) + 1;
                }
            } else if (end.equals(last)) {
                return request.getRevision();
            } else {
                from = end;
                common = Math.max(
                        prefix.size(),
                        Math.min(common, end.size())
                                - (page.getCount() < WIDEN_THRESHOLD * request.getLimit() ? 1 : 0));
            }
        }
    }

    private static int computeCommonPrefixLength(RangeResponse page) {
        var one = page.getKvs(0).getKey();
        var other = page.getKvs(page.getKvsCount() - 1).getKey();
        int same = 0;
        while (same < one.size() && same < other.size() && one.byteAt(same) == other.byteAt(same)) {
            same++;
        }
        return same;
    }
}
