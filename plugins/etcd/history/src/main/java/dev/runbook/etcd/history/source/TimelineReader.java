package dev.runbook.etcd.history.source;

import dev.runbook.api.model.Sha256;
import dev.runbook.etcd.core.bbolt.BboltFile;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LogSource;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import dev.runbook.etcd.core.snapshot.SnapshotFile.SnapshotContents;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.select.ArchivedFile;
import dev.runbook.etcd.history.select.Timeline;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Reads changes and old values from one timeline of the archive. Downloads only the files that a question needs. */
public final class TimelineReader {
    /** How much is read before and after the requested changes, so that an accident is not cut in two. */
    private static final Duration MARGIN = Duration.ofMinutes(15);

    private final ClusterArchive archive;
    private final Timeline timeline;
    private final boolean current;
    private final HistoryCache cache;
    private final Consumer<String> notes;
    private final Map<ArchivedFile, SnapshotContents> snapshots = new HashMap<>();
    private final Map<ArchivedFile, WriteAheadLog.Segment> segments = new HashMap<>();

    /** Creates a reader. {@code current} specifies whether the running cluster continues the timeline. */
    public TimelineReader(
            ClusterArchive archive, Timeline timeline, boolean current, HistoryCache cache, Consumer<String> notes) {
        this.archive = archive;
        this.timeline = timeline;
        this.current = current;
        this.cache = cache;
        this.notes = notes;
    }

    public boolean isCurrent() {
        return current;
    }

    /** Returns the snapshots, oldest first. */
    public List<ArchivedFile.Snapshot> snapshots() {
        return timeline.snapshots();
    }

    /** Returns the changes that a snapshot has the old values of, with those values. */
    public List<LoggedChange> findInSnapshot(KeyspaceView snapshot, List<LoggedChange> changes)
            throws InvalidSnapshotException {
        var completed = new ArrayList<LoggedChange>();
        for (var change : changes) {
            var stored = snapshot.findKey(change.key().getBytes(StandardCharsets.ISO_8859_1));
            if (stored.isPresent() && stored.get().modRevision() == change.previousRevision()) {
                completed.add(change.withPreviousValue(stored.get().value()));
            }
        }
        return completed;
    }

    /** Returns the changes whose old values were written after a snapshot, with those values. */
    public List<LoggedChange> findInSegments(ArchivedFile.Snapshot snapshot, List<LoggedChange> changes)
            throws InvalidSnapshotException {
        var byPreviousWrite = new HashMap<ChangeId, LoggedChange>();
        // An unconditional request does not name the version that it replaces, so the request itself is replayed.
        var unconditional = new HashSet<Long>();
        long lastIndex = 0;
        for (var change : changes) {
            if (change.previousRevision() == 0) {
                unconditional.add(change.index());
                lastIndex = Math.max(lastIndex, change.index());
            } else {
                byPreviousWrite.put(new ChangeId(change.previousRevision(), change.key()), change);
                lastIndex = Math.max(
                        lastIndex,
                        timeline.findIndexAfter(new RecoveryTarget.Revision(change.previousRevision()))
                                .orElse(change.index()));
            }
        }
        var completed = new ArrayList<LoggedChange>();
        var window = lastIndex > snapshot.index() ? replay(snapshot, lastIndex) : Optional.<ReplayWindow>empty();
        if (window.isPresent()) {
            window.get().forEachChange(replayed -> {
                var next = byPreviousWrite.get(ChangeId.of(replayed));
                if (next != null) {
                    completed.add(next.withPreviousValue(replayed.value()));
                }
                if (unconditional.contains(replayed.index())) {
                    completed.add(replayed);
                }
            });
        }
        return completed;
    }

    /** Reads a period that includes the change at the first point, and those up to the last point if the archive has them. */
    public Optional<ReplayWindow> readAround(RecoveryTarget first, RecoveryTarget last)
            throws InvalidSnapshotException {
        long lastIndex = timeline.findIndexAfter(last).orElse(Long.MAX_VALUE);
        for (var snapshot : snapshots().reversed()) {
            var window = first.isAfter(snapshot.revision(), snapshot.time())
                    ? replay(snapshot, lastIndex)
                    : Optional.<ReplayWindow>empty();
            if (window.isPresent()) {
                var start = locate(window.get(), first);
                return start.isEmpty()
                        ? Optional.empty()
                        : Optional.of(addMargin(
                                window.get(),
                                snapshot,
                                start.getAsLong(),
                                locate(window.get(), last).orElse(lastIndex)));
            }
        }
        return Optional.empty();
    }

    private static OptionalLong locate(ReplayWindow window, RecoveryTarget target) {
        if (target instanceof RecoveryTarget.Time(var time)) {
            return window.clock().last().filter(time::isBefore).isPresent()
                    ? OptionalLong.of(window.clock().findIndexAfter(time))
                    : OptionalLong.empty();
        }
        try {
            return OptionalLong.of(window.locate(target));
        } catch (UnreachablePointException outsideWindow) {
            return OptionalLong.empty();
        }
    }

    /** Reads the period around the last deletion of a matching key up to a revision. The search itself needs no snapshot. */
    public Optional<ReplayWindow> readAroundDeletion(Predicate<String> keys, long lastRevision)
            throws InvalidSnapshotException {
        long end = timeline.findIndexAfter(new RecoveryTarget.Revision(lastRevision))
                .orElse(Long.MAX_VALUE);
        for (var snapshot : snapshots().reversed()) {
            if (snapshot.revision() >= lastRevision) {
                continue;
            }
            notes.accept("Searching the archive back to " + snapshot.time());
            var log = timeline.read(snapshot.index(), end, this::load, this::warn);
            var index = log.isEmpty()
                    ? OptionalLong.empty()
                    : findLastDeletion(log.get().lastSpan(), snapshot.index(), keys);
            var window = index.isEmpty() ? Optional.<ReplayWindow>empty() : replay(snapshot, index.getAsLong());
            if (window.isPresent()) {
                return Optional.of(addMargin(window.get(), snapshot, index.getAsLong(), index.getAsLong()));
            }
            end = index.orElse(snapshot.index());
        }
        return Optional.empty();
    }

    private static OptionalLong findLastDeletion(WriteAheadLog.Span entries, long afterIndex, Predicate<String> keys) {
        for (long index = entries.lastIndex(); index > afterIndex; index--) {
            for (var operation : entries.getRequest(index).listOperations()) {
                if (operation instanceof WalRequest.Delete(var range, var _)
                        && keys.test(range.start())
                        && !LoggedChange.isRoutineObject(range.start())) {
                    return OptionalLong.of(index);
                }
            }
        }
        return OptionalLong.empty();
    }

    /** Only a replay shows the times of the entries, so a window that turns out to be too narrow is read again. */
    private ReplayWindow addMargin(ReplayWindow window, ArchivedFile.Snapshot snapshot, long firstIndex, long lastIndex)
            throws InvalidSnapshotException {
        var clock = window.clock();
        if (clock.last().isEmpty()) {
            return window;
        }
        var start =
                clock.estimate(firstIndex).earliest().orElse(snapshot.time()).minus(MARGIN);
        var end = clock.estimate(lastIndex).earliest().orElse(snapshot.time()).plus(MARGIN);
        int position = snapshots().indexOf(snapshot);
        while (position > 0 && snapshots().get(position).time().isAfter(start)) {
            position--;
        }
        var earlier = snapshots().get(position);
        long endIndex = clock.last().get().isAfter(end)
                ? clock.findIndexAfter(end)
                : timeline.findIndexAfter(new RecoveryTarget.Time(end)).orElse(Long.MAX_VALUE);
        var longer = clock.last().get().isAfter(end)
                ? window
                : replay(snapshot, endIndex).orElse(window);
        if (earlier.equals(snapshot)) {
            return longer;
        }
        // A gap can lie between the two snapshots.
        long needed =
                Math.min(longer.lastRevision(), endIndex == Long.MAX_VALUE ? endIndex : longer.getRevisionAt(endIndex));
        return replay(earlier, endIndex)
                .filter(wider -> wider.lastRevision() >= needed)
                .orElse(longer);
    }

    private Optional<ReplayWindow> replay(ArchivedFile.Snapshot snapshot, long lastIndex)
            throws InvalidSnapshotException {
        var contents = open(snapshot).orElse(null);
        if (contents == null) {
            return Optional.empty();
        }
        long applied = contents.summary().progress().consistentIndex();
        var log = timeline.read(applied, Math.max(applied, lastIndex), this::load, this::warn)
                .orElse(null);
        if (log == null) {
            return Optional.empty();
        }
        var source = LogSource.of(
                ClusterArchive.locate(snapshot.host()), Optional.of("archive").filter(_ -> !current), log);
        return Optional.of(ReplayWindow.ofCommittedEntries(
                contents, source, log.lastSpan(), log.lastSpan().lastIndex()));
    }

    /** Returns the content of a snapshot, or warns that it is unreadable. */
    public Optional<SnapshotContents> open(ArchivedFile.Snapshot snapshot) {
        try {
            if (!snapshots.containsKey(snapshot)) {
                notes.accept("Reading the archived snapshot of " + snapshot.time() + " from " + snapshot.host());
                var file = BboltFile.of(Path.of(snapshot.path()), Arena.ofAuto(), fetch(snapshot));
                // The compressed file and the cached copy have checksums of their own.
                snapshots.put(snapshot, SnapshotFile.of(file).readWithoutChecksum());
            }
        } catch (IOException | InvalidSnapshotException e) {
            warn(snapshot.describe() + " cannot be read: " + e.getMessage());
        }
        return Optional.ofNullable(snapshots.get(snapshot));
    }

    private WriteAheadLog.Segment load(ArchivedFile.Segment segment) throws IOException {
        var loaded = segments.get(segment);
        if (loaded == null) {
            // An open segment may grow, so it is not cached.
            loaded = segment.finished()
                    ? new WriteAheadLog.Segment(segment.name(), fetch(segment))
                    : archive.download(segment);
            segments.put(segment, loaded);
        }
        return loaded;
    }

    private MemorySegment fetch(ArchivedFile file) throws IOException {
        var name = timeline.clusterId() + "-archive-" + Sha256.hashText(file.describe());
        var cached = cache.findCopy(name);
        if (cached.isPresent()) {
            return cached.get();
        }
        try (var source = archive.open(file)) {
            return cache.writeCopy(name, source);
        }
    }

    private void warn(String failure) {
        notes.accept("warning: " + failure);
    }
}
