package dev.runbook.etcd.history.store;

import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.etcd.backup.BackupManifest.Snapshot;
import dev.runbook.etcd.backup.BackupSide;
import dev.runbook.etcd.backup.actions.BackupWriter.SnapshotStreamSource;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.writer.EarlierBackups;
import dev.runbook.etcd.cluster.wal.RemoteWal;
import dev.runbook.etcd.core.copies.DataFingerprint;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Compares a new snapshot with the backups and the shipped log in its store. */
public record StoreComparison(BackupStore store, StoredLog log) implements EarlierBackups {
    public static StoreComparison read(BackupStore store, Instant now) throws IOException {
        return new StoreComparison(store, new StoreSource(store, Optional.empty(), now).readOwnLog());
    }

    @Override
    public Snapshot compare(Snapshot snapshot, SnapshotStreamSource source, UnaryOperator<DataFingerprint> member)
            throws IOException {
        var last = log.points()
                .findLastPiece()
                .filter(piece -> piece.history().clusterId().equals(ClusterId.parse(snapshot.clusterId())))
                .filter(piece -> !log.points().hasDiverged(piece.history()))
                .filter(_ -> source.side().stream().allMatch(side -> side.standing() == BackupSide.Standing.CURRENT));
        if (last.isPresent() && isReplaced(last.get(), source, member)) {
            log.putMarker(store, RecoverablePoints.nameDivergence(last.get().history()));
        }
        return log.points()
                .cluster()
                .toContinuityOf(source.side())
                .compare(snapshot, log.points()::describeWritesAfter, member);
    }

    /** Returns whether the samples in the last shipped piece, or else the member's log, show that the cluster has other entries. */
    private boolean isReplaced(LogPiece last, SnapshotStreamSource source, UnaryOperator<DataFingerprint> member)
            throws IOException {
        var shipped = readSamples(last);
        var data = new DataFingerprint(
                "", last.revision(), last.revision(), Optional.empty(), Optional.empty(), Optional.of(shipped));
        var found = shipped.isEmpty() ? shipped : member.apply(data).listWrites();
        boolean hasLastWrite =
                shipped.stream().anyMatch(write -> write.revision() == last.revision() && found.contains(write));
        return shipped.stream().anyMatch(write -> found.stream().anyMatch(write::contradicts))
                || (!hasLastWrite && source.findEntry(last.toEndOfLog(false)) == RemoteWal.Presence.REPLACED);
    }

    private List<SampledWrite> readSamples(LogPiece piece) throws IOException {
        try {
            return log.download(store, piece, OutputStream.nullOutputStream());
        } catch (BackupStoreException | BackupCryptoException _) {
            // A piece must not prevent a backup, and the member's log may still show the loss.
            return List.of();
        }
    }
}
