package dev.runbook.etcd.snapshot;

import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.bbolt.Cursor;
import dev.runbook.etcd.bbolt.MappedBytes;
import dev.runbook.etcd.store.LiveKeyIndex;
import dev.runbook.etcd.store.OffHeapNumbers;
import dev.runbook.etcd.store.OffHeapSort;
import dev.runbook.etcd.store.StoredKey;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The store as clients saw it at one revision: live keys with their values, from one pass over the file. It needs 24 to 48 bytes a
 * key, off the heap. Readable while its {@link SnapshotFile} is open, by several threads.
 */
public final class StoreView {
    private final SnapshotFile snapshot;
    private final LiveKeyIndex index;
    private final StorePass pass;
    private final RestoredStore restored;
    private final long revision;

    private StoreView(SnapshotFile snapshot, LiveKeyIndex index, StorePass pass, long limit) throws BadSnapshot {
        this.snapshot = snapshot;
        this.index = index;
        this.pass = pass;
        this.restored = pass.restored();
        if (limit == Long.MAX_VALUE) {
            this.revision = Math.max(Math.max(pass.last, 1), restored.compactRevision());
        } else {
            snapshot.checkRevision(limit, restored.compactRevision(), pass.last);
            this.revision = limit;
        }
    }

    /**
     * The store at its last revision.
     *
     * @throws BadSnapshot when the file turns out to be damaged
     */
    public static StoreView latest(SnapshotFile snapshot) throws BadSnapshot {
        return at(snapshot, Long.MAX_VALUE);
    }

    /**
     * The store at a revision.
     *
     * @throws BadSnapshot when it was compacted or is above the last one, or the file turns out to be damaged
     */
    public static StoreView at(SnapshotFile snapshot, long revision) throws BadSnapshot {
        return snapshot.guarded(() -> read(snapshot, snapshot.require("key").cursor(), revision));
    }

    static StoreView read(SnapshotFile snapshot, Cursor keys, long limit) throws BadSnapshot {
        var index = new LiveKeyIndex(snapshot.bytes());
        try (var noted = new OffHeapNumbers()) {
            var pass = new StorePass(snapshot.compactRevision(), index, noted);
            pass.read(keys, limit);
            return new StoreView(snapshot, index, pass, limit);
        }
    }

    public long revision() {
        return revision;
    }

    /** What a restore of the snapshot gives. */
    public RestoredStore restored() {
        return restored;
    }

    /** What the pass has counted. */
    StorePass pass() {
        return pass;
    }

    /**
     * Finds a key by its name.
     *
     * @throws BadSnapshot when the file turns out to be damaged
     */
    public Optional<StoredKey> find(byte[] name) throws BadSnapshot {
        return snapshot.guarded(() -> {
            long slot = index.find(MemorySegment.ofArray(name));
            return slot < 0 ? Optional.empty() : Optional.of(index.at(slot));
        });
    }

    /** Passes every key to a visitor, in byte order. */
    public void forEach(KeyVisitor visitor) throws BadSnapshot {
        forEach(_ -> true, visitor);
    }

    /** Passes the keys that are wanted to a visitor, in byte order. Few of many take far less time than all. */
    public void forEach(Predicate<StoredKey> wanted, KeyVisitor visitor) throws BadSnapshot {
        visit(_ -> true, wanted, true, visitor);
    }

    /** Passes the keys whose values API servers have encrypted to a visitor, in byte order. */
    public void forEachEncrypted(KeyVisitor visitor) throws BadSnapshot {
        visit(slot -> pass.encrypted.get(index.ordinal(slot)), _ -> true, true, visitor);
    }

    /** Reads the file from its start to its end, because it may not fit into memory; only to sort by names reads it everywhere. */
    private void visit(LongPredicate slots, Predicate<StoredKey> wanted, boolean sorted, KeyVisitor visitor)
            throws BadSnapshot {
        snapshot.<Boolean>guarded(() -> {
            try (var all = new OffHeapNumbers();
                    var chosen = new OffHeapNumbers()) {
                index.forEach(slot -> {
                    if (slots.test(slot)) {
                        all.add(index.element(slot));
                    }
                });
                new OffHeapSort(all, Long::compare).sort();
                for (int position = 0; position < all.size(); position++) {
                    var key = index.atElement(all.get(position));
                    // The record of a bump has the empty name, which no client can use.
                    if (key.name().byteSize() == 0 || !wanted.test(key)) {
                        continue;
                    }
                    if (sorted) {
                        chosen.add(all.get(position));
                    } else {
                        visitor.visit(key);
                    }
                }
                new OffHeapSort(
                                chosen,
                                (left, right) -> MappedBytes.compare(
                                        index.atElement(left).name(),
                                        index.atElement(right).name()))
                        .sort();
                for (int position = 0; position < chosen.size(); position++) {
                    visitor.visit(index.atElement(chosen.get(position)));
                }
            }
            return true;
        });
    }

    /** Passes every revision of every key that the file has to a visitor, deletions included, in the order of the file. */
    public void forEachRevision(KeyVisitor visitor) throws BadSnapshot {
        snapshot.<Boolean>guarded(() -> {
            var cursor = snapshot.require("key").cursor();
            while (cursor.step()) {
                visitor.visit(StoredKey.read(cursor.value(), cursor::damaged));
            }
            return true;
        });
    }

    /** Visits keys one by one. */
    @FunctionalInterface
    public interface KeyVisitor {
        void visit(StoredKey key) throws BadSnapshot;
    }

    /** The keys that were created last, in no order. Some may have changed since, or be gone. */
    public List<StoredKey> createdLast() throws BadSnapshot {
        return snapshot.guarded(() -> Arrays.stream(pass.created)
                .filter(element -> element > 0)
                .mapToObj(index::atElement)
                .toList());
    }

    /** Notes which keys were found, to tell the others. For one thread. */
    public final class Matches {
        private final BitSet found = new BitSet();

        /** As {@link StoreView#find}. */
        public Optional<StoredKey> find(byte[] name) throws BadSnapshot {
            return snapshot.guarded(() -> {
                long slot = index.find(MemorySegment.ofArray(name));
                if (slot < 0) {
                    return Optional.empty();
                }
                found.set(index.ordinal(slot));
                return Optional.of(index.at(slot));
            });
        }

        /** Passes the keys that were not found to a visitor, in byte order. */
        public void forEachOther(KeyVisitor visitor) throws BadSnapshot {
            visit(slot -> !found.get(index.ordinal(slot)), _ -> true, true, visitor);
        }

        /**
         * The same in the order of the file. To sort millions of names takes minutes, and reads the file everywhere at once, which is worse
         * where it does not fit into memory.
         */
        public void forEachOtherAsStored(KeyVisitor visitor) throws BadSnapshot {
            visit(slot -> !found.get(index.ordinal(slot)), _ -> true, false, visitor);
        }
    }
}
