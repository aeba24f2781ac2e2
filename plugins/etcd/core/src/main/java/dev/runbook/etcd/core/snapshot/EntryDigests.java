package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.core.store.OffHeapLongList;
import java.lang.foreign.SegmentAllocator;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Remembers enough about each entry of the {@code key} bucket to select and compare keys without reading the file
 * again. An entry takes 8 bytes off the heap: 48 bits for a fingerprint of its key and revisions, and 16 bits for its
 * directory. The directory is the key up to and including its last slash, such as {@code /registry/pods/default/}.
 *
 * <p>A single thread adds the entries, after which multiple threads may read them.
 */
final class EntryDigests {
    private static final long DIRECTORY_MASK = 0xFFFF;
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    /** These limits bound the heap, because each key of an application other than Kubernetes can have its own directory. */
    private static final int MAX_DIRECTORIES = 1 << 15;

    private static final int MAX_DIRECTORY_LENGTH = 200;

    /** The number of every directory that exceeds a limit. */
    private static final int UNKNOWN_DIRECTORY = MAX_DIRECTORIES;

    private final OffHeapLongList digests;
    private final Map<String, Integer> directories = new HashMap<>();

    EntryDigests(SegmentAllocator allocator) {
        digests = new OffHeapLongList(allocator);
    }

    static String getDirectory(MvccKeyValue key) {
        var name = key.keyAsString();
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    /** Adds the next entry of the bucket. {@code nameHash} is a 64-bit hash of its key. */
    void add(MvccKeyValue key, long nameHash) {
        long digest = computeFingerprint(nameHash, key.createRevision(), key.modRevision(), key.version())
                | numberDirectory(getDirectory(key));
        digests.add(digest);
    }

    private int numberDirectory(String directory) {
        var known = directories.get(directory);
        if (known != null) {
            return known;
        }
        int number = directories.size();
        if (number == MAX_DIRECTORIES || directory.length() > MAX_DIRECTORY_LENGTH) {
            return UNKNOWN_DIRECTORY;
        }
        directories.put(directory, number);
        return number;
    }

    static long computeFingerprint(long nameHash, long createRevision, long modRevision, long version) {
        return mix(mix(mix(nameHash ^ createRevision) ^ modRevision) ^ version) & ~DIRECTORY_MASK;
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * MULTIPLIER;
        return (mixed ^ (mixed >>> 29)) * MULTIPLIER;
    }

    boolean hasFingerprint(int entry, long fingerprint) {
        return (digests.get(entry) & ~DIRECTORY_MASK) == fingerprint;
    }

    /** Returns a test that accepts the entries in the selected directories, and those whose directory is unknown. */
    IntPredicate selectCandidates(Predicate<String> isSelected) {
        var selected = new BitSet();
        selected.set(UNKNOWN_DIRECTORY);
        directories.forEach((directory, number) -> selected.set(number, isSelected.test(directory)));
        return entry -> selected.get((int) (digests.get(entry) & DIRECTORY_MASK));
    }
}
