package dev.runbook.etcd.objects.lookup;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.ChangeFile;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.history.source.ChangeId;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A history together with the old values that were found elsewhere. A log lacks the value before its first change of each
 * key, which for an old object is the value that an undo needs. Not thread-safe.
 */
public final class CompletedHistory implements ChangeHistory {
    /**
     * An old value from outside the history.
     *
     * @param origin names the source, to follow the word "from"
     */
    public record OldValue(MemorySegment bytes, String origin, boolean fromBackup, Accuracy accuracy) {
        public String describe() {
            return "from " + origin
                    + switch (accuracy) {
                        case EXACT -> "";
                        case UNKNOWN -> ", which may lack the object's last change";
                        case OUTDATED -> ", which lacks the object's last change";
                    };
        }
    }

    /** Whether an old value is the version that the change replaced. */
    public enum Accuracy {
        EXACT,
        UNKNOWN,
        OUTDATED
    }

    private final ChangeHistory history;
    private final Map<String, List<LoggedChange>> missingByKey = new HashMap<>();
    private final Map<ChangeId, OldValue> found = new HashMap<>();

    /** The log does not name the keys of a deleted range. These are the deletions from other sources, by Raft index and key. */
    private final Map<Long, Map<String, LoggedChange>> deletedRanges = new HashMap<>();

    private final KeptRevisions revisions;

    public CompletedHistory(ChangeHistory history) throws InvalidSnapshotException {
        this(history, List.of());
    }

    /** Creates a history whose estimated revisions agree with those in the {@code kept} files. */
    CompletedHistory(ChangeHistory history, List<ChangeFile> kept) throws InvalidSnapshotException {
        this.history = history;
        revisions = new KeptRevisions(kept);
        history.forEachNotableChange(logged -> {
            var change = revisions.correct(logged);
            if (change.kind() == LoggedChange.Kind.RANGE_DELETION) {
                deletedRanges.put(change.index(), new TreeMap<>());
            }
            if (change.previousValue().isEmpty()) {
                missingByKey
                        .computeIfAbsent(change.key(), _ -> new ArrayList<>(1))
                        .add(change);
            }
        });
    }

    /** Returns the changes that still lack their old values, oldest first. */
    List<LoggedChange> listMissing(Predicate<LoggedChange> filter) {
        return missingByKey.values().stream()
                .flatMap(List::stream)
                .filter(change -> !found.containsKey(ChangeId.of(change))
                        && findDeletedRange(change).isEmpty()
                        && filter.test(change))
                .sorted(Comparator.comparingLong(LoggedChange::revision))
                .toList();
    }

    /** Takes old values from another record of the same changes. */
    void addValuesFrom(ChangeFile file, String origin) {
        file.forEachChange(other -> {
            if (other.previousValue().isEmpty()) {
                return;
            }
            var range = deletedRanges.get(other.index());
            if (range != null) {
                range.put(other.key(), other);
            }
            for (var change : missingByKey.getOrDefault(other.key(), List.of())) {
                if (isSameChange(change, other)) {
                    found.putIfAbsent(
                            ChangeId.of(change),
                            new OldValue(other.previousValue().get(), origin, false, Accuracy.EXACT));
                }
            }
        });
    }

    /** The log has exact indexes and the database has exact revisions. The other number may be an estimate. */
    private static boolean isSameChange(LoggedChange change, LoggedChange other) {
        boolean hasSamePosition = change.index() == other.index() || change.revision() == other.revision();
        if (change.previousRevision() == 0) {
            return hasSamePosition && change.kind() == other.kind();
        }
        return change.previousRevision() == other.previousRevision()
                && (hasSamePosition || change.source() == LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION);
    }

    /**
     * Searches the backups, newest first, and stops when no older one can help. If no backup has the exact version of a
     * deleted object, an earlier version is better than none. The undo of an update needs the exact version.
     *
     */
    public void addValuesFrom(SnapshotHistory backups, Predicate<LoggedChange> needed, Consumer<String> warnings)
            throws IOException, InvalidSnapshotException {

        var open = listMissing(needed);
        for (int position = 0; position < backups.size() && !open.isEmpty(); position++) {
            var keys = backups.openKeyspaceView(position);
            var origin = "the backup " + backups.snapshot(position).describe();
            if (!isOfThisCluster(keys, backups)) {
                warnings.accept("ignoring " + origin + ", which is from another cluster");
                continue;
            }
            // The backup is at hand, so it also supplies the objects that the needed ones may depend on.
            for (var other : listMissing(needed.negate())) {
                takeValue(other, keys, origin);
            }
            var remaining = new ArrayList<LoggedChange>();
            for (var change : open) {
                if (!takeValue(change, keys, origin) && keys.revision() >= change.previousRevision()) {
                    remaining.add(change);
                }
            }
            open = remaining;
        }
    }

    private boolean isOfThisCluster(KeyspaceView backup, SnapshotHistory backups) throws InvalidSnapshotException {
        var uid = ClusterIdentity.read(backup, clock(), backups::decrypt);
        return !uid.isEmpty()
                && keyspace().isPresent()
                && uid.equals(ClusterIdentity.read(keyspace().get(), clock(), backups::decrypt));
    }

    private boolean takeValue(LoggedChange change, KeyspaceView backup, String origin) throws InvalidSnapshotException {
        var stored = backup.findKey(change.key().getBytes(StandardCharsets.ISO_8859_1))
                .orElse(null);
        if (stored == null) {
            return false;
        }
        boolean isExact = stored.modRevision() == change.previousRevision();
        boolean isEarlier =
                stored.modRevision() < (change.previousRevision() == 0 ? change.revision() : change.previousRevision());
        boolean isDeletion = change.kind() == LoggedChange.Kind.DELETION;
        if (!(isExact || (isEarlier && isDeletion))
                || ObjectState.of(stored.value()).terminating()) {
            return false;
        }
        var accuracy = isExact ? Accuracy.EXACT : Accuracy.OUTDATED;
        if (change.previousRevision() == 0) {
            // A request such as `etcdctl del` names no version, and writes between the backup and the log are unknown.
            accuracy = backup.revision() < history.firstRevision() ? Accuracy.UNKNOWN : Accuracy.EXACT;
        }
        // The backup is closed before the next one is opened.
        var copy = Arena.ofAuto().allocate(stored.value().byteSize()).copyFrom(stored.value());
        found.put(ChangeId.of(change), new OldValue(copy, origin, true, accuracy));
        return true;
    }

    /** Returns the old value of a change, if that value comes from outside the history. */
    public Optional<OldValue> findAddedValue(LoggedChange change) {
        return Optional.ofNullable(found.get(ChangeId.of(change)));
    }

    /** Describes the old values in a range of revisions that may be earlier versions than the change replaced. */
    public List<String> describeOutdatedValues(long firstRevision, long lastRevision) {
        var texts = new TreeSet<String>();
        found.forEach((id, value) -> {
            if (value.accuracy() != Accuracy.EXACT && firstRevision <= id.revision() && id.revision() <= lastRevision) {
                texts.add(RegistryKey.of(id.key()) + " comes " + value.describe());
            }
        });
        return List.copyOf(texts);
    }

    /** Returns whether a change is a part of the deletion of a range whose keys are not all known. */
    boolean isInUnknownRange(LoggedChange change) {
        return deletedRanges.containsKey(change.index())
                && findDeletedRange(change).isEmpty();
    }

    private Collection<LoggedChange> findDeletedRange(LoggedChange change) {
        return deletedRanges.getOrDefault(change.index(), Map.of()).values();
    }

    @Override
    public void forEachChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        history.forEachChange(complete(visitor));
    }

    @Override
    public void forEachNotableChange(Consumer<LoggedChange> visitor) throws InvalidSnapshotException {
        history.forEachNotableChange(complete(visitor));
    }

    private Consumer<LoggedChange> complete(Consumer<LoggedChange> visitor) {
        var visitedRanges = new HashSet<Long>();
        return logged -> {
            var change = revisions.correct(logged);
            var range = findDeletedRange(change);
            if (range.isEmpty()) {
                var old = change.previousValue().isPresent() ? null : found.get(ChangeId.of(change));
                visitor.accept(old == null ? change : change.withPreviousValue(old.bytes()));
            } else if (visitedRanges.add(change.index())) {
                range.forEach(visitor);
            }
        };
    }

    @Override
    public LogClock clock() {
        return history.clock();
    }

    @Override
    public Optional<KeyspaceView> keyspace() {
        return history.keyspace();
    }

    @Override
    public long firstRevision() {
        return history.firstRevision();
    }

    @Override
    public boolean isStartEstimated() {
        return history.isStartEstimated();
    }

    @Override
    public long lastRevision() {
        return history.lastRevision();
    }

    @Override
    public Optional<Instant> firstTime() {
        return history.firstTime();
    }

    @Override
    public String describe() {
        return history.describe();
    }
}
