package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.LogClock;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The changes that a user has selected for an undo, and the changes around them that may belong to the same accident. */
public final class ChangeSelection {
    private static final Duration NEIGHBOURING = Duration.ofMinutes(5);
    private static final Duration RELATED = Duration.ofHours(1);
    private static final int MAX_STRAY_OBJECTS = 5;

    /**
     * The changes of one row that an undo leaves in effect.
     *
     * @param isRelated whether an object is related to a selected object, rather than only changed at a similar time
     */
    public record RemainingRow(RevisionRange range, boolean isRelated, List<ObjectChange> changes) {}

    private final LogClock clock;
    private final List<RevisionRange> ranges;
    private final ChangeSummarizer overview;
    private final List<ChangeGroup> rows;
    private final NavigableSet<ObjectChange> selected = new TreeSet<>(
            Comparator.comparingLong((ObjectChange each) -> each.change().revision())
                    .thenComparingLong(each -> each.change().index())
                    .thenComparing(each -> each.change().key()));
    private final List<RevisionRange> emptyRanges = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /**
     * Selects changes. If both ends of a range belong to the row that starts at its first revision, only that row is
     * selected, because other clients may have written in between. Any other range selects all listed changes in it.
     *
     * @param only the namespace, the object or the prefix of keys whose changes are selected, or an empty string
     */
    public ChangeSelection(
            ChangeHistory history,
            Optional<EncryptionConfiguration> encryption,
            List<RevisionRange> ranges,
            String only)
            throws InvalidSnapshotException {
        this.clock = history.clock();
        this.ranges = List.copyOf(ranges);
        var span = RevisionRange.span(ranges);
        overview = ChangeSummarizer.read(history, "", false, encryption, span.first(), span.last());
        rows = overview.buildAllGroups();
        var groups = only.isEmpty()
                ? rows
                : ChangeSummarizer.read(history, only, false, encryption, span.first(), span.last())
                        .buildGroups();
        var touched = new LinkedHashSet<ChangeGroup>();
        for (var range : ranges) {
            var inRange = groups.stream()
                    .filter(group -> group.listAll().stream().anyMatch(range::contains))
                    .toList();
            select(range, inRange);
            touched.addAll(inRange);
        }
        for (var group : touched) {
            if (!selected.containsAll(group.changes())) {
                boolean isPartial = group.listAll().stream().anyMatch(selected::contains);
                warnings.add((isPartial
                                ? "the range covers only a part of this change: "
                                : "keeping another change in this range: ")
                        + group.describe() + " (" + group.range() + ")");
            }
        }
    }

    private void select(RevisionRange range, List<ChangeGroup> groups) {
        if (groups.isEmpty()) {
            emptyRanges.add(range);
        }
        var exact = groups.stream().filter(group -> isRowOf(range, group)).toList();
        for (var group : exact.isEmpty() ? groups : exact) {
            // Controllers may have deleted more objects since the range was printed.
            boolean isComplete = group.changes().stream().allMatch(range::contains);
            for (var change : group.listAll()) {
                if (isComplete || range.contains(change)) {
                    selected.add(change);
                }
            }
        }
    }

    private static boolean isRowOf(RevisionRange range, ChangeGroup group) {
        return group.first().revision() == range.first()
                && (group.last().revision() == range.last()
                        || group.listAll().stream()
                                .anyMatch(each -> each.change().revision() == range.last()));
    }

    public List<RevisionRange> ranges() {
        return ranges;
    }

    /** Returns the ranges in which no listed object was changed. */
    public List<RevisionRange> emptyRanges() {
        return List.copyOf(emptyRanges);
    }

    /** Returns the selected changes, oldest first. */
    public List<ObjectChange> changes() {
        return List.copyOf(selected);
    }

    /** Returns the warnings about rows that are not selected completely, and about objects that may be selected by mistake. */
    public List<String> listWarnings(Predicate<RegistryKey> isExcluded) {
        var all = new ArrayList<>(warnings);
        for (var row : rows) {
            if (row.operation().isEmpty() && selected.containsAll(row.changes())) {
                describeStrayObjects(row, isExcluded).ifPresent(all::add);
            }
        }
        return all;
    }

    /** Names the few untracked objects in a row of tracked objects, because another client may have deleted them. */
    private static Optional<String> describeStrayObjects(ChangeGroup row, Predicate<RegistryKey> isExcluded) {
        var applications = new TreeSet<String>();
        var offered = new HashSet<String>();
        var untracked = new TreeMap<String, Set<String>>();
        for (var change : row.changes()) {
            var key = change.change().object();
            // Kubernetes deletes these objects after their Service or their claim.
            if (change.isRemoval() && !isExcluded.test(key) && !key.resource().matches("endpoints|persistentvolumes")) {
                var relations = ObjectRelations.of(change);
                if (!relations.applications().isEmpty()) {
                    applications.add(Collections.min(relations.applications()));
                    offered.addAll(relations.offered());
                } else if (ObjectChange.decode(change.lastValue()).isPresent()) {
                    untracked.put(key.toString(), relations.sought());
                }
            }
        }
        untracked.values().removeIf(sought -> !Collections.disjoint(offered, sought));
        var strays = untracked.keySet();
        if (applications.size() != 1 || strays.isEmpty() || strays.size() > MAX_STRAY_OBJECTS) {
            return Optional.empty();
        }
        return Optional.of("these objects were deleted at the same time as objects of " + applications.first()
                + ", but are not marked as a part of it: " + String.join(", ", strays)
                + ". To leave an object out, pass --exclude KIND/NAMESPACE/NAME");
    }

    /**
     * Finds the related and neighbouring changes that are not selected and are still in effect. Related rows come first,
     * and then the nearest rows. The selection must not be empty.
     *
     * @param isSettled whether the plan recreates a deleted object anyway, or the user has excluded the object
     */
    public List<RemainingRow> findRemaining(Predicate<RegistryKey> isSettled) {
        var relations = new HashSet<String>();
        var namespaces = new HashSet<String>();
        var deletions = new HashMap<String, Long>();
        for (var change : selected) {
            if (change.type() == ObjectChange.Type.DELETED) {
                deletions.put(change.change().key(), change.change().revision());
            }
            relations.addAll(ObjectRelations.of(change).offered());
            namespaces.add(change.change().object().namespace());
        }
        var candidates = new LinkedHashMap<ChangeGroup, List<ObjectChange>>();
        var keys = new HashSet<String>();
        for (var row : rows) {
            if (!isNear(row, RELATED) || !row.isSuspect() || row.isRepetitive()) {
                continue;
            }
            for (var change : row.listPrincipalChanges()) {
                var key = change.change().object();
                // Helm and an undo change fields and remove the records of a release on purpose.
                boolean isDeliberate = row.isUndo() || row.operation().isPresent();
                boolean mayBeDamage = switch (change.type()) {
                    case DELETED ->
                        !isSettled.test(key)
                                && !(isDeliberate && HelmRecord.findRelease(key).isPresent());
                    // A change after the deletion concerns a successor of the object.
                    case CHANGED ->
                        !isDeliberate
                                && namespaces.contains(key.namespace())
                                && change.change().revision()
                                        < deletions.getOrDefault(change.change().key(), Long.MAX_VALUE);
                    case CREATED -> false;
                };
                if (mayBeDamage && !key.resource().isEmpty() && !selected.contains(change)) {
                    candidates.computeIfAbsent(row, _ -> new ArrayList<>()).add(change);
                    keys.add(change.change().key());
                }
            }
        }
        var newest = overview.findNewestChanges(keys);
        var remaining = new ArrayList<RemainingRow>();
        candidates.forEach((row, changes) -> {
            changes.removeIf(change ->
                    !isInEffect(change, newest.getOrDefault(change.change().key(), change.change())));
            boolean isRelated = changes.stream()
                    .anyMatch(change -> !Collections.disjoint(
                            relations, ObjectRelations.of(change).sought()));
            if (!changes.isEmpty() && (isRelated || isNear(row, NEIGHBOURING))) {
                remaining.add(new RemainingRow(row.range(), isRelated, List.copyOf(changes)));
            }
        });
        long start = selected.first().change().revision();
        remaining.sort(Comparator.comparing((RemainingRow row) -> !row.isRelated())
                .thenComparingLong(row -> Math.abs(row.range().first() - start)));
        return remaining;
    }

    private boolean isNear(ChangeGroup row, Duration distance) {
        return mayBeWithin(distance, row.last(), selected.first().change())
                && mayBeWithin(distance, selected.last().change(), row.first());
    }

    /** Returns false only if the Lease renewals prove a longer pause. Before the first renewal, times are unknown. */
    private boolean mayBeWithin(Duration pause, LoggedChange earlier, LoggedChange later) {
        var time = clock.estimate(earlier.index());
        var start = time.earliest().or(time::latest);
        var end = clock.estimate(later.index()).earliest();
        return start.isEmpty() || end.isEmpty() || start.get().plus(pause).isAfter(end.get());
    }

    private static boolean isInEffect(ObjectChange change, LoggedChange newest) {
        boolean exists = newest.kind() == LoggedChange.Kind.WRITE;
        if (change.type() == ObjectChange.Type.DELETED) {
            return !exists || ObjectState.of(newest.value()).terminating();
        }
        var written = ObjectChange.decode(change.change().value());
        var last = ObjectChange.decode(
                exists ? newest.value() : newest.previousValue().orElse(MemorySegment.NULL));
        if (written.isEmpty() || last.isEmpty() || change.fields().isEmpty()) {
            return true;
        }
        var changedAgain = FieldChanges.find(written.get(), last.get()).stream()
                .map(FieldChanges.Field::path)
                .toList();
        return !changedAgain.containsAll(change.fields().get());
    }

    /** Returns whether the ranges may select other changes on another controller. One exact revision rules that out. */
    public boolean hasOnlyEstimatedRevisions() {
        return !selected.isEmpty()
                && selected.stream()
                        .allMatch(each -> each.change().source() == LoggedChange.Source.LOG_WITH_ESTIMATED_REVISION);
    }
}
