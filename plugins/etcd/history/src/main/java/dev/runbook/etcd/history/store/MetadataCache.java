package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.StoredObject;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The manifests and check results of the last reading of a store. An object is read again if its size or time changes. */
public final class MetadataCache {
    private final Map<StoredObject, byte[]> contents = new ConcurrentHashMap<>();

    byte[] read(BackupStore store, StoredObject object) throws IOException {
        var content = contents.get(object);
        if (content == null) {
            content = BackupFetcher.readMetadataObject(store, object);
            contents.put(object, content);
        }
        return content;
    }

    void retainOnly(Set<StoredObject> objects) {
        contents.keySet().retainAll(objects);
    }

    public long countBytes() {
        return contents.values().stream().mapToLong(content -> content.length).sum();
    }
}
