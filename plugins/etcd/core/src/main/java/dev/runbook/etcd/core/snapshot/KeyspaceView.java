package dev.runbook.etcd.core.snapshot;

import dev.runbook.etcd.core.bbolt.BboltCursor;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.store.KeyRevision;
import dev.runbook.etcd.core.store.LiveKeyIndex;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.core.store.OffHeapLongList;
import dev.runbook.etcd.core.store.ProtobufView;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The live keys and values as clients saw them at one revision, indexed in one pass over the snapshot. The index uses
 * 24 to 48 bytes of off-heap memory per key, and 8 per revision. A view is thread-safe and valid while its {@link SnapshotFile} is open.
 */
public final class KeyspaceView {
    private final SnapshotFile snapshot;
    private final LiveKeyIndex index;
    private final KeyBucketScan scan;
    private final RestoredKeyspaceSummary restoredStore;
    private final long revision;

    private KeyspaceView(SnapshotFile snapshot, LiveKeyIndex index, KeyBucketScan scan, long limit)
            throws InvalidSnapshotException {
        this.snapshot = snapshot;
        this.index = index;
        this.scan = scan;
        this.restoredStore = scan.toRestoredKeyspaceSummary();
        if (limit == Long.MAX_VALUE) {
            this.revision = Math.max(Math.max(scan.lastRevision, 1), restoredStore.compactRevision());
        } else {
            snapshot.checkRevision(limit, restoredStore.compactRevision(), scan.lastRevision);
            this.revision = limit;
        }
    }

    public static KeyspaceView openAtLatestRevision(SnapshotFile snapshot) throws InvalidSnapshotException {
        return openAtRevision(snapshot, Long.MAX_VALUE);
    }

    /** Returns a view of the snapshot's keys at a revision. Fails for a compacted or future revision. */
    public static KeyspaceView openAtRevision(SnapshotFile snapshot, long revision) throws InvalidSnapshotException {
        return snapshot.readWithCorruptionCheck(
                () -> buildFromKeyBucket(snapshot, snapshot.requireBucket("key"), revision));
    }

    static KeyspaceView buildFromKeyBucket(SnapshotFile snapshot, BboltCursor keys, long limit)
            throws InvalidSnapshotException {
        var index = new LiveKeyIndex(snapshot.bytes());
        try (var arena = Arena.ofConfined()) {
            var scan = new KeyBucketScan(
                    snapshot.readCompactRevision(),
                    index,
                    new OffHeapLongList(arena),
                    new EntryDigests(snapshot.allocator()));
            scan.read(keys, limit);
            return new KeyspaceView(snapshot, index, scan, limit);
        }
    }

    public long revision() {
        return revision;
    }

    public RestoredKeyspaceSummary restoredKeyspaceSummary() {
        return restoredStore;
    }

    KeyBucketScan scan() {
        return scan;
    }

    public Optional<MvccKeyValue> findKey(byte[] name) throws InvalidSnapshotException {
        return snapshot.readWithCorruptionCheck(() -> {
            long slot = index.findSlot(MemorySegment.ofArray(name));
            return slot < 0 ? Optional.empty() : Optional.of(index.readKeyAt(slot));
        });
    }

    /** Visits every live key in the snapshot, in byte order. */
    public void forEachKey(KeyVisitor visitor) throws InvalidSnapshotException {
        forEachKey(_ -> true, visitor);
    }

    /** Visits the keys that match a filter, in byte order. A selective filter is much faster than visiting all keys. */
    public void forEachKey(Predicate<MvccKeyValue> filter, KeyVisitor visitor) throws InvalidSnapshotException {
        visit(_ -> true, filter, true, visitor);
    }

    /**
     * Visits the keys in the selected directories, in byte order. A directory is a key up to and including its last
     * slash. Other keys are not read, unless the snapshot has tens of thousands of directories.
     */
    public void forEachKeyIn(Predicate<String> directories, KeyVisitor visitor) throws InvalidSnapshotException {
        visitDirectories(directories, _ -> true, true, visitor);
    }

    private void visitDirectories(
            Predicate<String> directories, IntPredicate entries, boolean sorted, KeyVisitor visitor)
            throws InvalidSnapshotException {
        var candidates = scan.digests.selectCandidates(directories).and(entries);
        visit(
                slot -> candidates.test(index.getPositionInBucket(slot)),
                key -> directories.test(EntryDigests.getDirectory(key)),
                sorted,
                visitor);
    }

    /** Visits the keys that have a lease, in file order, without reading any other key. */
    public void forEachLeasedKey(KeyVisitor visitor) throws InvalidSnapshotException {
        visit(slot -> scan.leased.get(index.getPositionInBucket(slot)), _ -> true, false, visitor);
    }

    /** Like {@link #forEachKeyIn}, but in file order, and without the keys whose values an API server has encrypted. */
    public void forEachUnencryptedKeyIn(Predicate<String> directories, KeyVisitor visitor)
            throws InvalidSnapshotException {
        visitDirectories(directories, entry -> !scan.encrypted.get(entry), false, visitor);
    }

    /** Visits, in byte order, the keys whose values an API server has encrypted. */
    public void forEachEncryptedKey(KeyVisitor visitor) throws InvalidSnapshotException {
        visit(slot -> scan.encrypted.get(index.getPositionInBucket(slot)), _ -> true, true, visitor);
    }

    /**
     * Visits keys by reading the snapshot file sequentially, because it may not fit in memory. Only sorting the keys
     * requires random access.
     */
    private void visit(LongPredicate slots, Predicate<MvccKeyValue> filter, boolean sorted, KeyVisitor visitor)
            throws InvalidSnapshotException {
        snapshot.<Boolean>readWithCorruptionCheck(() -> {
            try (var arena = Arena.ofConfined()) {
                var all = new OffHeapLongList(arena);
                var chosen = new OffHeapLongList(arena);
                index.forEach(slot -> {
                    if (slots.test(slot)) {
                        all.add(index.elementOffset(slot));
                    }
                });
                all.sort(Long::compare);
                for (int position = 0; position < all.size(); position++) {
                    var key = index.readKeyValueFromLeafElement(all.get(position));
                    // Skip the entry that {@code --bump-revision} writes. It has an empty key, which no client can use.
                    if (key.name().byteSize() == 0 || !filter.test(key)) {
                        continue;
                    }
                    if (sorted) {
                        chosen.add(all.get(position));
                    } else {
                        visitor.visit(key);
                    }
                }
                chosen.sort(this::compareKeys);
                for (int position = 0; position < chosen.size(); position++) {
                    visitor.visit(index.readKeyValueFromLeafElement(chosen.get(position)));
                }
            }
            return true;
        });
    }

    /** Visits every stored revision of every key, including deletions, in file order. */
    public void forEachRevision(KeyVisitor visitor) throws InvalidSnapshotException {
        snapshot.<Boolean>readWithCorruptionCheck(() -> {
            var cursor = snapshot.requireBucket("key");
            while (cursor.advanceWithoutCorruptionCheck()) {
                visitor.visit(MvccKeyValue.parseProtobuf(cursor.value(), cursor::createCorruptionError));
            }
            return true;
        });
    }

    /** Visits the stored changes after a revision in order, except for the entry that a revision bump writes. */
    public void forEachChange(long after, BiConsumer<KeyRevision, MvccKeyValue> visitor)
            throws InvalidSnapshotException {
        snapshot.<Boolean>readWithCorruptionCheck(() -> {
            var cursor = snapshot.requireBucket("key");
            while (cursor.advanceWithoutCorruptionCheck()) {
                var changed = KeyRevision.readAt(cursor);
                if (changed.main() > after) {
                    var key = MvccKeyValue.parseProtobuf(cursor.value(), cursor::createCorruptionError);
                    if (key.name().byteSize() > 0) {
                        visitor.accept(changed, key);
                    }
                }
            }
            return true;
        });
    }

    /** Returns the revision to which the last restore with {@code --bump-revision} raised the cluster, or 1 if none did. */
    public long findBumpedRevision() {
        return scan.bump.orElse(1);
    }

    /** Visits every live key in file order, which avoids sorting. */
    public void forEachKeyInFileOrder(KeyVisitor visitor) throws InvalidSnapshotException {
        visit(_ -> true, _ -> true, false, visitor);
    }

    /** Returns the live keys in byte order. The list reads from the file, and needs 8 bytes of heap for each key. */
    public List<MvccKeyValue> listSortedKeys() throws InvalidSnapshotException {
        long[] elements = snapshot.readWithCorruptionCheck(() -> {
            try (var arena = Arena.ofConfined()) {
                var all = new OffHeapLongList(arena);
                index.forEach(slot -> all.add(index.elementOffset(slot)));
                all.sort(this::compareKeys);
                return IntStream.range(0, all.size()).mapToLong(all::get).toArray();
            }
        });
        return new AbstractList<>() {
            @Override
            public MvccKeyValue get(int position) {
                return index.readKeyValueFromLeafElement(elements[position]);
            }

            @Override
            public int size() {
                return elements.length;
            }
        };
    }

    private int compareKeys(long leftElement, long rightElement) {
        return MappedMemoryReader.compare(
                index.readKeyValueFromLeafElement(leftElement).name(),
                index.readKeyValueFromLeafElement(rightElement).name());
    }

    /** Returns the IDs of the leases. Leases have no history, so the result does not depend on the view's revision. */
    public Set<Long> readLeaseIds() throws InvalidSnapshotException {
        return snapshot.readWithCorruptionCheck(() -> readBucket("lease").values().stream()
                .map(lease -> new ProtobufView(lease).getLong(1))
                .collect(Collectors.toSet()));
    }

    /** Returns the entries of a small bucket. The names have one ISO 8859-1 character for each byte. */
    public Map<String, MemorySegment> readBucket(String name) throws InvalidSnapshotException {
        return snapshot.readWithCorruptionCheck(() -> {
            var entries = new HashMap<String, MemorySegment>();
            var cursor = snapshot.requireBucket(name);
            while (cursor.advanceWithoutCorruptionCheck()) {
                entries.put(
                        new String(MappedMemoryReader.copyToByteArray(cursor.key()), StandardCharsets.ISO_8859_1),
                        cursor.value());
            }
            return entries;
        });
    }

    /** Returns the offset in the file of the byte that enables authentication, or empty if it is disabled. */
    public OptionalLong findAuthFlagOffset() throws InvalidSnapshotException {
        var flag = readBucket("auth").get("authEnabled");
        return flag != null && flag.mismatch(MemorySegment.ofArray(new byte[] {1})) < 0
                ? OptionalLong.of(flag.address() - snapshot.bytes().address())
                : OptionalLong.empty();
    }

    @FunctionalInterface
    public interface KeyVisitor {
        void visit(MvccKeyValue key) throws InvalidSnapshotException;
    }

    /** Returns the most recently created etcd keys, unordered. Some may have been modified or deleted later. */
    public List<MvccKeyValue> findRecentlyCreatedKeys() throws InvalidSnapshotException {
        return snapshot.readWithCorruptionCheck(() -> Arrays.stream(scan.recentCreations)
                .filter(element -> element > 0)
                .mapToObj(index::readKeyValueFromLeafElement)
                .toList());
    }

    /** Tracks which keys in a snapshot have been looked up, so that the others can be listed. Not thread-safe. */
    public final class VisitedKeyTracker {
        private final BitSet found = new BitSet();

        /** Looks up a key in the snapshot and marks it as visited. */
        public Optional<MvccKeyValue> findKey(byte[] name) throws InvalidSnapshotException {
            return snapshot.readWithCorruptionCheck(() -> {
                long slot = index.findSlot(MemorySegment.ofArray(name));
                if (slot < 0) {
                    return Optional.empty();
                }
                found.set(index.getPositionInBucket(slot));
                return Optional.of(index.readKeyAt(slot));
            });
        }

        /**
         * Marks a key as visited if the snapshot has it with the same revisions, and returns whether it has. Compares
         * a fingerprint of 48 bits with a random seed instead of reading the file.
         */
        public boolean markIfUnchanged(byte[] name, long createRevision, long modRevision, long version) {
            long nameHash = index.hashName(MemorySegment.ofArray(name));
            long fingerprint = EntryDigests.computeFingerprint(nameHash, createRevision, modRevision, version);
            int position = index.findPosition(nameHash, entry -> scan.digests.hasFingerprint(entry, fingerprint));
            if (position >= 0) {
                found.set(position);
            }
            return position >= 0;
        }

        /** Visits, in file order, the keys that have not been looked up and that {@link #forEachKeyIn} would visit. */
        public void forEachKeyNotYetReadIn(Predicate<String> directories, KeyVisitor visitor)
                throws InvalidSnapshotException {
            visitDirectories(directories, entry -> !found.get(entry), false, visitor);
        }

        /** Visits, in byte order, the snapshot's keys that have not been looked up. */
        public void forEachKeyNotYetRead(KeyVisitor visitor) throws InvalidSnapshotException {
            visit(slot -> !found.get(index.getPositionInBucket(slot)), _ -> true, true, visitor);
        }

        /**
         * Visits, in file order, the snapshot's keys that have not been looked up. This avoids sorting, which takes
         * minutes for millions of keys. Sorting also causes random reads, which are slow if the file does not fit in
         * memory.
         */
        public void forEachKeyNotYetReadInFileOrder(KeyVisitor visitor) throws InvalidSnapshotException {
            visit(slot -> !found.get(index.getPositionInBucket(slot)), _ -> true, false, visitor);
        }
    }
}
