package dev.runbook.etcd.backup.store;

import java.time.Instant;

/**
 * The metadata of an object in a store.
 *
 * @param size the size in bytes
 */
public record StoredObject(String name, long size, Instant modified) {}
