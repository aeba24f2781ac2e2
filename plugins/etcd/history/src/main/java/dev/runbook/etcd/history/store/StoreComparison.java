package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.writer.EarlierBackups;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Compares a new snapshot with the backups and the shipped log in its store. */
public record StoreComparison(BackupStore store, StoredLog log) implements EarlierBackups {
    public static StoreComparison read(BackupStore store, Instant now) throws IOException {
        return new StoreComparison(store, StoredLog.read(store, Optional.empty(), now));
    }

    @Override
    public BackupManifest.Snapshot compare(
            BackupManifest.Snapshot snapshot,
            BackupWriter.SnapshotStreamSource source,
            UnaryOperator<DataFingerprint> member)
            throws IOException {
        log.compareEnd(store, snapshot.clusterId(), source, member);
        return new BackupContinuity(log.backups(), source.side()).compare(snapshot, log::describeWritesAfter, member);
    }
}
