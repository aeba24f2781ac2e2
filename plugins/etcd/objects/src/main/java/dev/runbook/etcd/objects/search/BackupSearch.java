package dev.runbook.etcd.objects.search;

import dev.runbook.api.step.StepPlan;
import dev.runbook.engine.runtime.plan.UnifiedDiff;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.objects.ObjectYamlRenderer;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds the changes of objects from one backup to the next.
 *
 * @param object an object, a namespace, a prefix of etcd keys, or a part of a name. The empty string matches every object.
 * @param all whether to include Leases, Events, and each object of a deleted namespace
 */
public record BackupSearch(SnapshotHistory history, String object, boolean all) {
    public enum Kind {
        DELETED,
        CHANGED,
        CREATED,
        /** The object is in the oldest backup, so its earlier changes are unknown. */
        PRESENT
    }

    /**
     * A difference between a backup and the one before it.
     *
     * @param source the newest backup up to {@code backup} that contains the object
     * @param diff the changed YAML lines with Secret values hidden, if the search names this object
     */
    public record Change(
            TimestampedSnapshot backup, String key, Kind kind, TimestampedSnapshot source, List<String> diff) {}

    /** The matching objects in one backup, by etcd key. Only an object that the search names has its YAML. */
    private record Contents(
            TimestampedSnapshot backup, Map<String, ObjectIndexEntry> entries, Map<String, String> yaml) {}

    /**
     * Returns the changes, newest first. Reads older backups only until more than {@code limit} changes are found. An
     * unreadable backup is skipped with a warning, unless no backup is readable.
     */
    public List<Change> findChanges(int limit, Consumer<String> warnings) throws IOException, InvalidSnapshotException {
        var changes = new ArrayList<Change>();
        Contents newer = null;
        for (int position = 0; position < history.size() && changes.size() <= limit; position++) {
            try {
                var older = read(position);
                if (newer != null) {
                    changes.addAll(compare(older, newer));
                }
                newer = older;
            } catch (IOException | InvalidSnapshotException e) {
                if (newer == null && position == history.size() - 1) {
                    throw e;
                }
                warnings.accept("skipped " + history.snapshot(position).name() + ": " + e.getMessage());
            }
        }
        if (newer != null && changes.size() <= limit) {
            for (var key : newer.entries().keySet()) {
                changes.add(new Change(newer.backup(), key, Kind.PRESENT, newer.backup(), List.of()));
            }
        }
        return changes;
    }

    private Contents read(int position) throws IOException, InvalidSnapshotException {
        var reference = ObjectPathArgument.parseObjectOrNamespace(object);
        var contents = new Contents(history.snapshot(position), new TreeMap<>(), new HashMap<>());
        for (var entry : history.loadIndex(position)) {
            var key = entry.key();
            boolean matches = key.startsWith(object)
                    || reference.includesEtcdKey(key)
                    || entry.objectKey().name().contains(object);
            if (reference.matchesEtcdKey(key)) {
                var value = history.readValue(position, key);
                contents.entries().put(key, entry);
                contents.yaml()
                        .put(
                                key,
                                ObjectYamlRenderer.toYaml(
                                        entry.objectKey(),
                                        StoredObject.of(value),
                                        value,
                                        ObjectYamlRenderer.SecretVisibility.HIDDEN));
            } else if (matches
                    && (all
                            || !(key.equals("compact_rev_key")
                                    || (key.startsWith("/registry/") && LoggedChange.isRoutineObject(key))))) {
                contents.entries().put(key, entry);
            }
        }
        return contents;
    }

    private List<Change> compare(Contents older, Contents newer) {
        var deleted = older.entries().keySet().stream()
                .filter(key -> !newer.entries().containsKey(key))
                .toList();
        var deletedObjects = deleted.stream().map(RegistryKey::of).collect(Collectors.toSet());
        var changes = new ArrayList<Change>();
        for (var key : deleted) {
            if (all || !deletedObjects.contains(RegistryKey.of(key).toNamespaceKey())) {
                changes.add(new Change(newer.backup(), key, Kind.DELETED, older.backup(), List.of()));
            }
        }
        newer.entries().forEach((key, entry) -> {
            var before = older.entries().get(key);
            if (before == null) {
                changes.add(new Change(newer.backup(), key, Kind.CREATED, newer.backup(), List.of()));
            } else if (!before.equals(entry)) {
                changes.add(new Change(newer.backup(), key, Kind.CHANGED, newer.backup(), diff(key, older, newer)));
            }
        });
        return changes;
    }

    private static List<String> diff(String key, Contents older, Contents newer) {
        var before = older.yaml().get(key);
        var after = newer.yaml().get(key);
        if (before == null || after == null) {
            return List.of();
        }
        // Skip the two file header lines of the diff.
        var lines = UnifiedDiff.render(new StepPlan.FileDiff("", before, after)).stream()
                .skip(2)
                .filter(line -> !line.startsWith("@@"))
                .toList();
        return lines.isEmpty() ? List.of("(only hidden values or managedFields changed)") : lines;
    }
}
