package dev.runbook.etcd.history.store;

import dev.runbook.engine.crypto.FileFormat;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.cluster.wal.UnlinkedFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LogOrigin;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.ReplayWindowFinder;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.wal.CommittedLogWriter;
import dev.runbook.etcd.core.wal.LogGapException;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Downloads the pieces after one backup, and joins them in a temporary file that has no name. Not thread-safe. */
public final class ShippedLog {
    private final BackupAccess access;
    private final String url;
    private final StoredLog log;
    private final Backup base;
    private final RecoveryTarget target;
    private final List<String> failures = new ArrayList<>();
    private final Map<Long, WriteAheadLog> joined = new HashMap<>();
    private Instant end;

    /** The fingerprint of the last entry that was joined, or 0 before the first one. */
    private long fingerprint;

    /** Creates a reader that downloads no more than the target needs. */
    ShippedLog(BackupAccess access, String url, StoredLog log, Backup base, RecoveryTarget target) {
        this.access = access;
        this.url = url;
        this.log = log;
        this.base = base;
        this.target = target;
        end = base.name().taken();
    }

    /** Returns the URL of the store. */
    public String location() {
        return url.replaceFirst("\\?.*", "");
    }

    public LogSource toSource() {
        return LogSource.ofCommittedEntries(
                new LogOrigin.InStore(location()), Optional.empty(), base.clusterId(), this::readFrom);
    }

    /** Returns the points that this log reaches without the logs on the hosts. */
    public ReplayWindow findWindow(SnapshotFile.SnapshotContents snapshot)
            throws UnreachablePointException, InvalidSnapshotException {
        return ReplayWindowFinder.find(snapshot, List.of(toSource()), 1);
    }

    /** Returns whether the target is in this log, and a later history has begun. The hosts may then have other writes under the same revisions. */
    public boolean isEndedHistory() {
        return findLaterHistory().isPresent() && log.points().hasTarget(base, target);
    }

    public boolean hasEntriesAfter(long index) {
        return log.points().hasEntriesAfter(base, index);
    }

    /** Returns when the log of a later history began, as after a restore or a gap. */
    public Optional<Instant> findLaterHistory() {
        return log.points().findHistoryAfter(base);
    }

    /** Returns a time before which every acknowledged write is in the backup or in the entries that were read. */
    public Instant end() {
        return end;
    }

    /** Describes the objects that could not be read so far. */
    public List<String> failures() {
        return Stream.concat(failures.stream(), log.describeFailures().stream()).toList();
    }

    private WriteAheadLog readFrom(long index) throws IOException {
        var known = joined.get(index);
        if (known == null) {
            try (var store = access.openStore(url)) {
                var pieces = log.points().listPiecesOf(base);
                long start = pieces.isEmpty()
                        ? index
                        : Math.min(index, pieces.getFirst().start().index());
                var leading = log.points().listChain(base, Math.max(start, index - RecoverablePoints.LEADING_ENTRIES));
                known = leading.isEmpty()
                        ? null
                        : join(store, leading.getFirst().start().index(), index);
                if (known == null || known.lastSpan().lastIndex() < index) {
                    known = join(store, index, index);
                }
            }
            joined.put(index, known);
        }
        return known;
    }

    private WriteAheadLog join(BackupStore store, long afterIndex, long baseIndex) throws IOException {
        fingerprint = 0;
        try (var file = new UnlinkedFile()) {
            var writer = new CommittedLogWriter(
                    new BufferedOutputStream(file.output(), 1 << 16),
                    base.clusterId().value(),
                    afterIndex);
            try {
                boolean isDone = false;
                while (!isDone) {
                    isDone = appendChain(store, writer, baseIndex);
                }
                dateEnd(store, baseIndex, writer.lastIndex());
            } catch (BackupStoreException e) {
                // The entries so far are usable, and the names of the other pieces show that they are not the last.
                failures.add(e.getMessage() + "; " + e.hint());
            }
            writer.finish();
            return new WriteAheadLog(List.of(new WriteAheadLog.Segment(location(), file.map())));
        }
    }

    /** Returns false if a piece has turned out to be unusable, so that other pieces must be tried. */
    private boolean appendChain(BackupStore store, CommittedLogWriter writer, long baseIndex) throws IOException {
        for (var piece : log.points().listChain(base, writer.lastIndex())) {
            try {
                append(store, piece, writer);
            } catch (IOException e) {
                ObjectRequests.requireFaultOfObject(e);
                log.markUnusable(store, Map.of(piece, e));
                return false;
            }
            if (piece.end().index() >= baseIndex
                    && piece.time().isAfter(end)
                    && piece.time().isBefore(Instant.now())) {
                end = piece.time();
            }
            // The times in the entries come from other clocks.
            if (piece.end().index() >= baseIndex
                    && target.isBefore(piece.revision(), piece.time().minus(RecoverablePoints.CLOCK_TOLERANCE))) {
                break;
            }
        }
        return true;
    }

    private void append(BackupStore store, LogPiece piece, CommittedLogWriter writer) throws IOException {
        try (var file = new UnlinkedFile()) {
            log.download(store, piece, file.output());
            var content = new BufferedInputStream(
                    Channels.newInputStream(file.channel().position(0)));
            if (base.isEncrypted()
                    && access.readAllowedSigners().isEmpty()
                    && FileFormat.detect(content) != FileFormat.AGE) {
                throw LogPiece.createDamageError("it is not encrypted, but the backup is");
            }
            if (piece.start().index() == writer.lastIndex()) {
                requireSameHistory(piece.start().fingerprint());
            }
            piece.readEntries(content, access.readAgeIdentities(), entry -> {
                if (entry.index() == writer.lastIndex()) {
                    requireSameHistory(entry.computeFingerprint());
                } else if (entry.index() > writer.lastIndex()) {
                    fingerprint = entry.computeFingerprint();
                    writer.append(entry);
                }
            });
        }
    }

    private void requireSameHistory(long other) throws LogGapException {
        if (fingerprint != 0 && other != 0 && fingerprint != other) {
            throw new LogGapException("it does not continue the earlier pieces");
        }
    }

    private void dateEnd(BackupStore store, long firstIndex, long lastIndex) throws IOException {
        var newest = log.points().findNewestPiece(base, firstIndex, lastIndex);
        while (newest.isPresent() && !log.check(store, List.of(newest.get()))) {
            newest = log.points().findNewestPiece(base, firstIndex, lastIndex);
        }
        end = newest.map(LogPiece::time).filter(end::isBefore).orElse(end);
    }
}
