package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.IntegrityStatus;
import dev.runbook.etcd.core.identity.ClusterId;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.commons.io.function.IOPredicate;

/**
 * Decides which pieces of a shipped log may be deleted: those that no remaining backup needs, and those that a verified
 * larger piece replaces. No decision rests on a gap, because a listing may miss an object that is written meanwhile.
 *
 * @param kept the backups that remain, newest first
 * @param retention the time before the newest backup that stays recoverable
 */
public record LogRetention(RecoverablePoints points, List<Backup> kept, Duration retention) {

    public record Decision(List<LogPiece> expired, Set<LogPiece> superseded) {}

    /**
     * Selects the pieces. A piece that is only an earlier version of an object replaces no other piece.
     *
     * @param isVerified tests whether a piece is intact and authentic
     */
    public Decision decide(Predicate<LogPiece> isEarlierVersion, IOPredicate<LogPiece> isVerified) throws IOException {
        var decision = new Decision(new ArrayList<>(), new LinkedHashSet<>());
        // The log after a backup whose writes later backups may lack never expires.
        var uncontinued = BackupRetention.listProtected(points.cluster());
        var drilled = listDrilledPieces();
        for (var pieces : points.listHistories()) {
            long firstNeeded = findFirstNeededIndex(Collections.max(pieces, LogPiece.BY_END), uncontinued);
            LogPiece cover = null;
            for (var piece : pieces) {
                if (piece.end().index() < firstNeeded && !drilled.contains(piece)) {
                    decision.expired().add(piece);
                } else if (cover != null && cover.supersedes(piece) && isVerified.test(cover)) {
                    decision.superseded().add(piece);
                } else if (!isEarlierVersion.test(piece)
                        && (cover == null || piece.end().index() >= cover.end().index() || cover.supersedes(piece))) {
                    cover = piece;
                }
            }
        }
        return decision;
    }

    /** Returns the pieces that the last drill has replayed. The later ones expire, or a single drill would keep them forever. */
    private Set<LogPiece> listDrilledPieces() {
        var backup = points.cluster().findLastDrilled().filter(kept::contains);
        if (backup.isEmpty()) {
            return Set.of();
        }
        var drill = ClusterBackups.findLastDrill(backup.get()).orElseThrow();
        var pieces = points.listPiecesFrom(backup.get());
        long end = pieces.stream()
                .filter(piece -> !piece.time().isBefore(drill))
                .mapToLong(piece -> piece.end().index())
                .min()
                .orElse(Long.MAX_VALUE);
        return pieces.stream()
                .filter(piece -> piece.start().index() < end || piece.end().index() == end)
                .collect(Collectors.toSet());
    }

    /** Returns whether the retention deletes more than the pieces that no backup leads to. */
    public boolean shortensPeriods() throws IOException {
        return countExpired() > new LogRetention(points, kept, ChronoUnit.CENTURIES.getDuration()).countExpired();
    }

    private int countExpired() throws IOException {
        return decide(_ -> false, _ -> false).expired().size();
    }

    /** Returns whether the earlier versions of an expired piece may go. A recent piece may have expired only because somebody has hidden its backup. */
    public boolean isOld(LogPiece piece) {
        return points.findNewestBase()
                .filter(newest -> piece.time().isBefore(newest.name().taken().minus(retention)))
                .isPresent();
    }

    /** A backup keeps the log up to the next one, until that next backup is older than the retention. */
    private long findFirstNeededIndex(LogPiece last, Set<BackupName> uncontinued) {
        var history = last.history();
        var newest = points.findNewestBase().filter(kept::contains).orElse(null);
        if (newest == null) {
            return 0;
        }
        var limit = newest.name().taken().minus(retention);
        boolean isInUse = points.listHistoriesOf(newest).contains(history)
                || points.findLastPiece().equals(Optional.of(last))
                || !last.time().isBefore(newest.name().taken());
        // The last piece shows a shipper where to continue, and shows the metric that there should be a log.
        long first = isInUse ? last.end().index() : Long.MAX_VALUE;
        for (var backup : kept) {
            if (uncontinued.contains(backup.name())
                    && points.listHistoriesOf(backup).contains(history)) {
                first = Math.min(first, backup.findIndex().orElse(0L) - RecoverablePoints.LEADING_ENTRIES);
            }
        }
        if (!isInUse && last.time().isBefore(limit)) {
            return first;
        }
        for (var backup : kept) {
            var taken = backup.name().taken();
            boolean mayBeBase = points.listHistoriesOf(backup).contains(history)
                    || (backup.clusterId().equals(ClusterId.UNKNOWN)
                            && !taken.isBefore(history.start())
                            && !taken.isAfter(last.time()));
            if (mayBeBase) {
                var index = backup.findIndex();
                first = Math.min(first, index.orElse(0L) - RecoverablePoints.LEADING_ENTRIES);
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
