package dev.runbook.etcd.objects.search;

import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration.DecryptionException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.history.store.BackupAccess;
import dev.runbook.etcd.history.store.BackupFinder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of one cluster, ordered from newest to oldest. The object index of a snapshot is loaded or built on
 * first use. Only one snapshot is open at a time. Not thread-safe.
 */
public final class SnapshotHistory implements AutoCloseable {
    private static final Comparator<ObjectIndexEntry> BY_KEY = Comparator.comparing(ObjectIndexEntry::key);
    private static final Comparator<TimestampedSnapshot> NEWEST_FIRST =
            Comparator.comparing(TimestampedSnapshot::taken).reversed();

    private final List<TimestampedSnapshot> snapshots;
    private final List<BackupStore> stores = new ArrayList<>();
    private final SnapshotIndexCache files;
    private final Optional<EncryptionConfiguration> encryption;
    private final Consumer<String> notes;
    private final Map<TimestampedSnapshot, List<ObjectIndexEntry>> indexes = new HashMap<>();

    /** The latest index entry for each etcd key. Snapshot indexes share unchanged entries to save memory. */
    private final Map<String, ObjectIndexEntry> lastSeenEntries = new HashMap<>();

    private record SnapshotHandle(TimestampedSnapshot snapshot, SnapshotFile file, KeyspaceView keys) {}

    private @Nullable SnapshotHandle openSnapshot;

    /**
     * Creates a snapshot history from snapshots in any order. Progress messages and warnings are sent to {@code notes}.
     */
    public SnapshotHistory(
            List<TimestampedSnapshot> snapshots,
            SnapshotIndexCache files,
            Optional<EncryptionConfiguration> encryption,
            Consumer<String> notes) {
        this.snapshots = new ArrayList<>(snapshots);
        this.snapshots.sort(NEWEST_FIRST);
        this.files = files;
        this.encryption = encryption;
        this.notes = notes;
    }

    public int size() {
        return snapshots.size();
    }

    public TimestampedSnapshot snapshot(int position) {
        return snapshots.get(position);
    }

    /**
     * Opens snapshot files, backup stores and single backups as one history. A backup is downloaded when it is first read.
     *
     * @param cache the directory for the indexes of the snapshots
     */
    public static SnapshotHistory open(
            List<String> sources,
            BackupAccess access,
            Path cache,
            Optional<EncryptionConfiguration> encryption,
            Consumer<String> notes)
            throws IOException {
        var history = new SnapshotHistory(
                List.of(), new SnapshotIndexCache(cache, access.readAgeIdentities()), encryption, notes);
        try {
            for (var source : sources) {
                history.addSource(source, access);
            }
            if (history.snapshots.isEmpty() && !sources.isEmpty()) {
                throw new BackupException(
                        "the backup has no complete snapshot", "run `runbook backups list STORE` to see why");
            }
        } catch (IOException | RuntimeException e) {
            history.close();
            throw e;
        }
        history.snapshots.sort(NEWEST_FIRST);
        return history;
    }

    private void addSource(String source, BackupAccess access) throws IOException {
        if (BackupLocation.tryParse(source).isEmpty() && Files.isRegularFile(Path.of(source))) {
            var unsigned = access.checkUnsignedFile(Path.of(source));
            if (unsigned.isPresent()) {
                throw new BackupException(
                        unsigned.get().summary(), unsigned.get().next());
            }
            snapshots.add(TimestampedSnapshot.of(Path.of(source)));
            return;
        }
        var location = BackupLocation.parse(source);
        var opened = access.openSource(location.store(), Instant.now());
        stores.add(opened.store());
        var fetcher = access.createFetcher(opened.store(), notes);
        var finder = new BackupFinder(opened, access);
        boolean isStore = location.choice().equals(new BackupLocation.BackupSelector.LatestBackupSelector(false));
        var found = isStore ? finder.findBases() : finder.find(location.choice());
        found.notes().forEach(notes);
        (isStore ? found.backups() : List.of(found.backup()))
                .stream()
                        .filter(Backup::hasCompleteSnapshot)
                        .forEach(backup -> snapshots.add(TimestampedSnapshot.of(backup, location.store(), fetcher)));
    }

    /** Returns the index entries of all objects in a snapshot, sorted by key. */
    public List<ObjectIndexEntry> loadIndex(int position) throws IOException, InvalidSnapshotException {
        var snapshot = snapshot(position);
        var index = indexes.get(snapshot);
        if (index == null) {
            var cached = files.read(snapshot);
            index = (cached.isPresent() ? cached.get() : buildIndex(position))
                    .stream()
                            .map(entry -> lastSeenEntries.merge(
                                    entry.key(), entry, (known, _) -> known.equals(entry) ? known : entry))
                            .toList();
            indexes.put(snapshot, index);
        }
        return index;
    }

    private List<ObjectIndexEntry> buildIndex(int position) throws IOException, InvalidSnapshotException {
        var entries = new ArrayList<ObjectIndexEntry>();
        openKeyspaceView(position).new VisitedKeyTracker().forEachKeyNotYetReadInFileOrder(key -> {
            var name = key.keyAsString();
            entries.add(ObjectIndexEntry.of(name, key, lastSeenEntries.get(name)));
        });
        entries.sort(BY_KEY);
        try {
            files.write(snapshot(position), entries);
        } catch (IOException e) {
            notes.accept("Cannot cache the snapshot index in " + files.directory() + ": " + e);
        }
        return entries;
    }

    /**
     * Returns the value of a key, decrypted if possible, or an empty array if the key does not exist. A value that
     * cannot be decrypted keeps the prefix that names its encryption key.
     */
    public byte[] readValue(int position, String key) throws IOException, InvalidSnapshotException {
        var name = key.getBytes(StandardCharsets.UTF_8);
        var value = openKeyspaceView(position)
                .findKey(name)
                .map(MvccKeyValue::valueBytes)
                .orElse(new byte[0]);
        return decrypt(name, value);
    }

    /** Decrypts a value if possible, and otherwise returns it unchanged. */
    public byte[] decrypt(byte[] name, byte[] value) {
        try {
            return encryption.isEmpty() ? value : encryption.get().decrypt(name, value);
        } catch (DecryptionException encrypted) {
            return value;
        }
    }

    /** Returns the keys of a snapshot, which are valid until another snapshot is read. */
    public KeyspaceView openKeyspaceView(int position) throws IOException, InvalidSnapshotException {
        var snapshot = snapshot(position);
        if (openSnapshot == null || !openSnapshot.snapshot().equals(snapshot)) {
            closeSnapshot();
            notes.accept("Reading " + snapshot.name());
            var file = snapshot.opener().open();
            try {
                openSnapshot = new SnapshotHandle(snapshot, file, KeyspaceView.openAtLatestRevision(file));
            } catch (InvalidSnapshotException e) {
                file.close();
                throw e;
            }
        }
        return openSnapshot.keys();
    }

    @Override
    public void close() {
        closeSnapshot();
        stores.forEach(BackupStore::close);
    }

    private void closeSnapshot() {
        if (openSnapshot != null) {
            openSnapshot.file().close();
            openSnapshot = null;
        }
    }
}
