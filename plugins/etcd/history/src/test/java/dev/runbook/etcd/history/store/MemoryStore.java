package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.ObjectUpload;
import dev.runbook.etcd.backup.store.StoredObject;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/** A versioned store in memory, which can refuse to deliver some objects as an archive storage class does. */
public final class MemoryStore implements BackupStore {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Version(StoredObject listed, byte[] content) {}

    public final Set<String> unreadable = new HashSet<>();

    /** Counts the listings, reads and deletions of current objects. */
    public final AtomicLong requests = new AtomicLong();

    /** The time at which objects are written. */
    public Instant now = Instant.EPOCH;

    private final NavigableMap<String, Version> current = new ConcurrentSkipListMap<>();
    private final NavigableMap<String, Version> deleted = new ConcurrentSkipListMap<>();

    public MemoryStore copy() {
        var copy = new MemoryStore();
        copy.unreadable.addAll(unreadable);
        copy.current.putAll(current);
        copy.deleted.putAll(deleted);
        copy.now = now;
        return copy;
    }

    @Override
    public String url() {
        return "/backups/prod";
    }

    private static List<StoredObject> list(NavigableMap<String, Version> objects, String prefix) {
        return objects.subMap(prefix, prefix + "~").values().stream()
                .map(Version::listed)
                .toList();
    }

    @Override
    public List<StoredObject> list(String prefix) {
        requests.incrementAndGet();
        return list(current, prefix);
    }

    @Override
    public List<StoredObject> listEarlierVersions(String prefix) {
        return list(deleted, prefix);
    }

    @Override
    public List<StoredObject> listOriginals(String prefix) {
        return list(deleted, prefix);
    }

    private InputStream open(Map<String, Version> objects, String name) throws BackupStoreException {
        requests.incrementAndGet();
        var version = objects.get(name);
        if (version == null) {
            throw BackupStoreException.forMissingObject(name + " does not exist");
        }
        if (unreadable.contains(name)) {
            throw new BackupStoreException(
                    BackupStoreException.FailureKind.UNREADABLE, "InvalidObjectState", "restore it");
        }
        return new ByteArrayInputStream(version.content());
    }

    @Override
    public InputStream read(String name) throws BackupStoreException {
        return open(current, name);
    }

    @Override
    public InputStream readVersion(StoredObject object) throws BackupStoreException {
        return open(object.version().isPresent() ? deleted : current, object.name());
    }

    /** Writes an object, even if it exists. */
    public void overwrite(String name, byte[] content) {
        current.put(name, new Version(new StoredObject(name, content.length, now), content));
    }

    @Override
    public ObjectUpload create(String name) {
        var content = new ByteArrayOutputStream();
        return new ObjectUpload() {
            @Override
            public OutputStream outputStream() {
                return content;
            }

            @Override
            public boolean tryRename(String fileName) {
                return false;
            }

            @Override
            public void publish() throws BackupStoreException {
                if (current.containsKey(name)) {
                    throw BackupStoreException.forExistingObject(name);
                }
                overwrite(name, content.toByteArray());
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void delete(String name) {
        requests.incrementAndGet();
        current.remove(name);
    }

    /** Deletes an object, and keeps it as an earlier version. */
    public void hide(String name) {
        var version = Objects.requireNonNull(current.remove(name));
        var listed = new StoredObject(
                name, version.content().length, version.listed().modified(), Optional.of("1"));
        deleted.put(name, new Version(listed, version.content()));
    }

    @Override
    public void deleteEarlierVersions(List<String> names) {
        names.forEach(deleted::remove);
    }

    @Override
    public void close() {}
}
