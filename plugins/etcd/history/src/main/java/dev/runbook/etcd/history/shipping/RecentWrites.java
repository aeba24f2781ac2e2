package dev.runbook.etcd.history.shipping;

import dev.runbook.etcd.cluster.client.EtcdMemberClient;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.wal.RaftEntry;
import dev.runbook.etcd.core.wal.WalRequest;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Samples the last shipped writes. etcd's API shows no entry, so a backup without SSH needs these samples to see that the
 * cluster has lost the shipped log.
 */
final class RecentWrites {
    private static final int MAX_SAMPLES = 8;

    private final NavigableMap<Long, SampledWrite> samples = new TreeMap<>();

    /** The last new write to a Lease or an Event, and the last to any other key, whose sample outlasts a compaction. */
    private final Map<Boolean, WalRequest.Put> unsampled = new HashMap<>();

    private final Set<String> writtenWithOthers = new HashSet<>();

    /** The sample of the last write, if that write is routine. */
    private Optional<SampledWrite> routine = Optional.empty();

    void add(RaftEntry entry) {
        List<WalRequest.Put> puts;
        try {
            puts = entry.parseRequest().listPuts();
        } catch (CorruptPageException _) {
            // The entry is shipped unchanged, and a replay reports it.
            return;
        }
        // A sample states how many keys its revision has written.
        if (puts.size() == 1) {
            unsampled.put(LoggedChange.isRoutineObject(puts.getFirst().key()), puts.getFirst());
        } else {
            puts.forEach(put -> writtenWithOthers.add(put.key()));
        }
    }

    /**
     * Returns samples up to a revision. An entry does not state its revision, so the member is queried for each new write.
     *
     * @param previous the revision before the new entries. A key that is not newer was in a transaction that has failed.
     */
    List<SampledWrite> sample(EtcdMemberClient member, long previous, long revision) {
        unsampled.values().removeIf(put -> writtenWithOthers.contains(put.key()));
        writtenWithOthers.clear();
        unsampled.forEach((isRoutine, put) -> query(member, put)
                .filter(write -> write.revision() > previous && write.revision() <= revision)
                .ifPresent(write -> {
                    if (isRoutine) {
                        routine = Optional.of(write);
                    } else {
                        samples.put(write.revision(), write);
                    }
                }));
        unsampled.clear();
        while (samples.size() > MAX_SAMPLES) {
            samples.pollFirstEntry();
        }
        return Stream.concat(samples.values().stream(), routine.stream()).toList();
    }

    private static Optional<SampledWrite> query(EtcdMemberClient member, WalRequest.Put put) {
        var key = put.key().getBytes(StandardCharsets.ISO_8859_1);
        var value = MappedMemoryReader.copyToByteArray(put.value());
        try {
            return member.readEntry(key)
                    .filter(found -> Arrays.equals(found.value().toByteArray(), value))
                    .map(found -> SampledWrite.of(found.modRevision(), 1, key, value));
        } catch (MemberUnreachableException _) {
            // The shipper's user need not be allowed to read keys.
            return Optional.empty();
        }
    }
}
