package dev.runbook.etcd.history.old;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.old.LogPiece.History;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Deletes the pieces of a shipped log that no remaining backup needs, and those that a verified larger piece replaces.
 * No decision rests on a gap, because a listing may miss an object that is written meanwhile.
 *
 * @param kept the backups that remain, newest first
 * @param uncontinued the backups whose writes later backups may lack. Their logs never expire.
 * @param retention the time before the newest backup that stays recoverable
 */
public record LogPruner(StoredLog log, List<Backup> kept, Set<BackupName> uncontinued, Duration retention) {
    /**
     * The numbers of pieces.
     *
     * @param bytes the size of the expired and the superseded pieces
     * @param retained the pieces among those that the store has refused to delete
     * @param hidden whether the pieces remain as earlier versions, so that no space is freed
     */
    public record Result(int expired, int superseded, long bytes, int retained, boolean hidden) {}

    /** Selects the pieces, and deletes them if {@code deletes} is true. */
    public Result prune(BackupStore store, boolean deletes, boolean includesVersions) throws IOException {
        if (includesVersions) {
            log.addEarlierVersions(store);
        }
        boolean canAuthenticate = log.canAuthenticate();
        var expired = new ArrayList<LogPiece>();
        var superseded = new LinkedHashSet<LogPiece>();
        for (var history : List.copyOf(log.histories().keySet())) {
            var pieces = List.copyOf(log.histories().getOrDefault(history, List.of()));
            long firstNeeded = findFirstNeededIndex(history, StoredLog.findLast(pieces));
            LogPiece cover = null;
            for (var piece : pieces) {
                if (piece.end().index() < firstNeeded) {
                    expired.add(piece);
                } else if (canAuthenticate
                        && cover != null
                        && cover.supersedes(piece)
                        && log.check(store, List.of(cover))) {
                    superseded.add(piece);
                } else if (!log.isEarlierVersion(piece)
                        && (cover == null || piece.end().index() >= cover.end().index() || cover.supersedes(piece))) {
                    cover = piece;
                }
            }
        }
        var first = Stream.concat(expired.stream(), superseded.stream()).findFirst();
        boolean hidden = !includesVersions && first.isPresent() && store.isVersioned(log.resolveName(first.get()));
        long bytes = 0;
        int retained = 0;
        for (var piece : Stream.concat(expired.stream(), superseded.stream()).toList()) {
            bytes += piece.size();
            try {
                if (deletes && !log.isEarlierVersion(piece)) {
                    store.delete(log.resolveName(piece));
                }
                // A recent piece may have expired only because somebody has hidden its backup.
                if (deletes && includesVersions && (superseded.contains(piece) || isOld(piece))) {
                    store.deleteEarlierVersions(List.of(log.resolveName(piece)));
                }
            } catch (BackupStoreException e) {
                if (e.kind() != BackupStoreException.FailureKind.RETAINED) {
                    throw e;
                }
                retained++;
            }
        }
        return new Result(expired.size(), superseded.size(), bytes, retained, hidden);
    }

    private boolean isOld(LogPiece piece) {
        return log.findNewestBase()
                .filter(newest -> piece.time().isBefore(newest.name().taken().minus(retention)))
                .isPresent();
    }

    /** A backup keeps the log up to the next one, until that next backup is older than the retention. */
    private long findFirstNeededIndex(History history, LogPiece last) {
        var newest = log.findNewestBase().filter(kept::contains).orElse(null);
        if (newest == null) {
            return 0;
        }
        var limit = newest.name().taken().minus(retention);
        boolean isInUse = log.listHistoriesOf(newest).contains(history)
                || log.findLastPiece().equals(Optional.of(last))
                || !last.time().isBefore(newest.name().taken());
        // The last piece shows a shipper where to continue, and shows the metric that there should be a log.
        long first = isInUse ? last.end().index() : Long.MAX_VALUE;
        for (var backup : kept) {
            if (uncontinued.contains(backup.name())
                    && log.listHistoriesOf(backup).contains(history)) {
                first = Math.min(first, StoredLog.findIndex(backup).orElse(0L) - StoredLog.LEADING_ENTRIES);
            }
        }
        if (!isInUse && last.time().isBefore(limit)) {
            return first;
        }
        for (var backup : kept) {
            var taken = backup.name().taken();
            boolean mayBeBase = log.listHistoriesOf(backup).contains(history)
                    || (StoredLog.getClusterId(backup).isEmpty()
                            && !taken.isBefore(history.start())
                            && !taken.isAfter(last.time()));
            if (mayBeBase) {
                var index = StoredLog.findIndex(backup);
                first = Math.min(first, index.orElse(0L) - StoredLog.LEADING_ENTRIES);
                if (index.isPresent()
                        && !taken.isAfter(limit)
                        && backup.determineIntegrityStatus() != IntegrityStatus.CHECK_FAILED) {
                    break;
                }
            }
        }
        // Without any backup, a log that began after the newest backup may belong to one that the listing has missed.
        return history.start().isAfter(newest.name().taken()) ? 0 : first;
    }
}
