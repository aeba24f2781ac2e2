package dev.runbook.etcd.core.client;

import com.google.protobuf.ByteString;
import dev.runbook.etcd.core.copies.SampledWrite;
import io.etcd.jetcd.api.RangeRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Samples the writes of a running member. It lists all keys, and reads only the values of the sampled keys. */
record MemberSampler(KeyPrefixCounter.RangeReader ranges, long revision, List<SampledWrite> wanted) {
    /** With this factor, a million revisions yield at most 55 samples, which are denser toward the end. */
    private static final int SAMPLES_PER_LOG_OF_AGE = 4;

    private static final int MAX_VANISHED_PER_SHARED = 3;

    /** The keys from one revision, of which {@code first} is the lowest. */
    private record Keys(KeyEntry first, int count) {
        Keys keepOlder(Keys other) {
            long difference = first.modRevision() - other.first.modRevision();
            return difference == 0 ? new Keys(first, count + 1) : difference < 0 ? this : other;
        }
    }

    /** Samples the keys that exist at a revision, or at the current revision if the argument is 0. */
    List<SampledWrite> sampleAt(long listedRevision) throws EtcdClientException {
        var byKey = wanted.stream().collect(Collectors.groupingBy(SampledWrite::key));
        var revisions = wanted.stream().map(SampledWrite::revision).collect(Collectors.toSet());
        var samples = new ArrayList<SampledWrite>();
        var vanished = new HashSet<>(byKey.keySet());
        var slots = new TreeMap<Long, Keys>();
        long listed = new PagedKeyLister(ranges, listedRevision, ByteString.EMPTY, true).visitKeys(entry -> {
            long modified = entry.modRevision();
            long key = wanted.isEmpty() ? 0 : SampledWrite.hashKey(entry.key().toByteArray());
            vanished.remove(key);
            if (modified <= revision && wanted.isEmpty()) {
                long slot = (long) (SAMPLES_PER_LOG_OF_AGE * Math.log1p((double) (revision - modified)));
                slots.merge(slot, new Keys(entry, 1), Keys::keepOlder);
            } else if (modified <= revision) {
                if (revisions.contains(modified)) {
                    slots.merge(modified, new Keys(entry, 1), Keys::keepOlder);
                }
                byKey.getOrDefault(key, List.of()).stream()
                        .filter(write -> modified < write.revision() && write.revision() <= revision)
                        .forEach(write -> samples.add(write.asMissing()));
            }
        });
        // A key with a lease is expected to vanish, so it is sampled only if there is no other key.
        if (wanted.isEmpty() && slots.values().stream().anyMatch(keys -> keys.first.lease() == 0)) {
            slots.values().removeIf(keys -> keys.first.lease() != 0);
        }
        for (var keys : slots.values()) {
            var request = RangeRequest.newBuilder().setKey(keys.first.key()).setRevision(listed);
            for (var found : ranges.read(request.setSerializable(true).build()).getKvsList()) {
                samples.add(SampledWrite.of(
                        found.getModRevision(),
                        keys.count,
                        found.getKey().toByteArray(),
                        found.getValue().toByteArray()));
            }
        }
        // After a compaction, lost keys look like deleted keys. A few old writes then do not vouch for the rest.
        if (listedRevision == 0
                && vanished.size()
                        > MAX_VANISHED_PER_SHARED
                                * samples.stream().filter(wanted::contains).count()) {
            samples.removeAll(wanted);
        }
        return samples;
    }
}
