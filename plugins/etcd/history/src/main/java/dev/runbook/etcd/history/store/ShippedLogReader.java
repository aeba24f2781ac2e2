package dev.runbook.etcd.history.store;

import dev.runbook.engine.crypto.DecodingStreams;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.cluster.wal.UnlinkedFile;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ShippedLog;
import dev.runbook.etcd.core.wal.CommittedLogWriter;
import dev.runbook.etcd.core.wal.LogGapException;
import dev.runbook.etcd.core.wal.WriteAheadLog;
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
final class ShippedLogReader implements ShippedLog {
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
    ShippedLogReader(BackupAccess access, String url, StoredLog log, Backup base, RecoveryTarget target) {
        this.access = access;
        this.url = url;
        this.log = log;
        this.base = base;
        this.target = target;
        end = base.name().taken();
    }

    @Override
    public String location() {
        return url.replaceFirst("\\?.*", "");
    }

    @Override
    public long clusterId() {
        var id = StoredLog.getClusterId(base);
        return id.matches("\\p{XDigit}{1,16}") ? Long.parseUnsignedLong(id, 16) : 0;
    }

    @Override
    public boolean hasTarget() {
        return log.findPeriod(base)
                .map(StoredLog.Period::window)
                .filter(window -> switch (target) {
                    case RecoveryTarget.Revision(var revision) ->
                        window.firstRevision() <= revision && revision <= window.lastRevision();
                    case RecoveryTarget.Time(var time) -> window.start().isBefore(time) && time.isBefore(window.end());
                    case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> false;
                })
                .isPresent();
    }

    @Override
    public boolean hasEntriesAfter(long index) {
        return log.listPiecesOf(base).stream().anyMatch(piece -> piece.end().index() > index);
    }

    @Override
    public Optional<Instant> findLaterHistory() {
        return log.findHistoryAfter(base);
    }

    @Override
    public Instant end() {
        return end;
    }

    @Override
    public List<String> failures() {
        return Stream.concat(failures.stream(), log.describeFailures().stream()).toList();
    }

    @Override
    public WriteAheadLog readFrom(long index) throws IOException {
        var known = joined.get(index);
        if (known == null) {
            try (var store = access.openStore(url)) {
                var pieces = log.listPiecesOf(base);
                long start = pieces.isEmpty()
                        ? index
                        : Math.min(index, pieces.getFirst().start().index());
                var leading = log.listChain(base, Math.max(start, index - StoredLog.LEADING_ENTRIES));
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
            var writer =
                    new CommittedLogWriter(new BufferedOutputStream(file.output(), 1 << 16), clusterId(), afterIndex);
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
        for (var piece : log.listChain(base, writer.lastIndex())) {
            try {
                append(store, piece, writer);
            } catch (IOException e) {
                log.handleFailure(store, piece, e);
                return false;
            }
            if (piece.end().index() >= baseIndex
                    && piece.time().isAfter(end)
                    && piece.time().isBefore(Instant.now())) {
                end = piece.time();
            }
            if (piece.end().index() >= baseIndex && hasReachedTarget(piece)) {
                break;
            }
        }
        return true;
    }

    private boolean hasReachedTarget(LogPiece piece) {
        return switch (target) {
            case RecoveryTarget.Revision(var revision) -> piece.revision() > revision;
            // The times in the entries come from other clocks.
            case RecoveryTarget.Time(var time) -> piece.time().isAfter(time.plusSeconds(300));
            case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> false;
        };
    }

    private void append(BackupStore store, LogPiece piece, CommittedLogWriter writer) throws IOException {
        try (var file = new UnlinkedFile()) {
            log.download(store, piece, file.output());
            var content = new BufferedInputStream(
                    Channels.newInputStream(file.channel().position(0)));
            content.mark(64);
            if (base.isEncrypted()
                    && access.readAllowedSigners().isEmpty()
                    && !DecodingStreams.hasAgeHeader(content.readNBytes(64))) {
                throw LogPiece.createDamageError("it is not encrypted, but the backup is");
            }
            content.reset();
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
        var newest = log.findNewestPiece(base, firstIndex, lastIndex);
        while (newest.isPresent() && !log.check(store, List.of(newest.get()))) {
            newest = log.findNewestPiece(base, firstIndex, lastIndex);
        }
        end = newest.map(LogPiece::time).filter(end::isBefore).orElse(end);
    }
}
