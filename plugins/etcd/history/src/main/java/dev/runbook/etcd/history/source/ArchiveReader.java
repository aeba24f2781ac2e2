package dev.runbook.etcd.history.source;

import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.ReplayWindowFinder;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.history.UnreachablePointException.Reason;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.archive.ArchiveLoss;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.select.ArchivePoints;
import dev.runbook.etcd.history.select.ArchivedFile;
import dev.runbook.etcd.history.select.RecoverableWindow;
import dev.runbook.etcd.history.select.Timeline;
import dev.runbook.etcd.history.select.Timeline.Standing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.io.function.IOSupplier;

/** Finds points in time in the archive. Downloads each segment at most once, and leaves no copy of it. Not thread-safe. */
public final class ArchiveReader {

    /**
     * A point in time with everything that reconstructs it.
     *
     * @param snapshot the downloaded copy of {@code origin}
     * @param index the Raft index of the point in the window
     */
    public record Point(ArchivedFile.Snapshot origin, Path snapshot, ReplayWindow window, long index) {}

    private final ClusterArchive archive;
    private final List<LogSource> liveLogs;
    private final int memberCount;
    private final Set<String> failures;
    private final ArchivePoints points;

    /** Creates a reader that uses nothing but the archive. */
    public ArchiveReader(ClusterArchive archive) {
        this(archive, List.of(), 0);
    }

    /** Creates a reader that takes the entries since the last run of the archivers from the logs that the members use. */
    ArchiveReader(ClusterArchive archive, List<LogSource> liveLogs, int memberCount) {
        this.archive = archive;
        this.liveLogs = liveLogs.stream().map(this::extend).toList();
        this.memberCount = memberCount;
        failures = new LinkedHashSet<>(archive.failures());
        points = new ArchivePoints(archive.timelines(), failures::add);
    }

    /** Describes what could not be read so far, and any target that was ambiguous. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the periods in which {@link #findPoint} finds every point, oldest first. */
    public List<RecoverableWindow> findWindows() {
        var windows = new ArrayList<RecoverableWindow>();
        for (var timeline : archive.timelines()) {
            windows.addAll(timeline.findWindows(archive::download, failures::add));
        }
        windows.sort(Comparator.comparing(RecoverableWindow::start));
        return windows;
    }

    /**
     * Downloads the last snapshot before a target and the segments from there to the target.
     *
     * @param files creates an empty file that only its owner can read, and that is deleted when the command ends
     */
    public Point findPoint(RecoveryTarget target, CachingSnapshotReader snapshots, IOSupplier<Path> files)
            throws UnreachablePointException {
        reportDamage();
        if (target instanceof RecoveryTarget.Latest) {
            requireDecidedHistory(target, snapshots, files);
        }
        return findPointIn(points.select(target), target, snapshots, files);
    }

    /** Names the last write of each history, which may be in an open segment that no mark covers. */
    private void requireDecidedHistory(RecoveryTarget latest, CachingSnapshotReader snapshots, IOSupplier<Path> files)
            throws UnreachablePointException {
        var undecided = ArchivePoints.filter(archive.timelines(), Standing.UNDECIDED);
        var choices = new ArrayList<String>();
        for (var timeline : undecided) {
            try {
                choices.add("-e until="
                        + findPointIn(List.of(timeline), latest, snapshots, files)
                                .window()
                                .lastRevision());
            } catch (UnreachablePointException e) {
                // The plan for this revision reports why the later ones cannot be reached.
                choices.add("-e until=" + timeline.lastRevision());
            }
        }
        if (!undecided.isEmpty()) {
            throw new UnreachablePointException(
                    Reason.NO_MATCHING_LOG,
                    "the latest write is unknown, because no record shows whether "
                            + undecided.stream().map(Timeline::describe).collect(Collectors.joining(" or "))
                            + " is current",
                    "to choose a history, pass " + String.join(" or ", choices)
                            + ". The plan shows the last change that is kept");
        }
    }

    private Point findPointIn(
            List<Timeline> timelines, RecoveryTarget target, CachingSnapshotReader snapshots, IOSupplier<Path> files)
            throws UnreachablePointException {
        var refusals = new ArrayList<UnreachablePointException>();
        for (var timeline : timelines) {
            points.reportLaterHistories(timeline, target);
            for (var origin : ArchivePoints.listSnapshotsBefore(timeline, target)) {
                try {
                    var file = files.get();
                    try (var source = archive.open(origin);
                            var copy = Files.newOutputStream(file)) {
                        source.transferTo(copy);
                    }
                    if (snapshots.read(file)
                            instanceof SnapshotReader.SnapshotReadResult.UnusableSnapshot(var problem)) {
                        throw new IOException(problem.summary());
                    }
                    var window = findWindow(timeline, origin, snapshots.contents(file), target);
                    long index = window.locate(target);
                    points.reportOtherHistories(timeline, target);
                    return new Point(origin, file, window, index);
                } catch (IOException | InvalidSnapshotException e) {
                    failures.add(origin.describe() + " cannot be read: " + e.getMessage());
                } catch (UnreachablePointException e) {
                    refusals.add(e);
                    if (e.reason() == Reason.OUTSIDE_WINDOW) {
                        // An older snapshot leads to the same end.
                        break;
                    }
                }
            }
        }
        throw explainRefusal(refusals);
    }

    private void reportDamage() {
        for (var archiver : archive.archivers()) {
            for (var loss : archiver.losses()) {
                if (loss instanceof ArchiveLoss.Damage(var path)) {
                    failures.add(archiver.host() + ":" + path + " cannot be read: the file is damaged");
                }
            }
        }
    }

    private ReplayWindow findWindow(
            Timeline timeline, ArchivedFile.Snapshot origin, SnapshotContents snapshot, RecoveryTarget target)
            throws UnreachablePointException, InvalidSnapshotException {
        var end = timeline.findIndexAfter(target);
        var logs = new ArrayList<LogSource>(end.isPresent() ? List.of() : liveLogs);
        // Beyond the last mark, the archive is used only if no member continues the snapshot.
        boolean isReplaced = end.isEmpty() ? !hasLastWrites(timeline) : !isCurrent(timeline);
        logs.addAll(listLogs(timeline, origin.host(), Optional.of("archive").filter(_ -> isReplaced), end));
        return ReplayWindowFinder.find(snapshot, logs, memberCount);
    }

    /** Returns the committed entries up to an index. Without an index, also returns the end of each member's log. */
    private List<LogSource> listLogs(Timeline timeline, String host, Optional<String> copy, OptionalLong end) {
        var read = new HashMap<Long, Optional<WriteAheadLog>>();
        LogSource.Reader committed = index -> read.computeIfAbsent(
                        index, _ -> timeline.read(index, end.orElse(Long.MAX_VALUE), archive::download, failures::add))
                .orElseThrow(() -> new IOException("no member has archived the entries after Raft index " + index));
        var logs = new ArrayList<>(List.of(
                LogSource.ofCommittedEntries(ClusterArchive.locate(host), copy, timeline.clusterId(), committed)));
        if (end.isEmpty()) {
            logs.addAll(timeline.listEnds(copy, committed, archive::download));
        }
        return logs;
    }

    /** Returns whether the members have lost their logs, so that a timeline has the last writes that are left. */
    private boolean hasLastWrites(Timeline timeline) {
        return memberCount > 0 && liveLogs.isEmpty() && timeline.isInUse() && timeline.standing() == Standing.CURRENT;
    }

    /** Returns the archived logs of the members that have lost their own write-ahead log. */
    List<LogSource> listLostLogs() {
        var logs = new ArrayList<LogSource>();
        for (var timeline : archive.timelines()) {
            if (hasLastWrites(timeline)) {
                // The snapshot may be older than the archive, or from another cluster.
                logs.addAll(timeline.listEnds(
                        Optional.empty(),
                        index -> timeline.read(index, Long.MAX_VALUE, archive::download, failures::add)
                                .orElseGet(() -> new WriteAheadLog(List.of())),
                        archive::download));
            }
        }
        return logs;
    }

    /** Returns the committed entries in the segments around an index, for each history with the given cluster ID. */
    public List<WriteAheadLog> readCommittedEntries(ClusterId clusterId, long index) {
        return streamEntries(clusterId, index - 1, index + 1).toList();
    }

    private Stream<WriteAheadLog> streamEntries(ClusterId clusterId, long afterIndex, long lastIndex) {
        return archive.timelines().stream()
                .filter(timeline -> timeline.clusterId().equals(clusterId))
                .flatMap(timeline -> timeline.read(afterIndex, lastIndex, archive::download, failures::add).stream());
    }

    private boolean isCurrent(Timeline timeline) {
        return timeline.isInUse()
                && liveLogs.stream().anyMatch(log -> log.clusterId().equals(timeline.clusterId()));
    }

    private UnreachablePointException explainRefusal(List<UnreachablePointException> refusals) {
        var windows = findWindows().stream().map(RecoverableWindow::describe).toList();
        var details = (windows.isEmpty() ? "" : ". The archive covers at least " + String.join(", and ", windows))
                + (failures.isEmpty() ? "" : ". Problems: " + String.join("; ", failures));
        if (!refusals.isEmpty()) {
            var first = refusals.getFirst();
            return new UnreachablePointException(first.reason(), first.getMessage() + details, first.hint());
        }
        return new UnreachablePointException(
                Reason.BEFORE_SNAPSHOT,
                (archive.timelines().isEmpty()
                                ? "no snapshot was specified, and no host has a continuous backup"
                                : "the archive has no usable snapshot from before the point in time")
                        + details,
                "pass -e snapshot=BACKUP with a snapshot file or a backup store from before the point in time");
    }

    /** Returns a log that takes the entries which a member has purged or missed from the archive. */
    LogSource extend(LogSource source) {
        return source.withPrefix((index, log) -> streamEntries(
                        source.clusterId(), index, log.lastSpan().firstIndex())
                .flatMap(archived -> archived.continueWith(log).stream())
                .findFirst());
    }
}
