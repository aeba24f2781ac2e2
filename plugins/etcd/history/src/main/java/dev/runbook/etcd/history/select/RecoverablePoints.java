package dev.runbook.etcd.history.select;

import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.wal.EndOfLog;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.history.select.LogPiece.History;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The points that the backups and the shipped log of one cluster can restore. Reports, restores, the shipper, copies and
 * pruning all follow the pieces by the rules of this class.
 *
 * <p>A shipper begins a <em>history</em> with a backup, and extends it with pieces. A <em>period</em> begins with any backup
 * of a history, and ends at the first entry that no usable piece has.
 */
public final class RecoverablePoints {
    /** The entries before a backup with which a restore tests that the log leads up to that backup. */
    public static final int LEADING_ENTRIES = 1000;

    /** The allowed skew between the clocks of machines. Five minutes is also the Kerberos default. */
    public static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(5);

    /** Begins the name of an empty object. The rest is the second in which a shipper found keys that no backup had. */
    private static final String MISSING_KEYS = LogPiece.DIRECTORY + "missing-keys-";

    /** Begins the name of an empty object, which records that the cluster has overwritten the last shipped entry of a history. */
    private static final String DIVERGED = LogPiece.DIRECTORY + "diverged-";

    /** Begins the name of an empty object, which records that a check has found a piece to be unusable. */
    private static final String DAMAGED = LogPiece.DIRECTORY + "damaged-";

    /**
     * The writes that the log has after a backup.
     *
     * @param revision the last revision, or 0 without a log
     * @param diverged whether the cluster is known to have other entries instead, and no shipper has begun the next history yet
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

    private final ClusterBackups cluster;
    private final List<Backup> backups;
    private final Set<LogPiece> unusable;
    private final List<String> markers;
    private final ServiceFindings findings;

    /** A later time comes from a wrong clock. */
    private final Instant latestTime;

    private final NavigableMap<History, List<LogPiece>> histories = new TreeMap<>(Comparator.comparing(History::start)
            .thenComparing(history -> history.clusterId().toString()));

    /**
     * Takes what a store holds.
     *
     * @param unusable the pieces that are damaged, unreadable or gone. They still show how far their history went.
     * @param otherNames the names of the other objects in the directory of the log
     */
    public RecoverablePoints(
            ClusterBackups cluster,
            Collection<LogPiece> pieces,
            Set<LogPiece> unusable,
            Collection<String> otherNames,
            Instant now) {
        this.cluster = cluster;
        this.backups = cluster.listDated();
        this.unusable = Set.copyOf(unusable);
        markers = otherNames.stream()
                .filter(name -> name.startsWith(DIVERGED) || name.matches(MISSING_KEYS + "\\d{1,12}"))
                .toList();
        findings = new ServiceFindings(List.copyOf(otherNames));
        latestTime = now.plus(CLOCK_TOLERANCE);
        histories.putAll(pieces.stream().sorted(LogPiece.BY_RANGE).collect(Collectors.groupingBy(LogPiece::history)));
    }

    public ClusterBackups cluster() {
        return cluster;
    }

    public ServiceFindings findings() {
        return findings;
    }

    public boolean hasLog() {
        return !histories.isEmpty();
    }

    /** Returns the pieces of each history, ordered by their ranges. The history that began first comes first. */
    public List<List<LogPiece>> listHistories() {
        return histories.values().stream().map(List::copyOf).toList();
    }

    /** Returns the names of the empty objects that record missing keys and divergences. */
    public List<String> markers() {
        return markers;
    }

    /** Returns the marker of a loss that revisions cannot show, because the cluster may have passed the end of the history again. */
    public static String nameDivergence(History history) {
        return DIVERGED + history.start().getEpochSecond() + "-" + history.clusterId();
    }

    /** Returns the marker that makes {@link #findMissingKeys} report a time until the next complete backup with host files. */
    public static String nameMissingKeys(Instant since) {
        return MISSING_KEYS + since.getEpochSecond();
    }

    /** Returns the marker of an unusable piece. Only reports use that marker, because a restore reads the piece anyway. */
    public static String nameDamage(LogPiece piece) {
        return DAMAGED + piece.time().toEpochMilli() + "-" + piece.hash();
    }

    public boolean hasDiverged(History history) {
        return markers.contains(nameDivergence(history));
    }

    /** Returns the backup with which a restore of the latest write begins. */
    public Optional<Backup> findNewestBase() {
        return cluster.streamCurrent()
                .filter(backup -> backup.findIndex().isPresent())
                .findFirst();
    }

    /** Returns the backup that leads to {@link #findNewestPoint}. It has passed its last check, and follows no open loss. */
    public Optional<Backup> findReliableBase() {
        return cluster.streamReliable()
                .filter(backup -> backup.findIndex().isPresent())
                .findFirst();
    }

    /** Returns a time before which the store has every acknowledged write and the keys to read it, or the epoch. */
    public Instant findNewestPoint() {
        var point = findReliableBase()
                .map(base -> findPeriod(base)
                        .map(period -> period.window().end())
                        .orElse(base.name().taken()))
                .orElse(Instant.EPOCH);
        return findMissingKeys().filter(point::isAfter).orElse(point);
    }

    /** Returns since when the hosts have a key that the backups lack. Only reports use this time, and no restore does. */
    public Optional<Instant> findMissingKeys() {
        var saved =
                cluster.findNewestKeys().map(backup -> backup.name().taken()).orElse(Instant.EPOCH);
        return markers.stream()
                .filter(name -> name.startsWith(MISSING_KEYS))
                .map(name -> Instant.ofEpochSecond(Long.parseLong(name.substring(MISSING_KEYS.length()))))
                .filter(time -> time.isAfter(saved) && time.isBefore(latestTime))
                .min(Comparator.naturalOrder());
    }

    /** Returns the last shipped entry of the history that a backup belongs to. */
    public Optional<EndOfLog> findEndOfHistory(Backup backup) {
        return listPiecesOf(backup).stream()
                .max(LogPiece.BY_END)
                .map(piece -> piece.toEndOfLog(hasDiverged(piece.history())));
    }

    /** Returns the last piece, usable or not, if it has entries that a backup lacks. */
    private Optional<LogPiece> findLastPieceAfter(Backup backup) {
        // The history after a loss lacks the writes of the earlier log, so it cannot stand for them.
        var later = findHistoryAfter(backup).filter(_ -> !precedesOpenLoss(backup));
        var pieces = later.isPresent()
                ? histories.values().stream()
                        .flatMap(List::stream)
                        .filter(piece -> piece.history().start().equals(later.get()))
                : listPiecesOf(backup).stream()
                        .filter(piece ->
                                piece.end().index() > backup.findIndex().orElse(0L));
        return pieces.max(LogPiece.BY_END);
    }

    /** Returns the piece of the last history that reaches furthest, which a shipper continues. */
    public Optional<LogPiece> findLastPiece() {
        return histories.descendingMap().entrySet().stream()
                .filter(history -> !history.getKey().start().isAfter(latestTime))
                .findFirst()
                .map(history -> Collections.max(history.getValue(), LogPiece.BY_END));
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
            if (history.getKey().clusterId().equals(backup.clusterId())
                    && !history.getKey().start().isAfter(taken)) {
                if (!Collections.max(history.getValue(), LogPiece.BY_END)
                                .time()
                                .plus(tolerance)
                                .isBefore(taken)
                        || history.getKey().start().equals(taken)) {
                    found.add(history.getKey());
                }
                tolerance = Duration.ZERO;
            }
        }
        return found;
    }

    /** Returns the pieces in the histories of a backup, including those that are unusable, ordered by their ranges. */
    public List<LogPiece> listPiecesOf(Backup backup) {
        var pieces = new ArrayList<LogPiece>();
        listHistoriesOf(backup).forEach(history -> pieces.addAll(histories.getOrDefault(history, List.of())));
        pieces.sort(LogPiece.BY_RANGE);
        return pieces;
    }

    /** Returns the start of a history that began after a backup, unless that history is of an obsolete side. */
    public Optional<Instant> findHistoryAfter(Backup backup) {
        for (var history : histories.descendingKeySet()) {
            if (history.start().isAfter(backup.name().taken())
                    && !history.start().isAfter(latestTime)
                    && backups.stream()
                            .noneMatch(base -> base.name().taken().equals(history.start())
                                    && !cluster.sides().isCurrent(base))) {
                return Optional.of(history.start());
            }
        }
        return Optional.empty();
    }

    /** Returns few usable pieces that continue an entry up to the first gap. They may overlap. */
    public List<LogPiece> listChain(Backup base, long index) {
        var chain = new ArrayList<LogPiece>();
        var remaining = new ArrayDeque<>(listPiecesOf(base));
        long reach = index;
        while (true) {
            LogPiece next = null;
            while (!remaining.isEmpty() && remaining.getFirst().start().index() <= reach) {
                var piece = remaining.removeFirst();
                if (piece.end().index() > (next == null ? reach : next.end().index()) && !unusable.contains(piece)) {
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
    public Optional<LogPiece> findNewestPiece(Backup base, long firstIndex, long lastIndex) {
        return listPiecesOf(base).stream()
                .filter(piece ->
                        piece.end().index() >= firstIndex && piece.end().index() <= lastIndex)
                .filter(piece -> !unusable.contains(piece) && !piece.time().isAfter(latestTime))
                .max(Comparator.comparing(LogPiece::time));
    }

    /** Returns the pieces on which the period of a backup rests: the chain, and then the piece that dates its end. */
    private List<LogPiece> listNeededPieces(Backup base) {
        if (base.findIndex().isEmpty()) {
            return List.of();
        }
        long index = base.findIndex().get();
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
        var standing = cluster.sides().isCurrent(base) ? Timeline.Standing.OTHER : Timeline.Standing.OBSOLETE;
        return Optional.of(new Period(
                base,
                new RecoverableWindow(
                        base.revision(),
                        revision,
                        start.truncatedTo(ChronoUnit.SECONDS),
                        end.truncatedTo(ChronoUnit.SECONDS),
                        base.clusterId(),
                        standing),
                index));
    }

    /** Returns the periods without a gap, oldest first. */
    public List<Period> listPeriods() {
        var periods = new ArrayList<Period>();
        for (var backup : backups.reversed()) {
            boolean isWithinPeriod = periods.stream()
                    .anyMatch(period -> backup.findIndex().orElse(0L) <= period.lastIndex()
                            && listHistoriesOf(period.base()).containsAll(listHistoriesOf(backup)));
            if (!isWithinPeriod && !backup.hasFailedCheck()) {
                findPeriod(backup).ifPresent(periods::add);
            }
        }
        return periods;
    }

    /** Returns whether the period of a backup has a revision or a time. The end of the log is no fixed point. */
    public boolean hasTarget(Backup base, RecoveryTarget target) {
        return findPeriod(base)
                .map(Period::window)
                .filter(window -> target.isAfter(window.firstRevision() - 1, window.start())
                        && target.isBefore(window.lastRevision() + 1, window.end()))
                .isPresent();
    }

    /** Returns whether any piece, usable or not, shows that the history of a backup has continued beyond an entry. */
    public boolean hasEntriesAfter(Backup base, long index) {
        return listPiecesOf(base).stream().anyMatch(piece -> piece.end().index() > index);
    }

    private long findReach(Backup base) {
        return findPeriod(base).map(Period::lastIndex).or(base::findIndex).orElseThrow();
    }

    /** Returns why the store cannot restore the last entry that it shows, or empty if it can. */
    public Optional<String> findGap() {
        var base = findNewestBase().orElse(null);
        if (base == null || findHistoryAfter(base).isPresent()) {
            return Optional.of("the backup with which the newest log begins is missing or incomplete")
                    .filter(_ -> hasLog());
        }
        long revision =
                findPeriod(base).map(period -> period.window().lastRevision()).orElse(base.revision());
        return Optional.of("the log has a gap after revision " + revision)
                .filter(_ -> hasEntriesAfter(base, findReach(base)));
    }

    /** Returns why the store cannot restore an entry that has been shipped, so that a new backup is needed. */
    public Optional<String> findReasonForBackup(ClusterId shipped, long index) {
        var base = findNewestBase().orElse(null);
        if (base == null || !base.clusterId().equals(shipped) || base.hasFailedCheck()) {
            return Optional.of("the newest backup is not a usable backup of this cluster");
        }
        return findGap()
                .or(() ->
                        Optional.of("the newest pieces of the log are missing").filter(_ -> findReach(base) < index));
    }

    /** Returns the point to which a drill replays a backup. The log of an older backup may have expired in part. */
    public Optional<String> findDrillTarget(Backup backup) {
        return hasLog() && findNewestBase().map(Backup::name).equals(Optional.of(backup.name()))
                ? Optional.of("latest")
                : findPeriod(backup).map(period -> Long.toString(period.window().lastRevision()));
    }

    public LoggedWrites describeWritesAfter(Backup backup) {
        boolean diverged = listHistoriesOf(backup).stream().anyMatch(this::hasDiverged)
                && findHistoryAfter(backup).isEmpty();
        return findPeriod(backup)
                .map(period -> new LoggedWrites(period.window().lastRevision(), diverged))
                .orElse(LoggedWrites.NONE);
    }

    /** Returns the last entry that a restore of only a backup would drop, and whether the cluster is known to have lost that entry. */
    public Optional<EndOfLog> findEndOfLogAfter(Backup backup) {
        return findLastPieceAfter(backup)
                .map(piece -> piece.toEndOfLog(hasDiverged(piece.history()) || precedesOpenLoss(backup)));
    }

    private boolean precedesOpenLoss(Backup backup) {
        return cluster.findOpenLoss("")
                .filter(loss -> loss.earlier().contains(backup.name().baseName()))
                .isPresent();
    }

    /** Returns the pieces that a copy of a backup needs. */
    public List<LogPiece> listPiecesFrom(Backup backup) {
        long first = backup.findIndex().orElse(0L) - LEADING_ENTRIES;
        return listPiecesOf(backup).stream()
                .filter(piece -> piece.end().index() >= first)
                .toList();
    }

    /** Returns the pieces that a restore of the latest write needs. */
    public List<LogPiece> listPiecesOfLatest() {
        return findNewestBase().map(this::listNeededPieces).orElse(List.of());
    }

    /** Returns the pieces on which the periods rest, with the newest first. */
    public SequencedSet<LogPiece> listPiecesOfPeriods() {
        return Stream.concat(
                        findNewestBase().stream(),
                        listPeriods().reversed().stream().map(Period::base))
                .flatMap(base -> listNeededPieces(base).reversed().stream())
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Describes what limits the periods, apart from the unusable pieces. */
    public List<String> listWarnings() {
        var warnings = new ArrayList<String>();
        findGap().ifPresent(gap -> warnings.add(gap + ", so `until=latest` fails until a new backup is taken"));
        if (hasLog() && histories.lastKey().start().isAfter(latestTime)) {
            warnings.add("a log that begins at " + histories.lastKey().start() + " is ignored: " + Backup.FUTURE_DATED);
        }
        var keys = ", the hosts have a CA or an encryption key that no backup has. Check the output of the shipper";
        findMissingKeys().ifPresent(time -> warnings.add("since " + time + keys));
        return warnings;
    }
}
