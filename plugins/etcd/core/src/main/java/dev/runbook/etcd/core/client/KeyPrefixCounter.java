package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Counts keys grouped by prefix, using two small queries per group. */
record KeyPrefixCounter(RangeReader ranges, long revision) {
    @FunctionalInterface
    interface RangeReader {
        RangeResponse read(RangeRequest request) throws EtcdClientException;
    }

    SortedMap<ByteString, Long> count(ByteString prefix, UnaryOperator<ByteString> groupPrefix)
            throws EtcdClientException {
        SortedMap<ByteString, Long> counts = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
        var end = KeyRanges.getPrefixRangeEnd(prefix);
        for (var next = findFirstKey(prefix, end); next.isPresent(); ) {
            var found = groupPrefix.apply(next.get());
            var after = KeyRanges.getPrefixRangeEnd(found);
            var members = ranges.read(
                    buildRangeRequest(next.get(), after).setCountOnly(true).build());
            counts.merge(found, members.getCount(), Long::sum);
            next = findFirstKey(after, end);
        }
        return counts;
    }

    Optional<ByteString> findFirstKey(ByteString from, ByteString end) throws EtcdClientException {
        var found = ranges.read(
                buildRangeRequest(from, end).setKeysOnly(true).setLimit(1).build());
        return found.getKvsList().stream().map(KeyValue::getKey).findFirst();
    }

    RangeRequest.Builder buildRangeRequest(ByteString from, ByteString end) {
        return RangeRequest.newBuilder()
                .setKey(from)
                .setRangeEnd(end)
                .setRevision(revision)
                .setSerializable(true);
    }
}
