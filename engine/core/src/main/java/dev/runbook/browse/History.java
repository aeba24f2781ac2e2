package dev.runbook.browse;

import dev.runbook.etcd.atrest.CannotDecrypt;
import dev.runbook.etcd.atrest.EncryptionConfiguration;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.snapshot.SnapshotFile;
import dev.runbook.etcd.snapshot.StoreView;
import dev.runbook.etcd.store.StoredKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots of one cluster, the newest first, each known by its place in that order. An index is read or made when it is first needed, and
 * one snapshot at a time is open. For one thread.
 */
public final class History implements AutoCloseable {
    private static final Comparator<IndexEntry> BY_KEY = Comparator.comparing(IndexEntry::key);

    private final List<DatedSnapshot> snapshots;
    private final IndexFiles files;
    private final Optional<EncryptionConfiguration> encryption;
    private final Consumer<String> notes;
    private final Map<DatedSnapshot, List<IndexEntry>> indexes = new HashMap<>();

    /** By key, the version that was seen last: most are the same in the next snapshot, and are in memory once. */
    private final Map<String, IndexEntry> seen = new HashMap<>();

    private record Open(DatedSnapshot snapshot, SnapshotFile file, StoreView keys) {}

    private @Nullable Open open;

    /** @param notes gets what takes long, or does not work and need not */
    public History(
            List<DatedSnapshot> snapshots,
            IndexFiles files,
            Optional<EncryptionConfiguration> encryption,
            Consumer<String> notes) {
        this.snapshots = new ArrayList<>(snapshots);
        this.snapshots.sort(Comparator.comparing(DatedSnapshot::taken).reversed());
        this.files = files;
        this.encryption = encryption;
        this.notes = notes;
    }

    public int size() {
        return snapshots.size();
    }

    public DatedSnapshot snapshot(int place) {
        return snapshots.get(place);
    }

    /** Reads all indexes. A snapshot that cannot be read is left out, unless no other one is left; the reasons are returned. */
    public List<String> indexAll() throws IOException, BadSnapshot {
        var leftOut = new ArrayList<String>();
        for (int place = size() - 1; place >= 0; place--) {
            try {
                index(place);
            } catch (IOException | BadSnapshot e) {
                if (size() == 1) {
                    throw e;
                }
                leftOut.add(snapshots.remove(place).name() + " is left out: " + e.getMessage());
            }
        }
        return leftOut;
    }

    /** All objects of a snapshot, by their keys. */
    public List<IndexEntry> index(int place) throws IOException, BadSnapshot {
        var snapshot = snapshot(place);
        var index = indexes.get(snapshot);
        if (index == null) {
            var kept = files.read(snapshot);
            index = (kept.isPresent() ? kept.get() : make(place))
                    .stream()
                            .map(entry ->
                                    seen.merge(entry.key(), entry, (known, _) -> known.equals(entry) ? known : entry))
                            .toList();
            indexes.put(snapshot, index);
        }
        return index;
    }

    private List<IndexEntry> make(int place) throws IOException, BadSnapshot {
        var entries = new ArrayList<IndexEntry>();
        keys(place).new Matches().forEachOtherAsStored(key -> {
            var name = key.nameText();
            entries.add(IndexEntry.of(name, key, seen.get(name)));
        });
        entries.sort(BY_KEY);
        try {
            files.write(snapshot(place), entries);
        } catch (IOException e) {
            notes.accept("Its index is not kept in " + files.folder() + ": " + e);
        }
        return entries;
    }

    public Optional<IndexEntry> find(int place, String key) throws IOException, BadSnapshot {
        var index = index(place);
        int at = Collections.binarySearch(index, new IndexEntry(key, 0, 0, 0, ""), BY_KEY);
        return at < 0 ? Optional.empty() : Optional.of(index.get(at));
    }

    /** The value of a key, decrypted where that is possible: else its envelope says by which key it is encrypted. No bytes for no such key. */
    public byte[] value(int place, String key) throws IOException, BadSnapshot {
        var name = key.getBytes(StandardCharsets.UTF_8);
        var value = keys(place).find(name).map(StoredKey::valueBytes).orElse(new byte[0]);
        try {
            return encryption.isEmpty() ? value : encryption.get().open(name, value);
        } catch (CannotDecrypt encrypted) {
            return value;
        }
    }

    private StoreView keys(int place) throws IOException, BadSnapshot {
        var snapshot = snapshot(place);
        if (open == null || !open.snapshot().equals(snapshot)) {
            close();
            notes.accept("Reading " + snapshot.name());
            var file = snapshot.opener().open();
            try {
                open = new Open(snapshot, file, StoreView.latest(file));
            } catch (BadSnapshot e) {
                file.close();
                throw e;
            }
        }
        return open.keys();
    }

    @Override
    public void close() {
        if (open != null) {
            open.file().close();
            open = null;
        }
    }
}
