package dev.runbook.etcd.core.copies;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.RemoteBboltFile;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Samples the writes in a database file. It reads a few dozen pages, whatever the size of the database. */
public final class DatabaseSampler {
    private static final int REVISIONS_PER_POSITION = 6;

    private DatabaseSampler() {}

    /**
     * Samples the last writes, and those at each position that results from clearing the lowest bits of the revision.
     * Two copies therefore have positions in common, even if their revisions differ.
     *
     * @return the samples, or empty if the database has no readable keys
     */
    public static <E extends Exception> Optional<List<SampledWrite>> sampleWrites(
            RemoteBboltFile<E> database, long revision) throws E {
        var samples = new TreeMap<Long, SampledWrite>();
        var positions = new ArrayList<>(List.of(0L, Math.max(0, revision - REVISIONS_PER_POSITION + 1)));
        for (long position = revision; position > 0; position &= position - 1) {
            positions.add(position);
        }
        try {
            var wanted = new ArrayList<byte[]>();
            for (long position : positions) {
                for (int offset = 0; offset <= REVISIONS_PER_POSITION; offset++) {
                    wanted.add(new KeyRevision(position + offset, 0, false).toBytes());
                }
            }
            database.prefetch("key", wanted);
            for (long position : positions) {
                var puts = new TreeMap<Long, List<MvccKeyValue>>();
                if (!database.visitEntries("key", new KeyRevision(position, 0, false).toBytes(), (key, value) -> {
                    long main =
                            key.byteSize() < Long.BYTES ? 0 : key.asByteBuffer().getLong();
                    var found = puts.computeIfAbsent(main, _ -> new ArrayList<>());
                    var put = MvccKeyValue.parseProtobuf(value, reason -> new CorruptPageException(0, 0, reason));
                    // Neither a tombstone nor the record of a revision bump is visible to clients.
                    if (put.modRevision() > 0 && put.name().byteSize() > 0) {
                        found.add(put);
                    }
                    return puts.size() <= REVISIONS_PER_POSITION;
                })) {
                    return Optional.empty();
                }
                puts.entrySet().stream()
                        .limit(REVISIONS_PER_POSITION)
                        .filter(entry -> !entry.getValue().isEmpty())
                        .forEach(entry -> samples.put(entry.getKey(), toSample(entry.getKey(), entry.getValue())));
            }
        } catch (CorruptPageException e) {
            // The data may still be the only data that is left, so it is reported without samples.
            return Optional.empty();
        }
        return Optional.of(List.copyOf(samples.values()));
    }

    private static SampledWrite toSample(long revision, List<MvccKeyValue> puts) {
        var lowest = Collections.min(puts, Comparator.comparing(MvccKeyValue::keyAsBytes, Arrays::compareUnsigned));
        return SampledWrite.of(revision, puts.size(), lowest.keyAsBytes(), lowest.valueBytes());
    }
}
