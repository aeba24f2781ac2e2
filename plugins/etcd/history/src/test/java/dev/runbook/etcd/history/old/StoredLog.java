package dev.runbook.etcd.history.old;

import com.google.common.collect.Maps;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.engine.crypto.BackupCryptoException;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupManifest;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupPart;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.backup.store.StoredObject;
import dev.runbook.etcd.core.wal.LogGapException;
import dev.runbook.etcd.history.old.LogPiece.History;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.commons.io.input.TeeInputStream;

/**
 * The shipped log of one cluster, as one listing of the store shows it. The periods that are reported, the restores and
 * the pruning all follow the pieces by the rules of this class. Not thread-safe.
 */
public final class StoredLog {
    /** The bytes of the newest pieces that an interactive command, or the shipper's hourly check, reads back. */
    public static final long CHECKED_BYTES = 64 << 20;

    /** The entries before a backup with which a restore tests that the log leads up to that backup. */
    static final int LEADING_ENTRIES = 1000;

    /** The allowed skew between the clocks of the shipper, of the machine that takes backups, and of this machine. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    /** A request counts as at least this many bytes. */
    private static final long MIN_CHECKED_BYTES = 64 << 10;

    private static final int CONCURRENT_READS = 16;

    /** Begins the name of an empty object. The rest is the second in which a shipper found keys that no backup had. */
    private static final String MISSING_KEYS = LogPiece.DIRECTORY + "missing-keys-";

    /** The name prefix of an empty marker object, which records that the cluster has overwritten the last shipped entry of a history. */
    private static final String DIVERGED = LogPiece.DIRECTORY + "diverged-";

    /**
     * The writes that the log has after a backup.
     *
     * @param revision the last revision, or 0 without a log
     * @param diverged whether a shipper has found that the cluster has other entries instead, and has not begun the
     *     next history yet
     */
    public record LoggedWrites(long revision, boolean diverged) {
        public static final LoggedWrites NONE = new LoggedWrites(0, false);
    }

    /**
     * The points that one backup and the log after it can restore.
     *
     * @param lastIndex the last entry that the pieces reach without a gap
     */
    public record Period(Backup base, RecoverableWindow window, long lastIndex) {}

    private final String directory;
    private final List<Backup> backups;
    private final BackupSides sides;
    private final Optional<AllowedSigners> signers;
    private final Instant latestTime;
    private final NavigableMap<History, List<LogPiece>> histories =
            new TreeMap<>(Comparator.comparing(History::start).thenComparing(History::clusterId));

    /** The reason for each piece, which is empty if the piece was deleted after it was listed. */
    final Map<LogPiece, String> unusable = new LinkedHashMap<>();

    private final Set<LogPiece> verified = new HashSet<>();

    /** The original versions of the pieces that were deleted or overwritten in a versioned bucket. */
    private final Map<LogPiece, StoredObject> earlierVersions = new HashMap<>();

    private final NavigableSet<Instant> missingKeys = new TreeSet<>();

    private final Set<String> divergences = new TreeSet<>();

    private int unchecked;

    private StoredLog(String directory, List<Backup> backups, Optional<AllowedSigners> signers, Instant now) {
        this.directory = directory.isEmpty() ? "" : directory + "/";
        this.backups = backups.stream().filter(backup -> !backup.futureDated()).toList();
        this.sides = new BackupSides(backups, List.of());
        this.signers = signers;
        latestTime = now.plus(CLOCK_TOLERANCE);
    }

    /** Reads the backups and lists the log in the directory of one cluster. */
    public static StoredLog read(BackupStore store, Optional<AllowedSigners> signers, Instant now) throws IOException {
        var log = new StoredLog("", BackupSides.readBackups(store, signers, now), signers, now);
        log.list(store);
        return log;
    }

    /** Lists the log of a cluster whose backups have been read. */
    public static StoredLog read(
            BackupStore store, ClusterBackupCatalog cluster, Optional<AllowedSigners> signers, Instant now)
            throws IOException {
        var directory =
                cluster.backups().isEmpty() ? "" : cluster.backups().getFirst().directory();
        var log = new StoredLog(directory, cluster.backups(), signers, now);
        if (!cluster.backups().isEmpty()) {
            log.list(store);
        }
        return log;
    }

    /** Lists the log in the directory of a backup, without reading the other backups. */
    public static StoredLog read(BackupStore store, Backup backup, Optional<AllowedSigners> signers, Instant now)
            throws IOException {
        return read(store, new ClusterBackupCatalog(backup.name().cluster(), List.of(backup), List.of()), signers, now);
    }

    /** Adds the pieces that are in the store now. A piece that has gone still shows how far its history went. */
    private void list(BackupStore store) throws IOException {
        var gone = new HashSet<LogPiece>();
        histories.values().forEach(gone::addAll);
        for (var object : store.list(directory + LogPiece.DIRECTORY)) {
            var name = object.name().substring(directory.length());
            if (name.startsWith(MISSING_KEYS) && name.matches(MISSING_KEYS + "\\d{1,12}")) {
                missingKeys.add(Instant.ofEpochSecond(Long.parseLong(name.substring(MISSING_KEYS.length()))));
            }
            if (name.startsWith(DIVERGED)) {
                divergences.add(name);
            }
            var piece = LogPiece.parse(name).orElse(null);
            if (piece != null && !gone.remove(piece)) {
                histories
                        .computeIfAbsent(piece.history(), _ -> new ArrayList<>())
                        .add(piece);
                if (object.size() < piece.size()) {
                    unusable.put(piece, "it is truncated");
                }
            }
        }
        gone.removeAll(earlierVersions.keySet());
        gone.forEach(piece -> unusable.putIfAbsent(piece, ""));
        histories.values().forEach(pieces -> pieces.sort(LogPiece.BY_RANGE));
    }

    /** Adds the pieces that remain as earlier versions. Their names prove their content, so they are as good as any. */
    public void addEarlierVersions(BackupStore store) throws IOException {
        var known = new HashSet<LogPiece>();
        histories.values().forEach(known::addAll);
        for (var version : store.listEarlierVersions(directory + LogPiece.DIRECTORY)) {
            var piece =
                    LogPiece.parse(version.name().substring(directory.length())).orElse(null);
            if (piece != null && earlierVersions.putIfAbsent(piece, version) == null) {
                unusable.remove(piece);
                if (known.add(piece)) {
                    histories
                            .computeIfAbsent(piece.history(), _ -> new ArrayList<>())
                            .add(piece);
                }
            }
        }
        histories.values().forEach(pieces -> pieces.sort(LogPiece.BY_RANGE));
    }

    boolean isEarlierVersion(LogPiece piece) {
        return earlierVersions.containsKey(piece);
    }

    /** Returns whether a check of a piece shows who wrote it, unless the backups do not show that either. */
    public boolean canAuthenticate() {
        return signers.isPresent()
                || backups.stream().flatMap(backup -> backup.parts().stream()).noneMatch(BackupPart::signed);
    }

    public boolean isEmpty() {
        return histories.isEmpty();
    }

    /** Returns the backups, newest first. */
    public List<Backup> backups() {
        return backups;
    }

    public BackupSides sides() {
        return sides;
    }

    /** Returns the pieces of each history, ordered by their ranges. The history that began first comes first. */
    NavigableMap<History, List<LogPiece>> histories() {
        return Collections.unmodifiableNavigableMap(histories);
    }

    String resolveName(LogPiece piece) {
        return resolveName(piece.name());
    }

    String resolveName(String name) {
        return directory + name;
    }

    /** Returns the names of the objects behind {@link #findMissingKeys} and {@link #recordDivergence}. */
    List<String> listRecords() {
        return Stream.concat(
                        missingKeys.stream().map(time -> MISSING_KEYS + time.getEpochSecond()), divergences.stream())
                .map(this::resolveName)
                .toList();
    }

    private static String formatDivergenceName(History history) {
        return DIVERGED + history.start().getEpochSecond() + "-" + history.clusterId();
    }

    /** Records a loss that revisions cannot show, because the cluster may have passed the end of the history again. */
    public void recordDivergence(BackupStore store, History history) throws IOException {
        var name = formatDivergenceName(history);
        if (divergences.add(name)) {
            store.put(resolveName(name), new byte[0]);
        }
    }

    private boolean hasDiverged(History history) {
        return divergences.contains(formatDivergenceName(history));
    }

    public LoggedWrites describeWritesAfter(Backup backup) {
        return findPeriod(backup)
                .map(period -> new LoggedWrites(
                        period.window().lastRevision(),
                        listHistoriesOf(backup).stream().anyMatch(this::hasDiverged)
                                && findHistoryAfter(backup).isEmpty()))
                .orElse(LoggedWrites.NONE);
    }

    /** Returns whether the cluster is known to have lost the entries of a log piece, even if it has since passed their revision. */
    boolean isLost(LogPiece piece, Backup backup) {
        return hasDiverged(piece.history()) || precedesOpenLoss(backup);
    }

    /** Returns the last shipped entry of the history that a backup belongs to. */
    public Optional<EndOfLog> findEndOfHistory(Backup backup) {
        return Optional.of(listPiecesOf(backup))
                .filter(pieces -> !pieces.isEmpty())
                .map(StoredLog::findLast)
                .map(piece -> piece.toEndOfLog(hasDiverged(piece.history())));
    }

    /** Returns the last piece, usable or not, if it has entries that a backup lacks. */
    Optional<LogPiece> findLastPieceAfter(Backup backup) {
        // The history after a loss lacks the writes of the earlier log, so it cannot stand for them.
        var later = findHistoryAfter(backup).filter(_ -> !precedesOpenLoss(backup));
        var pieces = histories.entrySet().stream()
                .filter(history -> later.equals(Optional.of(history.getKey().start())))
                .flatMap(history -> history.getValue().stream())
                .toList();
        if (later.isEmpty()) {
            pieces = listPiecesOf(backup).stream()
                    .filter(piece -> piece.end().index() > findIndex(backup).orElse(0L))
                    .toList();
        }
        return pieces.isEmpty() ? Optional.empty() : Optional.of(findLast(pieces));
    }

    private boolean precedesOpenLoss(Backup backup) {
        return new ClusterBackupCatalog("", backups, List.of())
                .findLossOfNewestBackup("")
                .filter(loss -> loss.earlier().contains(backup.name().baseName()))
                .isPresent();
    }

    /** Returns the piece of the last history that reaches furthest, which a shipper continues. */
    public Optional<LogPiece> findLastPiece() {
        return histories.descendingMap().entrySet().stream()
                .filter(history -> !history.getKey().start().isAfter(latestTime))
                .findFirst()
                .map(history -> findLast(history.getValue()));
    }

    static LogPiece findLast(List<LogPiece> pieces) {
        return Collections.max(
                pieces,
                Comparator.comparingLong((LogPiece piece) -> piece.end().index())
                        .thenComparing(LogPiece::time));
    }

    /** Returns the backup with which a restore of the latest write begins. */
    public Optional<Backup> findNewestBase() {
        return backups.stream()
                .filter(backup -> sides.isCurrent(backup) && findIndex(backup).isPresent())
                .findFirst();
    }

    /** Returns the last entry that a complete snapshot has applied. Backups of earlier versions do not record it. */
    public static Optional<Long> findIndex(Backup backup) {
        return backup.findSnapshotContent()
                .filter(_ -> backup.hasCompleteSnapshot())
                .flatMap(BackupManifest.Snapshot::raftIndex);
    }

    public static String getClusterId(Backup backup) {
        return backup.findSnapshotContent()
                .map(BackupManifest.Snapshot::clusterId)
                .orElse("");
    }

    /**
     * Returns the histories that were being shipped when a backup was taken. There are several if shippers have started
     * at the same time. A restore confirms by the content that the log leads up to the backup.
     */
    List<History> listHistoriesOf(Backup backup) {
        var taken = backup.name().taken();
        var found = new ArrayList<History>();
        var tolerance = CLOCK_TOLERANCE;
        for (var history : histories.descendingMap().entrySet()) {
            if (history.getKey().clusterId().equals(getClusterId(backup))
                    && !history.getKey().start().isAfter(taken)) {
                if (!findLast(history.getValue()).time().plus(tolerance).isBefore(taken)
                        || history.getKey().start().equals(taken)) {
                    found.add(history.getKey());
                }
                tolerance = Duration.ZERO;
            }
        }
        return found;
    }

    /** Returns the pieces in the histories of a backup, including those that are unusable, ordered by their ranges. */
    List<LogPiece> listPiecesOf(Backup backup) {
        var pieces = new ArrayList<LogPiece>();
        listHistoriesOf(backup).forEach(history -> pieces.addAll(histories.getOrDefault(history, List.of())));
        pieces.sort(LogPiece.BY_RANGE);
        return pieces;
    }

    /** Returns the start of a history that began after a backup, unless that history is of an obsolete side. */
    Optional<Instant> findHistoryAfter(Backup backup) {
        for (var history : histories.descendingKeySet()) {
            if (history.start().isAfter(backup.name().taken())
                    && !history.start().isAfter(latestTime)
                    && backups.stream()
                            .noneMatch(base -> base.name().taken().equals(history.start()) && !sides.isCurrent(base))) {
                return Optional.of(history.start());
            }
        }
        return Optional.empty();
    }

    /** Returns few usable pieces that continue an entry up to the first gap. They may overlap. */
    List<LogPiece> listChain(Backup base, long index) {
        var chain = new ArrayList<LogPiece>();
        var remaining = new ArrayDeque<>(listPiecesOf(base));
        long reach = index;
        while (true) {
            LogPiece next = null;
            while (!remaining.isEmpty() && remaining.getFirst().start().index() <= reach) {
                var piece = remaining.removeFirst();
                if (piece.end().index() > (next == null ? reach : next.end().index()) && !unusable.containsKey(piece)) {
                    next = piece;
                }
            }
            if (next == null) {
                return chain;
            }
            chain.add(next);
            reach = next.end().index();
        }
    }

    /** Returns the usable piece with the latest time among those that end within a range of entries. */
    Optional<LogPiece> findNewestPiece(Backup base, long firstIndex, long lastIndex) {
        return listPiecesOf(base).stream()
                .filter(piece ->
                        piece.end().index() >= firstIndex && piece.end().index() <= lastIndex)
                .filter(piece -> !unusable.containsKey(piece) && !piece.time().isAfter(latestTime))
                .max(Comparator.comparing(LogPiece::time));
    }

    /** Returns the pieces on which the period of a backup rests: the chain, and then the piece that dates its end. */
    private List<LogPiece> listNeededPieces(Backup base) {
        if (findIndex(base).isEmpty()) {
            return List.of();
        }
        long index = findIndex(base).get();
        var pieces = listChain(base, index);
        findNewestPiece(
                        base,
                        index,
                        pieces.isEmpty() ? index : pieces.getLast().end().index())
                .filter(newest -> !pieces.contains(newest))
                .ifPresent(pieces::add);
        return pieces;
    }

    /** Returns the period that begins with a backup, or empty if no piece continues the backup. */
    public Optional<Period> findPeriod(Backup base) {
        var pieces = listNeededPieces(base);
        if (pieces.isEmpty()) {
            return Optional.empty();
        }
        long index = 0;
        long revision = base.revision();
        var end = base.name().taken();
        for (var piece : pieces) {
            index = Math.max(index, piece.end().index());
            revision = Math.max(revision, piece.revision());
            end = piece.time().isAfter(end) && !piece.time().isAfter(latestTime) ? piece.time() : end;
        }
        var start = base.findSnapshotManifest().orElseThrow().taken();
        var standing = sides.isCurrent(base) ? Timeline.Standing.OTHER : Timeline.Standing.OBSOLETE;
        return Optional.of(new Period(
                base,
                new RecoverableWindow(
                        base.revision(),
                        revision,
                        start.truncatedTo(ChronoUnit.SECONDS),
                        end.truncatedTo(ChronoUnit.SECONDS),
                        getClusterId(base),
                        standing),
                index));
    }

    /** Returns the periods without a gap, oldest first. */
    public List<Period> listPeriods() {
        var periods = new ArrayList<Period>();
        for (var backup : backups.reversed()) {
            boolean isWithinPeriod = periods.stream()
                    .anyMatch(period -> findIndex(backup).orElse(0L) <= period.lastIndex()
                            && listHistoriesOf(period.base()).containsAll(listHistoriesOf(backup)));
            if (!isWithinPeriod && !backup.hasFailedCheck()) {
                findPeriod(backup).ifPresent(periods::add);
            }
        }
        return periods;
    }

    /** Returns a time before which the store has every acknowledged write and the keys to read it, or the epoch. */
    public Instant findNewestPoint() {
        var point = new ClusterBackupCatalog("", backups, List.of())
                .streamReliableBackups()
                .filter(backup -> findIndex(backup).isPresent())
                .findFirst()
                .map(base -> findPeriod(base)
                        .map(period -> period.window().end())
                        .orElse(base.name().taken()))
                .orElse(Instant.EPOCH);
        return findMissingKeys().filter(point::isAfter).orElse(point);
    }

    /** Returns since when the hosts have a key that the backups lack. Only reports use this time, and no restore does. */
    public Optional<Instant> findMissingKeys() {
        var saved = backups.stream()
                .filter(backup -> backup.findProblem().isEmpty()
                        && !backup.hostFileParts().isEmpty())
                .findFirst()
                .map(backup -> backup.name().taken());
        return Optional.ofNullable(missingKeys.higher(saved.orElse(Instant.EPOCH)))
                .filter(latestTime::isAfter);
    }

    /** Makes {@link #findMissingKeys} report a time until the next complete backup with host files. */
    public void recordMissingKeys(BackupStore store, Instant now) throws IOException {
        if (findMissingKeys().isEmpty() && !missingKeys.contains(now.truncatedTo(ChronoUnit.SECONDS))) {
            store.put(directory + MISSING_KEYS + now.getEpochSecond(), new byte[0]);
        }
    }

    /** Returns why the store cannot restore the last entry that it shows, or empty if it can. */
    public Optional<String> findGap() {
        var base = findNewestBase().orElse(null);
        if (base == null || findHistoryAfter(base).isPresent()) {
            return Optional.of("the backup with which the newest log begins is missing or incomplete")
                    .filter(_ -> !isEmpty());
        }
        var period = findPeriod(base);
        long reach = period.map(Period::lastIndex).orElse(findIndex(base).orElseThrow());
        return Optional.of("the log has a gap after revision "
                        + period.map(found -> found.window().lastRevision()).orElse(base.revision()))
                .filter(_ -> listPiecesOf(base).stream()
                        .anyMatch(piece -> piece.end().index() > reach));
    }

    /** Reads back the newest pieces of the periods, up to a number of bytes. A damaged piece then counts as missing. */
    public void checkNewestPieces(BackupStore store, long maxBytes) throws IOException {
        long remaining = maxBytes;
        int failures;
        do {
            failures = unusable.size();
            var needed = new LinkedHashSet<LogPiece>();
            findNewestBase()
                    .ifPresent(base -> needed.addAll(listNeededPieces(base).reversed()));
            listPeriods()
                    .reversed()
                    .forEach(period ->
                            needed.addAll(listNeededPieces(period.base()).reversed()));
            needed.removeAll(verified);
            var selected = new ArrayList<LogPiece>();
            for (var piece : needed) {
                long cost = Math.max(MIN_CHECKED_BYTES, piece.size());
                if (cost <= remaining) {
                    remaining -= cost;
                    selected.add(piece);
                }
            }
            unchecked = needed.size() - selected.size();
            check(store, selected);
        } while (unusable.size() > failures);
    }

    /** Reads back pieces, unless that has been done, and returns whether all are intact and authentic. */
    boolean check(BackupStore store, List<LogPiece> pieces) throws IOException {
        var remaining = pieces.stream()
                .filter(piece -> !verified.contains(piece) && !unusable.containsKey(piece))
                .toList();
        for (int from = 0; from < remaining.size(); from += CONCURRENT_READS) {
            var results =
                    Maps.toMap(remaining.subList(from, Math.min(remaining.size(), from + CONCURRENT_READS)), piece -> {
                        try {
                            download(store, piece, OutputStream.nullOutputStream());
                            return Optional.<IOException>empty();
                        } catch (IOException e) {
                            return Optional.of(e);
                        }
                    });
            for (var result : results.entrySet()) {
                if (result.getValue().isPresent()) {
                    handleFailure(store, result.getKey(), result.getValue().get());
                } else {
                    verified.add(result.getKey());
                }
            }
        }
        return verified.containsAll(pieces);
    }

    /** Copies the content of a piece, and throws unless the piece is intact and authentic. */
    void download(BackupStore store, LogPiece piece, OutputStream content) throws IOException {
        try (var stored = open(store, piece)) {
            piece.verify(stored, signers, content);
        }
    }

    /** Like {@link #download}, but also copies the signature. */
    void copyObject(BackupStore store, LogPiece piece, OutputStream target) throws IOException {
        try (var stored = new TeeInputStream(open(store, piece), target)) {
            piece.verify(stored, signers, OutputStream.nullOutputStream());
        }
    }

    private InputStream open(BackupStore store, LogPiece piece) throws IOException {
        var version = earlierVersions.get(piece);
        return version == null ? store.read(resolveName(piece)) : store.readVersion(version);
    }

    /** Stops using a piece that is damaged, unreadable or gone. Throws any other failure, which says nothing about the piece. */
    void handleFailure(BackupStore store, LogPiece piece, IOException failure) throws IOException {
        if (failure instanceof BackupStoreException missing
                && missing.kind() == BackupStoreException.FailureKind.MISSING) {
            // Pruning may have replaced small pieces with a large one since the listing.
            if (!unusable.containsKey(piece)) {
                list(store);
            }
        } else if (!(failure instanceof BackupCryptoException
                || failure instanceof LogGapException
                || (failure instanceof BackupStoreException refusal
                        && refusal.kind() == BackupStoreException.FailureKind.UNREADABLE))) {
            throw failure;
        }
        unusable.putIfAbsent(piece, String.valueOf(failure.getMessage()));
    }

    /** Describes the first few pieces that cannot be used, and the number of the others. */
    public List<String> describeFailures() {
        var failures = new ArrayList<String>();
        unusable.forEach((piece, reason) -> {
            if (!reason.isEmpty()) {
                failures.add(resolveName(piece) + " cannot be used: " + reason);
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
        findGap().ifPresent(gap -> warnings.add(gap + ", so `until=latest` fails until a new backup is taken"));
        if (!isEmpty() && histories.lastKey().start().isAfter(latestTime)) {
            warnings.add("a log that begins at " + histories.lastKey().start() + " is ignored: " + Backup.FUTURE_DATED);
        }
        findMissingKeys()
                .ifPresent(
                        time -> warnings.add(
                                "since " + time
                                        + ", the hosts have a CA or an encryption key that no backup has. Check the output of the shipper"));
        if (unchecked > 0) {
            warnings.add(CountFormatter.format(unchecked, "piece") + " of the log " + (unchecked == 1 ? "was" : "were")
                    + " checked only by name and size");
        }
        return warnings;
    }
}
