package dev.runbook.etcd.objects.lookup;

import dev.runbook.api.model.Sha256;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.ChangeFile;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.JoinedHistory;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.SelectedChanges;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.replay.BackupWindow;
import dev.runbook.etcd.history.select.ArchivePoints;
import dev.runbook.etcd.history.select.ArchivedFile;
import dev.runbook.etcd.history.source.ChangeId;
import dev.runbook.etcd.history.source.HistoryCache;
import dev.runbook.etcd.history.source.LiveHistory;
import dev.runbook.etcd.history.source.TimelineReader;
import dev.runbook.etcd.objects.history.ChangeGroup;
import dev.runbook.etcd.objects.history.ObjectChange;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The history of a running cluster, and the one lookup of old values. The sources are, from cheapest to most expensive:
 * etcd's database and log, the changes that the controller has kept, the archive, and backups. Not thread-safe.
 */
public final class ClusterHistory {
    private static final String ARCHIVE = "the archive";

    /** How long before a change the old values are looked up too, because the rows are formed from those values. */
    private static final Duration LEAD_TIME = Duration.ofMinutes(5);

    private static final Set<String> CONTROLLED_RESOURCES = Set.of("pods", "replicasets", "jobs", "endpointslices");

    private final ChangeHistory live;
    private final HistoryCache cache;
    private final Consumer<String> notes;
    private final long compactRevision;
    private final String uid;
    private final String name;
    private final KeptChanges kept;
    private final List<TimelineReader> archives = new ArrayList<>();
    private final Set<ChangeId> searched = new HashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private CompletedHistory changes;
    private boolean replaced;
    private boolean hasGap;
    private Optional<String> backup = Optional.empty();

    /**
     * Secures the values that the next compaction would destroy.
     *
     * @param keptDirectory the parent of the directories of {@link KeptChanges}
     */
    public ClusterHistory(
            LiveHistory history, ClusterArchive archive, HistoryCache cache, Path keptDirectory, Consumer<String> notes)
            throws IOException, InvalidSnapshotException {
        this.live = history.changes();
        this.cache = cache;
        this.notes = notes;
        compactRevision = live.keyspace().isPresent()
                ? live.keyspace().get().restoredKeyspaceSummary().compactRevision()
                : Long.MAX_VALUE;
        uid = live.keyspace().isPresent() ? ClusterIdentity.read(live.keyspace().get(), live.clock()) : "";
        name = history.clusterId() + "-" + Sha256.hashText(uid).substring(0, 8);
        kept = new KeptChanges(keptDirectory, name, notes);
        changes = complete(live);
        keepEndangeredValues();
        var current = new ArchivePoints(archive.timelines(), notes).findContinuedBy(history.clusterId());
        for (var timeline : archive.timelines()) {
            boolean isCurrent = current.equals(Optional.of(timeline));
            archives.add(
                    isCurrent ? 0 : archives.size(), new TimelineReader(archive, timeline, isCurrent, cache, notes));
        }
    }

    private CompletedHistory complete(ChangeHistory history) throws IOException, InvalidSnapshotException {
        var completed = new CompletedHistory(history, kept.files());
        for (var file : kept.files()) {
            completed.addValuesFrom(file, "the values that an earlier command kept");
        }
        for (var file : KeptChanges.list(cache.directory(), name + "-values-*")) {
            try {
                completed.addValuesFrom(ChangeFile.open(file), ARCHIVE);
            } catch (IOException e) {
                notes.accept("warning: discarding a cached file: " + e.getMessage());
                Files.deleteIfExists(file);
            }
        }
        return completed;
    }

    /** Keeps each deletion since the last compaction, and the first change of each key. The log has the values of later changes. */
    private void keepEndangeredValues() throws InvalidSnapshotException {
        if (live.keyspace().isEmpty()) {
            notes.accept(
                    "warning: no database could be read, so the old values of recent changes were not secured. etcd discards them 5 to 10 minutes after a change.");
            return;
        }

        var seen = new HashSet<String>();
        keep(change -> change.revision() > compactRevision
                && change.previousValue().filter(value -> value.byteSize() > 0).isPresent()
                && (seen.add(change.key()) || change.isPartOfDeletion()));
    }

    /** Keeps changes with their old values until the user removes them. A failure is only a warning, so that it prevents no undo. */
    public void keep(Predicate<LoggedChange> filter) throws InvalidSnapshotException {
        if (replaced || backup.isPresent() || live.keyspace().isEmpty()) {
            return;
        }
        var selected = new ArrayList<LoggedChange>();
        changes.forEachNotableChange(change -> {
            // A backup may be encrypted, and remains a source itself.
            if (filter.test(change)
                    && !changes.isInUnknownRange(change)
                    && changes.findAddedValue(change)
                            .filter(CompletedHistory.OldValue::fromBackup)
                            .isEmpty()) {
                selected.add(change);
            }
        });
        try {
            kept.add(selected, changes.clock());
        } catch (IOException e) {
            notes.accept("warning: cannot keep the old values in " + kept.directory() + ": " + e
                    + ". They may be lost when the cache expires, so undo the change now.");
        }
    }

    /** Keeps the changes of rows. */
    public void keepRows(List<ChangeGroup> rows) throws InvalidSnapshotException {
        var revisions = new HashSet<Long>();
        for (var row : rows) {
            row.listAll().forEach(each -> revisions.add(each.change().revision()));
            revisions.add(row.last().revision());
        }
        keep(change -> revisions.contains(change.revision()));
    }

    public Path keptDirectory() {
        return kept.directory();
    }

    /** Returns the changes that have been read, with the old values that have been found. */
    public CompletedHistory changes() {
        return changes;
    }

    /** Returns whether the changes are from before a restore, so that the running cluster does not continue them. */
    public boolean isReplaced() {
        return replaced;
    }

    /** Returns whether the running cluster could still be read at a revision when its history was secured. */
    public boolean isRevisionInEtcd(long revision) {
        return !replaced && revision >= Math.max(1, compactRevision);
    }

    /** Returns the reasons why the changes or their old values may be incomplete. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the oldest snapshot in the archive. */
    public Optional<ArchivedFile.Snapshot> findArchiveStart() {
        return archives.stream()
                .flatMap(reader -> reader.snapshots().stream())
                .min(Comparator.comparing(ArchivedFile.Snapshot::time));
    }

    /** Returns whether the archive has a snapshot from before a change. */
    public boolean isAfterArchiveStart(LoggedChange change) {
        return replaced
                || listCurrentSnapshots().stream().anyMatch(snapshot -> snapshot.revision() < change.revision());
    }

    /** Returns whether the archive probably has the old value of a change, and has not been searched for that value. */
    public boolean canSearchArchive(LoggedChange change) {
        return !searched.contains(ChangeId.of(change)) && isAfterArchiveStart(change);
    }

    private List<ArchivedFile.Snapshot> listCurrentSnapshots() {
        return archives.isEmpty() || !archives.getFirst().isCurrent()
                ? List.of()
                : archives.getFirst().snapshots();
    }

    /** Replaces the changes with those that continue a backup, which have exact revisions and all old values. */
    public void useBackup(BackupWindow window) throws InvalidSnapshotException {
        changes = new CompletedHistory(window.changes());
        replaced = window.changes().source().copy().isPresent();
        backup = Optional.of(window.snapshot());
    }

    /** Returns the location of the backup that the changes continue. */
    public Optional<String> backup() {
        return backup;
    }

    /** Adds the changes between two revisions or times, if they are older than the log and another source has them. */
    public void reachBack(RecoveryTarget first, RecoveryTarget last) throws IOException, InvalidSnapshotException {
        if (backup.isPresent() || startsBefore(live, first)) {
            return;
        }
        for (var archive : archives) {
            var window = archive.readAround(first, last);
            if (window.isPresent()) {
                prepend(window.get(), archive);
                if (last instanceof RecoveryTarget.Revision(var number)
                        && window.get().lastRevision() < Math.min(number, live.firstRevision())) {
                    hasGap = true;
                    warnings.add("the archive has a gap after revision "
                            + window.get().lastRevision() + ", so later changes in the range may be missing");
                }
                return;
            }
        }
        var older = kept.readUntil(live.firstRevision());
        if (older.isPresent() && startsBefore(older.get(), first)) {
            prependKept(older.get());
        }
    }

    /** Returns whether {@link #reachBack} has found only a part of its range. */
    public boolean hasGap() {
        return hasGap;
    }

    /** Adds a warning if a change is so close to the start of the log that its accident may have begun before the log. */
    public void warnIfNearStartOfLog(long revision) throws InvalidSnapshotException {
        long start = live.firstRevision();
        if (backup.isPresent()
                || changes.firstRevision() != start
                || start
                        <= live.keyspace().map(KeyspaceView::findBumpedRevision).orElse(1L)
                || live.firstTime().isEmpty()) {
            return;
        }
        long safeIndex = live.clock().findIndexAfter(live.firstTime().get().plus(LEAD_TIME));
        var early = new LongSummaryStatistics();
        changes.forEachNotableChange(change -> {
            if (change.index() < safeIndex) {
                early.accept(change.revision());
            }
        });
        if (revision <= early.getMax()) {
            boolean hasOlderChanges = findLastKeptRevisionBeforeLog().isPresent()
                    || listCurrentSnapshots().stream().anyMatch(snapshot -> snapshot.revision() < start);
            warnings.add("the log starts less than " + LEAD_TIME.toMinutes()
                    + " minutes before revision " + revision + ", so an earlier part of the accident may be missing. "
                    + (hasOlderChanges
                            ? "To see the earlier changes, list the history with --revision " + start
                            : "Only a backup can show what was deleted earlier"));
        }
    }

    /** Returns the revision of the newest change that the controller has kept and the log no longer has. */
    public Optional<Long> findLastKeptRevisionBeforeLog() {
        return kept.readUntil(live.firstRevision()).map(ChangeHistory::lastRevision);
    }

    /** Returns whether a history starts before the change with a revision, or before a time. */
    public static boolean startsBefore(ChangeHistory history, RecoveryTarget target) {
        return target.isAfter(history.firstRevision(), history.firstTime().orElse(Instant.MAX));
    }

    /** Adds the changes around the last deletion of a matching key, if the log has no such deletion. */
    public void reachBackToDeletion(Predicate<String> keys) throws IOException, InvalidSnapshotException {
        if (hasDeletion(changes, keys)) {
            return;
        }
        if (!listCurrentSnapshots().isEmpty()) {
            var window = archives.getFirst().readAroundDeletion(keys, live.firstRevision());
            if (window.isPresent() && isOfThisCluster(window.get().keyspace().orElseThrow())) {
                prepend(window.get(), archives.getFirst());
                return;
            }
        }
        var older = kept.readUntil(live.firstRevision());
        if (older.isPresent() && hasDeletion(older.get(), keys)) {
            prependKept(older.get());
        }
    }

    private static boolean hasDeletion(ChangeHistory history, Predicate<String> keys) throws InvalidSnapshotException {
        var deletions = new HashSet<String>();
        history.forEachNotableChange(change -> {
            if (keys.test(change.keyAsText()) && change.isPartOfDeletion()) {
                deletions.add(change.key());
            }
        });
        return !deletions.isEmpty();
    }

    private void prepend(ReplayWindow window, TimelineReader source) throws IOException, InvalidSnapshotException {
        replaced = !source.isCurrent() || !isOfThisCluster(window.keyspace().orElseThrow());
        if (replaced) {
            warnings.add("these changes are from the archive of the time before the cluster was restored or erased");
        }
        changes = replaced ? new CompletedHistory(window) : complete(new JoinedHistory(window, live));
    }

    private void prependKept(ChangeHistory older) throws IOException, InvalidSnapshotException {
        warnings.add("the log starts after revision " + live.firstRevision()
                + ". Of the earlier changes, only those that an earlier command kept are known");
        changes = complete(new JoinedHistory(older, live));
    }

    private boolean isOfThisCluster(KeyspaceView snapshot) throws InvalidSnapshotException {
        return live.keyspace().isEmpty() || uid.equals(ClusterIdentity.read(snapshot, live.clock()));
    }

    /** Selects the changes that may belong to an accident in a range of revisions, or within a few minutes of the range. */
    public Predicate<LoggedChange> selectAround(long firstRevision, long lastRevision) throws InvalidSnapshotException {
        var indexes = new LongSummaryStatistics();
        changes.forEachNotableChange(change -> {
            if (firstRevision <= change.revision() && change.revision() <= lastRevision) {
                indexes.accept(change.index());
            }
        });
        if (indexes.getCount() == 0) {
            return _ -> false;
        }
        var clock = changes.clock();
        var start =
                clock.estimate(indexes.getMin()).earliest().map(time -> clock.findIndexAfter(time.minus(LEAD_TIME)));
        var end = clock.estimate(indexes.getMax()).earliest().map(time -> clock.findIndexAfter(time.plus(LEAD_TIME)));
        long firstIndex = Math.min(indexes.getMin(), start.orElse(Long.MAX_VALUE));
        long lastIndex = Math.max(indexes.getMax(), end.orElse(0L));
        return change -> firstIndex <= change.index() && change.index() <= lastIndex && !isWorkOfController(change);
    }

    /** Such updates happen all the time, so they would make every command read the archive. */
    private static boolean isWorkOfController(LoggedChange change) {
        var state = ObjectState.of(change.value());
        return CONTROLLED_RESOURCES.contains(change.object().resource())
                && state.controlled()
                && !state.terminating()
                && state.managers().stream().noneMatch(manager -> manager.startsWith("kubectl"));
    }

    /** Returns the changes of a row that cannot be undone with the values that have been found. */
    public static List<LoggedChange> listWithoutOldValue(ChangeGroup row) {
        return row.listAll().stream()
                .map(ObjectChange::change)
                // The write that begins a deletion contains the object.
                .filter(change -> change.previousValue().isEmpty()
                        && !ObjectState.of(change.value()).terminating())
                .filter(change -> change.kind() != LoggedChange.Kind.RANGE_DELETION
                        && !change.object().isCreatedWithNamespace())
                .toList();
    }

    /** Searches the archive and then the backups for the old values that some changes lack. Returns whether any was found. */
    public boolean findOldValues(Predicate<LoggedChange> needed, SnapshotHistory backups)
            throws IOException, InvalidSnapshotException {
        int missing = changes.listMissing(needed).size();
        searchArchive(needed.and(this::canSearchArchive));
        changes.listMissing(needed).forEach(change -> searched.add(ChangeId.of(change)));
        changes.addValuesFrom(backups, needed, warnings::add);
        return changes.listMissing(needed).size() < missing;
    }

    /** The newest snapshot before a change needs the fewest segments. An older one replaces a snapshot that is unreadable. */
    private void searchArchive(Predicate<LoggedChange> needed) throws IOException, InvalidSnapshotException {
        for (var snapshot : listCurrentSnapshots().reversed()) {
            var later = needed.and(change -> snapshot.revision() < change.revision());
            var archive = archives.getFirst();
            var contents = changes.listMissing(later).isEmpty()
                    ? null
                    : archive.open(snapshot).orElse(null);
            if (contents == null || !isOfThisCluster(contents.keys())) {
                continue;
            }
            // The snapshot is at hand, so it supplies the values of the other changes too.
            addArchivedValues(archive.findInSnapshot(contents.keys(), changes.listMissing(_ -> true)));
            addArchivedValues(archive.findInSegments(snapshot, changes.listMissing(later)));
            changes.listMissing(later).forEach(change -> searched.add(ChangeId.of(change)));
        }
    }

    private void addArchivedValues(List<LoggedChange> completed) throws IOException, InvalidSnapshotException {
        if (!completed.isEmpty()) {
            var file = name + "-values-" + UUID.randomUUID();
            cache.write(
                    file,
                    target -> ChangeFile.write(
                            SelectedChanges.of(completed, List.of(live.clock())), new LinkedHashMap<>(), target));
            changes.addValuesFrom(ChangeFile.open(cache.directory().resolve(file)), ARCHIVE);
        }
    }
}
