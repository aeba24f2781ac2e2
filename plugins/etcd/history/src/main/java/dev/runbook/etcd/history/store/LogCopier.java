package dev.runbook.etcd.history.store;

import static java.util.stream.Collectors.toMap;

import com.google.common.collect.Lists;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.backup.StreamDigest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Copies pieces of a shipped log unchanged to another store, and reads each copy back. */
public final class LogCopier {
    private static final int CONCURRENT_COPIES = 16;

    private final BackupStore from;
    private final BackupStore to;
    private final StoredLog log;
    private final List<LogPiece> pieces;
    private final Map<String, Long> destinationSizes;

    /**
     * The pieces that were copied.
     *
     * @param failures one sentence for each piece whose entries the destination still lacks
     */
    public record Result(int pieces, long bytes, List<String> failures) {}

    /** Selects the log after one backup, or else the whole log. */
    public LogCopier(BackupStore from, BackupStore to, StoredLog log, Optional<Backup> base) throws IOException {
        this.from = from;
        this.to = to;
        this.log = log;
        long firstIndex = base.flatMap(StoredLog::findIndex).orElse(0L) - StoredLog.LEADING_ENTRIES;
        pieces = base
                .map(log::listPiecesOf)
                .orElseGet(() ->
                        log.histories().values().stream().flatMap(List::stream).toList())
                .stream()
                .filter(piece -> piece.end().index() >= firstIndex)
                .toList();
        destinationSizes = pieces.isEmpty()
                ? Map.of()
                : to.list(log.resolveName(LogPiece.DIRECTORY)).stream()
                        .collect(toMap(StoredObject::name, StoredObject::size));
    }

    public boolean isEmpty() {
        return pieces.isEmpty();
    }

    /** Returns whether a piece that the destination lacks is not encrypted. */
    public boolean hasUnencryptedPiece() {
        return listMissing().stream().anyMatch(piece -> !piece.encrypted());
    }

    private List<LogPiece> listMissing() {
        return pieces.stream()
                .filter(piece -> destinationSizes.getOrDefault(log.resolveName(piece), -1L) < piece.size())
                .toList();
    }

    /** Copies the oldest pieces first, so that an interrupted copy is a shorter log. */
    public Result copy() throws IOException {
        var missing = listMissing();
        var failed = new LinkedHashMap<LogPiece, IOException>();
        for (var batch : Lists.partition(missing, CONCURRENT_COPIES)) {
            for (var result : NodeSet.runInParallel(batch, this::tryCopy).entrySet()) {
                var failure = result.getValue().orElse(null);
                if (failure != null && !isFaultOfPiece(failure)) {
                    throw failure;
                } else if (failure != null) {
                    failed.put(result.getKey(), failure);
                }
            }
        }
        for (var name : log.listRecords()) {
            if (!pieces.isEmpty() && !destinationSizes.containsKey(name)) {
                to.put(name, new byte[0]);
            }
        }
        var failures = new ArrayList<String>();
        failed.forEach((piece, failure) -> {
            // Pruning deletes the small pieces that a larger one replaces, perhaps during this copy.
            if (pieces.stream()
                    .noneMatch(other -> other.history().equals(piece.history())
                            && other.supersedes(piece)
                            && !failed.containsKey(other))) {
                failures.add("cannot copy " + log.resolveName(piece) + ": " + failure.getMessage());
            }
        });
        var copied =
                missing.stream().filter(piece -> !failed.containsKey(piece)).toList();
        return new Result(
                copied.size(), copied.stream().mapToLong(LogPiece::size).sum(), failures);
    }

    private static boolean isFaultOfPiece(IOException failure) {
        return failure instanceof BackupCryptoException
                || (failure instanceof BackupStoreException refusal
                        && (refusal.kind() == BackupStoreException.FailureKind.MISSING
                                || refusal.kind() == BackupStoreException.FailureKind.UNREADABLE));
    }

    private Optional<IOException> tryCopy(LogPiece piece) {
        var name = log.resolveName(piece);
        try {
            if (destinationSizes.containsKey(name)) {
                throw LogPiece.createDamageError(
                        to.url() + " has a truncated object with that name, which will not be overwritten");
            }
            var sent = new StreamDigest();
            try (var upload = to.create(name)) {
                log.copyObject(from, piece, sent.wrapStream(upload.outputStream()));
                upload.publish();
            }
            var stored = new StreamDigest();
            try (var copy = to.read(name)) {
                copy.transferTo(stored.wrapStream(OutputStream.nullOutputStream()));
            }
            if (!stored.sha256().equals(sent.sha256())) {
                throw BackupStoreException.forCorruptData(
                        to.url() + "/" + name + " does not match the uploaded data",
                        "delete that object, then try again");
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(e);
        }
    }
}
