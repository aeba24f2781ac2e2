package dev.runbook.etcd.backup.writer;

import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.actions.BackupWriter;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.core.copies.DataFingerprint;
import java.io.IOException;
import java.time.Instant;
import java.util.function.UnaryOperator;

/** What a store held before a snapshot was taken. */
public interface EarlierBackups {
    @FunctionalInterface
    interface Reader {
        EarlierBackups read(BackupStore store, Instant now) throws IOException;
    }

    /**
     * Returns a new snapshot with the losses that its comparison shows.
     *
     * @param member returns the evidence from the snapshot's member that is comparable with another copy
     */
    BackupManifest.Snapshot compare(
            BackupManifest.Snapshot snapshot,
            BackupWriter.SnapshotStreamSource source,
            UnaryOperator<DataFingerprint> member)
            throws IOException;
}
