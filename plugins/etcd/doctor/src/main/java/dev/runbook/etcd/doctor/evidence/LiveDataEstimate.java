package dev.runbook.etcd.doctor.evidence;

import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;

/**
 * The estimated size of the current keys and values, without their history. etcd does not report this figure, and it
 * decides whether compaction can free enough space.
 *
 * @param largestPrefix the key prefix that uses the most space
 */
public record LiveDataEstimate(long bytes, String largestPrefix, long largestPrefixBytes) {
    /** Matches up to three directories of a key, such as /registry/configmaps/default/. */
    private static final Pattern PREFIX = Pattern.compile("^/?(?:[^/]+/){0,3}");

    private static final int MAX_PREFIXES = 200;
    private static final int SAMPLES_PER_PREFIX = 5;

    /** The number of keys under a prefix, and a uniform random sample of those keys (reservoir sampling). */
    private static final class KeySample {
        private final Random random = new Random(0);
        private final List<String> keys = new ArrayList<>();
        private long count;

        void add(String key) {
            long position = random.nextLong(++count);
            if (keys.size() < SAMPLES_PER_PREFIX) {
                keys.add(key);
            } else if (position < SAMPLES_PER_PREFIX) {
                keys.set((int) position, key);
            }
        }

        long estimateBytes(EtcdMemberClient member) throws MemberUnreachableException {
            long sampled = 0;
            for (var key : keys) {
                sampled += key.length()
                        + member.readValue(key).map(value -> value.length).orElse(0);
            }
            return sampled * count / keys.size();
        }
    }

    /** Counts the keys under each prefix, and extrapolates from the sizes of a few values of each prefix. */
    static LiveDataEstimate measure(EtcdMemberClient member) throws MemberUnreachableException {
        var samples = new HashMap<String, KeySample>();
        member.visitKeys(0, "", entry -> {
            var key = entry.key().toStringUtf8();
            var prefix = PREFIX.matcher(key).results().findFirst().orElseThrow().group();
            var group = samples.containsKey(prefix) || samples.size() < MAX_PREFIXES ? prefix : "";
            samples.computeIfAbsent(group, _ -> new KeySample()).add(key);
        });
        long total = 0;
        long largestBytes = 0;
        var largest = "";
        for (var sample : samples.entrySet()) {
            long bytes = sample.getValue().estimateBytes(member);
            total += bytes;
            if (bytes > largestBytes) {
                largestBytes = bytes;
                largest = sample.getKey();
            }
        }
        return new LiveDataEstimate(total, largest, largestBytes);
    }
}
