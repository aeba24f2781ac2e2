package dev.runbook.etcd.objects.undelete;

import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.core.store.MvccKeyValue;
import dev.runbook.etcd.core.wal.WalRequest;
import dev.runbook.etcd.objects.history.HelmRecord;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import dev.runbook.etcd.objects.lookup.CompletedHistory;
import dev.runbook.etcd.objects.search.ObjectIndexEntry;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;

/**
 * The current objects of a cluster, together with each deleted object as it was before its deletion began. Later values
 * are useless, because a Pod that is being deleted, for example, ends in the phase Succeeded.
 */
final class DeletedObjects implements ObjectSource {
    /** The finalizers that an API server adds when a deletion begins. */
    private static final Set<String> DELETION_FINALIZERS =
            Set.of("foregroundDeletion", "orphan", "customresourcecleanup.apiextensions.k8s.io");

    private static final int MAX_NAMES = 10;

    /** The last change of a key, and the first change and the previous value of the key's last deletion. */
    private record KeyHistory(
            LoggedChange last, boolean exists, Optional<LoggedChange> deletion, Optional<LoggedChange> valueBefore) {}

    private final CompletedHistory changes;
    private final SnapshotHistory backups;
    private final ObjectSelection selection;
    private final Instant now;
    private final Map<String, KeyHistory> keys = new TreeMap<>();
    private final Map<String, MemorySegment> values = new TreeMap<>();
    private final Map<RegistryKey, String> origins = new HashMap<>();
    private final Set<String> deletionsWithoutValue = new TreeSet<>();
    private final List<String> warnings = new ArrayList<>();

    DeletedObjects(CompletedHistory changes, SnapshotHistory backups, ObjectSelection selection, Instant now)
            throws InvalidSnapshotException {
        this.changes = changes;
        this.backups = backups;
        this.selection = selection;
        this.now = now;
        changes.forEachNotableChange(this::track);
        if (changes.keyspace().isPresent()) {
            var database = changes.keyspace().get();
            database.forEachKeyInFileOrder(key -> trackStoredValue(key, database.revision()));
        }
        chooseValues();
    }

    /** Adds a key of the database, which is right where the log is doubtful, unless the key was changed afterwards. */
    private void trackStoredValue(MvccKeyValue stored, long databaseRevision) {
        var write = new LoggedChange(
                0,
                stored.modRevision(),
                LoggedChange.Source.DATABASE,
                LoggedChange.Kind.WRITE,
                WalRequest.toKey(stored.name()),
                stored.value(),
                0,
                Optional.empty());
        var key = write.keyAsText();
        var known = keys.get(key);
        if (write.isRoutine(changes.clock())) {
            return;
        }
        if (known == null && isIntact(key, stored.value())) {
            values.put(key, stored.value());
        } else if (known == null || known.last().revision() <= databaseRevision) {
            track(write);
        }
    }

    private void track(LoggedChange change) {
        if (change.kind() == LoggedChange.Kind.RANGE_DELETION || change.isRoutine(changes.clock())) {
            return;
        }
        var key = change.keyAsText();
        var old = keys.getOrDefault(key, new KeyHistory(change, false, Optional.empty(), Optional.empty()));
        boolean exists = change.kind() == LoggedChange.Kind.WRITE
                && isIntact(key, change.value())
                && !isPartOfUninstall(change, old);
        if (exists || (!old.exists() && old.deletion().isPresent())) {
            keys.put(key, new KeyHistory(change, exists, old.deletion(), old.valueBefore()));
            return;
        }
        // The write of an old value may precede the history, so its position is unknown.
        var before = change.previousValue()
                .filter(value -> value.byteSize() > 0 && isIntact(key, value))
                .map(value -> new LoggedChange(
                        old.exists() ? old.last().index() : 0,
                        change.previousRevision(),
                        change.source(),
                        LoggedChange.Kind.WRITE,
                        change.key(),
                        value,
                        0,
                        Optional.empty()));
        keys.put(key, new KeyHistory(change, false, Optional.of(change), before));
    }

    /** The deletion of a release's record begins when Helm marks it. A mark from before the history is an ordinary value. */
    private boolean isPartOfUninstall(LoggedChange write, KeyHistory old) {
        boolean hasEarlierValue =
                write.previousValue().filter(value -> value.byteSize() > 0).isPresent()
                        || (!old.exists() && old.valueBefore().isPresent());
        return hasEarlierValue
                && HelmRecord.isUninstallMark(
                        write.object(), MemorySegment.ofArray(decrypt(write.keyAsText(), write.value())));
    }

    private boolean isIntact(String key, MemorySegment value) {
        return !ObjectState.of(MemorySegment.ofArray(decrypt(key, value))).terminating();
    }

    private void chooseValues() {
        var cutoffs = new HashMap<ObjectPathArgument, Long>();
        keys.forEach((key, history) -> history.deletion()
                .ifPresent(deletion -> selection.targets().stream()
                        .filter(target -> target.matchesEtcdKey(key))
                        .forEach(target -> cutoffs.put(target, deletion.revision()))));
        var earlier = new ArrayList<String>();
        keys.forEach((key, history) -> {
            // An object that was already gone when its namespace was deleted was probably deleted on purpose.
            boolean wanted = history.deletion()
                    .filter(deletion -> selection.targets().stream()
                            .anyMatch(target -> target.includesEtcdKey(key)
                                    && deletion.revision() >= cutoffs.getOrDefault(target, 0L)))
                    .isPresent();
            if (history.exists() && !(wanted && history.valueBefore().isPresent())) {
                values.put(key, history.last().value());
            } else if (wanted || !isSelected(key)) {
                addDeletedValue(key, history);
            } else if (history.valueBefore()
                    .filter(value -> ObjectState.of(value.value()).controlled())
                    .isEmpty()) {
                earlier.add(RegistryKey.of(key).toString());
            }
        });
        if (!earlier.isEmpty()) {
            warnings.add("not restoring " + CountFormatter.format(earlier.size(), "object")
                    + " that had been deleted before " + selection.describeTargets() + ": "
                    + String.join(", ", earlier.subList(0, Math.min(MAX_NAMES, earlier.size())))
                    + (earlier.size() > MAX_NAMES ? ", ..." : "")
                    + ". To restore such an object, add it to the command");
        }
    }

    private void addDeletedValue(String key, KeyHistory history) {
        var deletion = history.deletion().orElseThrow();
        var value = history.valueBefore()
                .map(LoggedChange::value)
                .or(() -> removeDeletionMarks(decrypt(key, deletion.value())))
                .or(() -> deletion.previousValue().flatMap(last -> removeDeletionMarks(decrypt(key, last))));
        if (value.isEmpty()) {
            deletionsWithoutValue.add(key);
            return;
        }
        var write = history.valueBefore().orElse(deletion);
        values.put(key, value.get());
        var source = write.source() == LoggedChange.Source.DATABASE ? "etcd's history" : "the write-ahead log";
        var origin = changes.findAddedValue(deletion)
                .map(CompletedHistory.OldValue::describe)
                .orElseGet(() -> "from " + source + ", written " + describeAge(write));
        origins.put(deletion.object(), origin + ", deleted " + describeAge(deletion));
    }

    /** Recovers an object from the write that began its deletion, which may be the only write of it in the log. */
    static Optional<MemorySegment> removeDeletionMarks(byte[] value) {
        return UnstructuredObject.tryDecode(StoredObject.of(value))
                .filter(object -> object.undecoded().isEmpty())
                .map(object -> {
                    var metadata = object.fields().withObjectProperty("metadata");
                    metadata.remove(List.of("deletionTimestamp", "deletionGracePeriodSeconds"));
                    if (metadata.get("finalizers") instanceof ArrayNode finalizers) {
                        finalizers.removeIf(name -> DELETION_FINALIZERS.contains(name.asString("")));
                    }
                    return MemorySegment.ofArray(JsonMapper.shared().writeValueAsBytes(object.fields()));
                });
    }

    private String describeAge(LoggedChange change) {
        var time = changes.clock().estimate(change.index());
        return time.earliest()
                .map(this::formatAge)
                .or(() -> time.latest().map(latest -> "more than " + formatAge(latest)))
                .orElse("at revision " + change.revision());
    }

    private String formatAge(Instant time) {
        return Durations.describe(Duration.between(time, now)) + " ago";
    }

    private boolean isSelected(String key) {
        return selection.targets().stream().anyMatch(target -> target.includesEtcdKey(key));
    }

    private byte[] decrypt(String key, MemorySegment value) {
        return backups.decrypt(key.getBytes(StandardCharsets.UTF_8), MappedMemoryReader.copyToByteArray(value));
    }

    boolean hasDeletionOfSelectedObject() {
        return keys.entrySet().stream()
                .anyMatch(key -> key.getValue().deletion().isPresent() && isSelected(key.getKey()));
    }

    /** Returns the selected objects whose deletion is in the log, but whose value is neither there nor in a backup. */
    List<String> listUnrecoverable() {
        return deletionsWithoutValue.stream()
                .filter(this::isSelected)
                .map(RegistryKey::of)
                .filter(key -> selection.isIncluded(key) && !selection.isExcluded(key))
                .filter(key -> !key.isCreatedWithNamespace())
                .map(RegistryKey::toString)
                .toList();
    }

    /** Describes the source and the age of a deleted object's value. */
    Optional<String> describeOrigin(RegistryKey key) {
        return Optional.ofNullable(origins.get(key));
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    @Override
    public List<ObjectIndexEntry> loadIndex() {
        return buildIndex(values);
    }

    static List<ObjectIndexEntry> buildIndex(Map<String, MemorySegment> values) {
        return values.entrySet().stream()
                .map(entry -> ObjectIndexEntry.of(
                        entry.getKey(), new MvccKeyValue(MemorySegment.NULL, 0, 0, 0, 0, entry.getValue()), null))
                .toList();
    }

    @Override
    public byte[] readValue(String key) {
        return decrypt(key, values.getOrDefault(key, MemorySegment.NULL));
    }

    @Override
    public boolean hasEarlierVersion(RegistryKey key) {
        return origins.containsKey(key);
    }

    @Override
    public String describe() {
        return "the history of " + changes.describe();
    }
}
