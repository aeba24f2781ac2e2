package dev.runbook.etcd.history.source;

import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.cluster.wal.UnlinkedFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.MemberLog;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.ReplayWindowFinder;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.history.UnreachablePointException.Reason;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.archive.ArchiveLoss;
import dev.runbook.etcd.history.archive.ArchivedFile;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.archive.RecoverableWindow;
import dev.runbook.etcd.history.archive.Timeline;
import dev.runbook.etcd.history.archive.Timeline.Standing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds points in time in the archive. Downloads each segment at most once, and leaves no copy of it. Not thread-safe. */
public final class ArchiveReader {
    /** The number of snapshots to try in each timeline. Five members may all have one that is too close to the target. */
    private static final int SNAPSHOT_ATTEMPTS = 6;

    /** More bytes than a request can hold, so that a chunk of zeros must be preallocated space. */
    private static final int CHUNK_BYTES = 4 << 20;

    /**
     * A point in time with everything that reconstructs it.
     *
     * @param snapshot the downloaded copy of {@code origin}
     * @param index the Raft index of the point in the window
     */
    public record Point(ArchivedFile.Snapshot origin, Path snapshot, ReplayWindow window, long index) {}

    /** Creates an empty file that only its owner can read, and deletes that file when the command ends. */
    @FunctionalInterface
    public interface PrivateFileFactory {
        Path create() throws IOException;
    }

    private final ClusterArchive archive;
    private final List<MemberLog> liveLogs;
    private final int memberCount;
    private final Map<ArchivedFile.Segment, WriteAheadLog.Segment> downloaded = new HashMap<>();
    private final Set<String> failures;

    /** Creates a reader that uses nothing but the archive. */
    public ArchiveReader(ClusterArchive archive) {
        this(archive, List.of(), 0);
    }

    /** Creates a reader that takes the entries since the last run of the archivers from the logs that the members use. */
    ArchiveReader(ClusterArchive archive, List<MemberLog> liveLogs, int memberCount) {
        this.archive = archive;
        this.liveLogs = liveLogs.stream().map(this::extend).toList();
        this.memberCount = memberCount;
        failures = new LinkedHashSet<>(archive.failures());
    }

    /** Describes what could not be read so far, and any target that was ambiguous. */
    public List<String> failures() {
        return List.copyOf(failures);
    }

    /** Returns the periods in which {@link #findPoint} finds every point, oldest first. */
    public List<RecoverableWindow> findWindows() {
        var windows = new ArrayList<RecoverableWindow>();
        for (var timeline : archive.timelines()) {
            windows.addAll(timeline.findWindows(this::download, failures::add));
        }
        windows.sort(Comparator.comparing(RecoverableWindow::start));
        return windows;
    }

    /** Downloads the last snapshot before a target and the segments from there to the target. */
    public Point findPoint(RecoveryTarget target, CachingSnapshotReader snapshots, PrivateFileFactory files)
            throws UnreachablePointException {
        reportDamage();
        if (target instanceof RecoveryTarget.Latest) {
            requireDecidedHistory(target, snapshots, files);
        }
        return findPointIn(selectTimelines(target), target, snapshots, files);
    }

    /** Names the last write of each history, which may be in an open segment that no mark covers. */
    private void requireDecidedHistory(RecoveryTarget latest, CachingSnapshotReader snapshots, PrivateFileFactory files)
            throws UnreachablePointException {
        var undecided = filter(archive.timelines(), Standing.UNDECIDED);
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
            List<Timeline> timelines, RecoveryTarget target, CachingSnapshotReader snapshots, PrivateFileFactory files)
            throws UnreachablePointException {
        var refusals = new ArrayList<UnreachablePointException>();
        for (var timeline : timelines) {
            reportLaterHistories(timeline, target);
            for (var origin : listSnapshotsBefore(timeline, target)) {
                try {
                    var file = files.create();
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
                    reportOtherHistories(timeline, target);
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

    /** Returns the timelines to try. */
    private List<Timeline> selectTimelines(RecoveryTarget target) {
        var begun = archive.timelines().stream()
                .filter(timeline -> !listSnapshotsBefore(timeline, target).isEmpty())
                .toList();
        return switch (target) {
            case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> selectCurrent(begun);
            case RecoveryTarget.Revision revision -> selectByRevision(begun, revision);
            case RecoveryTarget.Time _ -> selectByTime(begun, target);
        };
    }

    private List<Timeline> selectCurrent(List<Timeline> timelines) {
        var current = filter(timelines, Standing.CURRENT);
        if (current.isEmpty() && !filter(timelines, Standing.OBSOLETE).isEmpty()) {
            failures.add("the current cluster has not archived a snapshot");
        }
        return current;
    }

    private static List<Timeline> filter(List<Timeline> timelines, Standing standing) {
        return timelines.stream()
                .filter(timeline -> timeline.standing() == standing)
                .toList();
    }

    /** Obsolete members that have returned archive the same times as the current cluster. */
    private static List<Timeline> selectByTime(List<Timeline> begun, RecoveryTarget time) {
        var timelines = new ArrayList<>(begun);
        if (!filter(begun, Standing.CURRENT).isEmpty()) {
            timelines.removeAll(filter(begun, Standing.OBSOLETE));
        }
        return timelines.stream()
                .filter(timeline -> timeline.findIndexAfter(time).isPresent())
                .findFirst()
                .map(List::of)
                .orElse(timelines);
    }

    /**
     * Several histories can have the same revision. As in {@code history}, the number then refers to the one that is in use,
     * even if no archiver has seen the revision there yet. A revision at or after the last mark of an undecided history selects that history.
     */
    private static List<Timeline> selectByRevision(List<Timeline> timelines, RecoveryTarget.Revision revision) {
        var ordered = new ArrayList<>(timelines);
        ordered.sort(Comparator.comparingLong((Timeline each) ->
                        each.standing() == Standing.UNDECIDED && each.lastRevision() <= revision.number()
                                ? each.lastRevision()
                                : 0)
                .thenComparing(Timeline::isInUse)
                .thenComparing(each -> each.standing() == Standing.CURRENT)
                .thenComparing(Timeline::lastTime)
                .reversed());
        var selected = new ArrayList<Timeline>();
        for (var timeline : ordered) {
            selected.add(timeline);
            if (timeline.findIndexAfter(revision).isPresent()) {
                break;
            }
        }
        return selected;
    }

    private void reportLaterHistories(Timeline used, RecoveryTarget target) {
        for (var other : archive.timelines()) {
            if (other.equals(used) || !other.isInUse()) {
                continue;
            }
            if (target instanceof RecoveryTarget.Latest) {
                failures.add("a later history that started empty was in use until " + other.lastTime()
                        + ". If the cluster was rebuilt on purpose, keep that history with -e until="
                        + other.lastRevision());
            } else if (used.standing() == Standing.UNDECIDED) {
                failures.add("this point is from " + used.describe() + ", but " + other.describe() + " may be current");
            }
        }
    }

    private void reportOtherHistories(Timeline used, RecoveryTarget target) {
        if (!(target instanceof RecoveryTarget.Revision(var revision))) {
            return;
        }
        for (var other : archive.timelines()) {
            if (!other.equals(used)
                    && other.lastRevision() >= revision
                    && !listSnapshotsBefore(other, target).isEmpty()) {
                failures.add("revision " + revision + " also occurs in a history that ended at " + other.lastTime()
                        + ". To restore that history, specify a time instead");
            }
        }
    }

    private static List<ArchivedFile.Snapshot> listSnapshotsBefore(Timeline timeline, RecoveryTarget target) {
        return timeline.snapshots().reversed().stream()
                .filter(snapshot -> switch (target) {
                    case RecoveryTarget.Revision(var revision) -> snapshot.revision() <= revision;
                    case RecoveryTarget.Time(var time) -> !snapshot.time().isAfter(time);
                    case RecoveryTarget.Latest _, RecoveryTarget.TimeWithoutOffset _ -> true;
                })
                .limit(SNAPSHOT_ATTEMPTS)
                .toList();
    }

    private ReplayWindow findWindow(
            Timeline timeline, ArchivedFile.Snapshot origin, SnapshotContents snapshot, RecoveryTarget target)
            throws UnreachablePointException, InvalidSnapshotException {
        var end = timeline.findIndexAfter(target);
        var logs = new ArrayList<MemberLog>(end.isPresent() ? List.of() : liveLogs);
        // Beyond the last mark, the archive is used only if no member continues the snapshot.
        boolean isReplaced = end.isEmpty() ? !hasLastWrites(timeline) : !isCurrent(timeline);
        logs.addAll(listLogs(timeline, origin.host(), Optional.of("archive").filter(_ -> isReplaced), end));
        return ReplayWindowFinder.find(snapshot, logs, memberCount);
    }

    /** Returns the committed entries up to an index. Without an index, also returns the end of each member's log. */
    private List<MemberLog> listLogs(Timeline timeline, String host, Optional<String> copy, OptionalLong end) {
        var read = new HashMap<Long, Optional<WriteAheadLog>>();
        MemberLog.Reader committed = index -> read.computeIfAbsent(
                        index, _ -> timeline.read(index, end.orElse(Long.MAX_VALUE), this::download, failures::add))
                .orElseThrow(() -> new IOException("no member has archived the entries after Raft index " + index));
        var logs = new ArrayList<>(List.of(
                MemberLog.ofCommittedEntries(host, ClusterArchive.DIRECTORY, copy, timeline.clusterId(), committed)));
        if (end.isEmpty()) {
            logs.addAll(timeline.listEnds(copy, committed, this::download));
        }
        return logs;
    }

    /** Returns whether the members have lost their logs, so that a timeline has the last writes that are left. */
    private boolean hasLastWrites(Timeline timeline) {
        return memberCount > 0 && liveLogs.isEmpty() && timeline.isInUse() && timeline.standing() == Standing.CURRENT;
    }

    /** Returns the archived logs of the members that have lost their own write-ahead log. */
    List<MemberLog> listLostLogs() {
        var logs = new ArrayList<MemberLog>();
        for (var timeline : archive.timelines()) {
            if (hasLastWrites(timeline)) {
                // The snapshot may be older than the archive, or from another cluster.
                logs.addAll(timeline.listEnds(
                        Optional.empty(),
                        index -> timeline.read(index, Long.MAX_VALUE, this::download, failures::add)
                                .orElseGet(() -> new WriteAheadLog(List.of())),
                        this::download));
            }
        }
        return logs;
    }

    /** Returns the committed entries in the segments around an index, for each history with the given cluster ID. */
    public List<WriteAheadLog> readCommittedEntries(long clusterId, long index) {
        var logs = new ArrayList<WriteAheadLog>();
        for (var timeline : archive.timelines()) {
            if (timeline.clusterId() == clusterId) {
                timeline.read(index - 1, index + 1, this::download, failures::add)
                        .ifPresent(logs::add);
            }
        }
        return logs;
    }

    private boolean isCurrent(Timeline timeline) {
        return timeline.isInUse() && liveLogs.stream().anyMatch(log -> log.clusterId() == timeline.clusterId());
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
    MemberLog extend(MemberLog log) {
        return log.withReader(index -> prependArchive(log.reader().readFrom(index), index));
    }

    private WriteAheadLog prependArchive(WriteAheadLog log, long afterIndex) {
        long firstIndex = log.lastSpan().firstIndex();
        for (var timeline : archive.timelines()) {
            if (firstIndex > afterIndex + 1 && timeline.clusterId() == log.clusterId()) {
                var joined = timeline.read(afterIndex, firstIndex, this::download, failures::add)
                        .flatMap(archived -> archived.continueWith(log));
                if (joined.isPresent()) {
                    return joined.get();
                }
            }
        }
        return log;
    }

    private WriteAheadLog.Segment download(ArchivedFile.Segment segment) throws IOException {
        var known = downloaded.get(segment);
        if (known != null) {
            return known;
        }
        var chunk = new byte[CHUNK_BYTES];
        var zeros = new byte[CHUNK_BYTES];
        try (var source = archive.open(segment);
                var file = new UnlinkedFile()) {
            int count;
            do {
                count = source.readNBytes(chunk, 0, CHUNK_BYTES);
                file.output().write(chunk, 0, count);
            } while (count == CHUNK_BYTES && !Arrays.equals(chunk, zeros));
            var bytes = file.map();
            // An uncompressed segment has no trailer, so a failed read would look like the end of the log.
            if (count < CHUNK_BYTES
                    && segment.path().endsWith(".wal")
                    && bytes.byteSize() < archive.readSize(segment)) {
                throw new IOException("the download of " + segment.describe() + " ended early");
            }
            var content = new WriteAheadLog.Segment(segment.name(), bytes);
            downloaded.put(segment, content);
            return content;
        }
    }
}
