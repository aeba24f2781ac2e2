package dev.runbook.etcd.core.objects;

import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.metrics.EtcdMetric;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/**
 * The database space used by the objects of one resource in one namespace.
 *
 * @param revisions the number of uncompacted revisions, including the current ones
 * @param bytes the size of the keys and values of all those revisions
 * @param currentBytes the size of the current revisions, which compaction retains
 * @param prefix the key prefix that selects exactly these objects, or an empty string if the keys do not belong to
 *     Kubernetes objects
 */
public record DatabaseSpaceUsage(
        String resource, String namespace, String prefix, long objects, long revisions, long bytes, long currentBytes) {
    /** Returns the space usage of each resource and namespace, largest first. */
    public static List<DatabaseSpaceUsage> of(KeyspaceView store) throws InvalidSnapshotException {
        var sums = new HashMap<List<String>, DatabaseSpaceUsage>();
        store.forEachRevision(key -> {
            var object = RegistryKey.of(key.keyAsString());
            var latest = store.findKey(key.keyAsBytes()).filter(last -> last.modRevision() == key.modRevision());
            int present = latest.isPresent() ? 1 : 0;
            var name = key.keyAsString();
            var prefix = object.name().equals(name)
                    ? ""
                    : name.substring(0, name.length() - object.name().length());
            var usage = new DatabaseSpaceUsage(
                    object.resource(), object.namespace(), prefix, present, 1, key.size(), present * key.size());
            sums.merge(List.of(object.resource(), object.namespace()), usage, DatabaseSpaceUsage::plus);
        });
        return sums.values().stream()
                .sorted(Comparator.comparingLong(DatabaseSpaceUsage::bytes)
                        .reversed()
                        .thenComparing(DatabaseSpaceUsage::describe))
                .toList();
    }

    private DatabaseSpaceUsage plus(DatabaseSpaceUsage other) {
        return new DatabaseSpaceUsage(
                resource,
                namespace,
                prefix.equals(other.prefix) ? prefix : "",
                objects + other.objects,
                revisions + other.revisions,
                bytes + other.bytes,
                currentBytes + other.currentBytes);
    }

    public String describe() {
        return EtcdMetric.formatValueWithUnit((double) bytes) + " "
                + (resource.isEmpty() ? "non-Kubernetes keys" : resource)
                + (namespace.isEmpty() ? "" : " in " + namespace) + ": " + revisions
                + (revisions == 1 ? " revision, " : " revisions, ") + objects
                + " current (" + EtcdMetric.formatValueWithUnit((double) currentBytes) + ")";
    }
}
