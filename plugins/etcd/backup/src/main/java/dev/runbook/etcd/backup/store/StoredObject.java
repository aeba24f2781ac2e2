package dev.runbook.etcd.backup.store;

import java.time.Instant;
import java.util.Optional;

/**
 * The metadata of an object in a store.
 *
 * @param size the size in bytes
 * @param version the ID of an earlier version in a versioned bucket, or empty for the current object
 */
public record StoredObject(String name, long size, Instant modified, Optional<String> version) {
    public StoredObject(String name, long size, Instant modified) {
        this(name, size, modified, Optional.empty());
    }
}
