package dev.runbook.etcd.snapshot;

/**
 * The results of one pass over a snapshot.
 *
 * @param keys a view of the keys, which is valid while the file is open
 */
public record SnapshotContents(SnapshotSummary summary, StoreView keys) {}
