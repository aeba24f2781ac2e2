package dev.runbook.etcd.history.shipping;

import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.core.wal.LogGapException;
import dev.runbook.etcd.core.wal.RaftEntry;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.LogPiece.Position;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.apache.commons.io.function.IORunnable;
import org.jspecify.annotations.Nullable;

/**
 * Extends one history in the store. Accepts only entries that continue the last piece, which the source must show by
 * supplying the last entry of that piece again. An instance cannot be extended after a failure.
 */
final class LogAppender implements AutoCloseable {
    /**
     * The end of a history, with the meanings that {@link LogPiece} gives these values.
     *
     * @param position has no fingerprint if the history has only its backup
     */
    record End(LogPiece.History history, Position position, long revision, Instant time) {
        static End of(LogPiece last) {
            return new End(last.history(), last.end(), last.revision(), last.time());
        }
    }

    private final ShippingTarget target;
    private End published;
    private Position position;
    private boolean isContinued;
    private @Nullable LogPieceWriter piece;

    /** Has the entries of all pieces since the last merge. The shipper cannot decrypt those pieces. */
    private @Nullable LogPieceWriter merged;

    private int mergedPieces;
    private List<SampledWrite> samples = List.of();

    LogAppender(ShippingTarget target, End end) {
        this.target = target;
        published = end;
        position = end.position();
        isContinued = position.fingerprint() == 0;
    }

    End published() {
        return published;
    }

    long lastIndex() {
        return position.index();
    }

    boolean hasNewEntries() {
        return piece != null;
    }

    void append(RaftEntry entry) throws IOException {
        long index = entry.index();
        if (index == position.index()) {
            var found = Position.of(entry);
            if (position.fingerprint() != 0 && !position.equals(found)) {
                throw new LogGapException.DivergedException("the entry " + index + " differs from the shipped entry");
            }
            position = found;
            isContinued = true;
        } else if (index > position.index()) {
            if (index != position.index() + 1 || !isContinued) {
                throw new LogGapException("the entries after Raft index " + position.index() + " are missing");
            }
            piece = piece == null ? new LogPieceWriter(target, published.history(), position) : piece;
            merged = merged == null ? new LogPieceWriter(target, published.history(), position) : merged;
            piece.append(entry);
            merged.append(entry);
            position = Position.of(entry);
        }
    }

    void requireContinued() throws LogGapException {
        if (!isContinued) {
            throw new LogGapException("the shipped entry " + position.index() + " is missing");
        }
    }

    /** Uploads the new entries, or a heartbeat if there are none. */
    void publish(long revision, Instant time, List<SampledWrite> writes) throws IOException {
        samples = writes;
        requireContinued();
        mergedPieces += piece == null ? 0 : 1;
        try (var writer = piece == null ? new LogPieceWriter(target, published.history(), position) : piece) {
            piece = null;
            published = End.of(writer.publish(position, Math.max(revision, published.revision()), time, writes));
        }
    }

    /** Returns the upload of one piece that replaces the small pieces since the last call. The caller must run it, on any thread. */
    IORunnable takeMergedPiece() {
        var writer = merged;
        var end = published;
        var writes = samples;
        boolean isUseful =
                mergedPieces > 1 && position.index() == end.position().index();
        merged = null;
        mergedPieces = 0;
        return () -> {
            try (writer) {
                if (writer != null && isUseful) {
                    writer.publish(end.position(), end.revision(), end.time(), writes);
                }
            }
        };
    }

    @Override
    public void close() throws IOException {
        try (var _ = piece;
                var _ = merged) {
            piece = null;
            merged = null;
        }
    }
}
