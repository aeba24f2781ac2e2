package dev.runbook.etcd.history.store;

import com.google.common.math.LongMath;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.BackupStoreException.FailureKind;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.core.copies.SampledWrite;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LogPiece;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.commons.io.input.TeeInputStream;

/** The shipped log of one cluster, as a listing of the store and the pieces that were read since show it. Not thread-safe. */
public final class StoredLog {
    /** The bytes of the newest pieces that an interactive command reads back. */
    public static final long CHECKED_BYTES = 64 << 20;

    /** The time between two calls of {@link #audit}. It leaves time to report or repair damage within an hour. */
    public static final Duration AUDIT_INTERVAL = Duration.ofMinutes(45);

    /** The audits of one day. */
    private static final int MAX_AUDIT_SHARES = 32;

    /** A request counts as at least this many bytes. */
    private static final long MIN_CHECKED_BYTES = 64 << 10;

    private final StoreSource source;
    private final String directory;
    private final Set<LogPiece> pieces = new LinkedHashSet<>();
    private final Set<String> otherNames = new TreeSet<>();

    /** The reason for each piece, which is empty if the piece was deleted after it was listed. */
    private final Map<LogPiece, String> unusable = new LinkedHashMap<>();

    private final Set<LogPiece> verified = new HashSet<>();

    /** The pieces that were written or rewritten within two audit intervals, which allows for the clock of the store. */
    private final Set<LogPiece> recentlyWritten = new HashSet<>();

    /** The original versions of the pieces that were deleted or overwritten in a versioned bucket. */
    private final Map<LogPiece, StoredObject> earlierVersions = new HashMap<>();

    private RecoverablePoints points;
    private int unchecked;

    /** Creates a log that has not been listed yet. The methods take the store, because a log may outlive its connection. */
    StoredLog(StoreSource source, ClusterBackups cluster, String directory) {
        this.source = source;
        this.directory = directory.isEmpty() ? "" : directory + "/";
        points = new RecoverablePoints(cluster, pieces, Set.of(), otherNames, source.now());
    }

    /** Returns what can be recovered, as far as is known now. */
    public RecoverablePoints points() {
        return points;
    }

    private void update() {
        points = new RecoverablePoints(points.cluster(), pieces, unusable.keySet(), otherNames, source.now());
    }

    /** Adds the pieces that are in the store now. */
    StoredLog list(BackupStore store) throws IOException {
        var gone = new HashSet<>(pieces);
        for (var object : store.list(resolveName(LogPiece.DIRECTORY))) {
            var name = object.name().substring(directory.length());
            var piece = LogPiece.parse(name).orElse(null);
            if (piece == null) {
                otherNames.add(name);
            } else if (!gone.remove(piece) && pieces.add(piece) && object.size() < piece.size()) {
                unusable.put(piece, "it is truncated");
            } else if (object.modified().isAfter(source.now().minus(AUDIT_INTERVAL.multipliedBy(2)))) {
                recentlyWritten.add(piece);
            }
        }
        gone.removeAll(earlierVersions.keySet());
        gone.forEach(piece -> unusable.putIfAbsent(piece, ""));
        update();
        return this;
    }

    /** Adds the pieces that remain as earlier versions. Their names prove their content, so they are as good as any. */
    public void addEarlierVersions(BackupStore store) throws IOException {
        for (var version : store.listEarlierVersions(resolveName(LogPiece.DIRECTORY))) {
            var piece =
                    LogPiece.parse(version.name().substring(directory.length())).orElse(null);
            if (piece != null && earlierVersions.putIfAbsent(piece, version) == null) {
                unusable.remove(piece);
                pieces.add(piece);
            }
        }
        update();
    }

    boolean isEarlierVersion(LogPiece piece) {
        return earlierVersions.containsKey(piece);
    }

    String resolveName(String name) {
        return directory + name;
    }

    /** Writes an empty object that {@link RecoverablePoints} has named, unless it exists. */
    public void putMarker(BackupStore store, String name) throws IOException {
        if (otherNames.add(name)) {
            try {
                store.put(resolveName(name), new byte[0]);
            } catch (BackupStoreException e) {
                // Another thread or shipper has made the same finding since the listing.
                if (e.kind() != FailureKind.ALREADY_EXISTS) {
                    otherNames.remove(name);
                    throw e;
                }
            }
            update();
        }
    }

    boolean isMarkedAsDamaged(LogPiece piece) {
        return otherNames.contains(RecoverablePoints.nameDamage(piece));
    }

    /** Returns the number of the interval in which an audit at the given time falls. */
    public static long findAuditNumber(Instant time) {
        return time.getEpochSecond() / AUDIT_INTERVAL.toSeconds();
    }

    /**
     * Reads back every piece that a restore of the latest write needs, and marks the unusable ones in the store. The pieces of
     * earlier points can be much larger, so they are shared among the audits of up to a day, unless the listing shows a recent write.
     *
     * @param signers the keys of the present shipper. Earlier pieces may have been signed with another key.
     */
    public void audit(BackupStore store, Optional<AllowedSigners> signers) throws IOException {
        boolean isIntact = false;
        while (!isIntact) {
            isIntact = check(store, points.listPiecesOfLatest(), signers, /* acceptsOtherSigner= */ false);
        }
        checkMarkedPieces(store, 0);
        // Other pieces may take the place of a damaged one.
        do {
            isIntact = check(store, selectEarlierPieces(), signers, /* acceptsOtherSigner= */ true);
        } while (!isIntact);
        markDamagedPieces(store);
    }

    private List<LogPiece> selectEarlierPieces() {
        var earlier = points.listPiecesOfPeriods();
        points.listPiecesOfLatest().forEach(earlier::remove);
        // With powers of two, a piece keeps its turn when the number of shares changes.
        long shares = Math.min(
                MAX_AUDIT_SHARES,
                LongMath.ceilingPowerOfTwo(
                        1 + earlier.stream().mapToLong(StoredLog::computeCost).sum() / CHECKED_BYTES));
        long number = findAuditNumber(source.now());
        return earlier.stream()
                .filter(piece -> recentlyWritten.contains(piece)
                        || Math.floorMod(piece.hash().hashCode() - number, shares) == 0)
                .toList();
    }

    /** Records the pieces that a check has found to be unusable, because a later check may not read them again. */
    public void markDamagedPieces(BackupStore store) throws IOException {
        for (var failure : unusable.entrySet()) {
            if (!failure.getValue().isEmpty()) {
                putMarker(store, RecoverablePoints.nameDamage(failure.getKey()));
            }
        }
    }

    private static long computeCost(LogPiece piece) {
        return Math.max(MIN_CHECKED_BYTES, piece.size());
    }

    /** A marked piece may have been repaired, so the marker decides only for the pieces that exceed the limit. */
    private void checkMarkedPieces(BackupStore store, long maxBytes) throws IOException {
        long remaining = maxBytes;
        var selected = new ArrayList<LogPiece>();
        var marked = pieces.stream().filter(this::isMarkedAsDamaged).toList();
        for (var piece : marked.reversed()) {
            if (computeCost(piece) <= remaining) {
                remaining -= computeCost(piece);
                selected.add(piece);
            } else {
                unusable.putIfAbsent(piece, "it has failed an earlier check");
            }
        }
        if (selected.size() < marked.size()) {
            update();
        }
        check(store, selected);
    }

    /** Reads back the newest pieces of the periods, up to a number of bytes. A damaged piece then counts as missing. */
    public RecoverablePoints checkNewestPieces(BackupStore store, long maxBytes) throws IOException {
        checkMarkedPieces(store, maxBytes);
        long remaining = maxBytes;
        var selected = new ArrayList<LogPiece>();
        do {
            var needed = points.listPiecesOfPeriods();
            needed.removeAll(verified);
            selected.clear();
            for (var piece : needed) {
                long cost = computeCost(piece);
                if (cost <= remaining) {
                    remaining -= cost;
                    selected.add(piece);
                }
            }
            unchecked = needed.size() - selected.size();
        } while (!check(store, selected));
        return points;
    }

    /** Reads back pieces, unless that has been done, and returns whether all are intact and authentic. */
    boolean check(BackupStore store, List<LogPiece> wanted) throws IOException {
        return check(store, wanted, source.signers(), /* acceptsOtherSigner= */ false);
    }

    private boolean check(
            BackupStore store, List<LogPiece> wanted, Optional<AllowedSigners> signers, boolean acceptsOtherSigner)
            throws IOException {
        var remaining = new LinkedHashSet<>(wanted);
        remaining.removeIf(piece -> verified.contains(piece) || unusable.containsKey(piece));
        var failures = ObjectRequests.run(List.copyOf(remaining), piece -> {
            try (var stored = open(store, piece)) {
                piece.verify(stored, signers, OutputStream.nullOutputStream());
            } catch (BackupCryptoException e) {
                if (!acceptsOtherSigner || e.kind() != BackupCryptoException.FailureKind.UNTRUSTED) {
                    throw e;
                }
            }
        });
        remaining.removeAll(failures.keySet());
        verified.addAll(remaining);
        if (!failures.isEmpty()) {
            markUnusable(store, failures);
        }
        return verified.containsAll(wanted);
    }

    /** Copies the content of a piece, and returns its samples. Throws unless the piece is intact and authentic. */
    List<SampledWrite> download(BackupStore store, LogPiece piece, OutputStream content) throws IOException {
        try (var stored = open(store, piece)) {
            return piece.verify(stored, source.signers(), content);
        }
    }

    /** Like {@link #download}, but copies the whole object. */
    void copyObject(BackupStore store, LogPiece piece, OutputStream target) throws IOException {
        try (var stored = new TeeInputStream(open(store, piece), target)) {
            piece.verify(stored, source.signers(), OutputStream.nullOutputStream());
        }
    }

    private InputStream open(BackupStore store, LogPiece piece) throws IOException {
        var version = earlierVersions.get(piece);
        return version == null ? store.read(resolveName(piece.name())) : store.readVersion(version);
    }

    /** Stops using pieces that are damaged, unreadable or gone. */
    void markUnusable(BackupStore store, Map<LogPiece, IOException> failures) throws IOException {
        // Pruning may have replaced small pieces with a large one since the listing.
        if (failures.values().stream()
                .anyMatch(failure -> BackupStoreException.hasKind(failure, FailureKind.MISSING))) {
            list(store);
        }
        failures.forEach((piece, failure) -> unusable.putIfAbsent(piece, String.valueOf(failure.getMessage())));
        update();
    }

    /** Describes the first few pieces that cannot be used, and the number of the others. */
    public List<String> describeFailures() {
        var failures = new ArrayList<String>();
        unusable.forEach((piece, reason) -> {
            if (!reason.isEmpty()) {
                failures.add(resolveName(piece.name()) + " cannot be used: " + reason);
            }
        });
        int omitted = failures.size() - 3;
        if (omitted > 0) {
            failures.subList(3, failures.size()).clear();
            failures.add(CountFormatter.format(omitted, "more piece") + " of the log cannot be used");
        }
        return failures;
    }

    /** Describes everything that limits the periods, after {@link #checkNewestPieces}. */
    public List<String> listWarnings() {
        var warnings = new ArrayList<>(describeFailures());
        warnings.addAll(points.listWarnings());
        if (unchecked > 0) {
            warnings.add(CountFormatter.format(unchecked, "piece") + " of the log " + (unchecked == 1 ? "was" : "were")
                    + " checked only by name and size");
        }
        return warnings;
    }
}
