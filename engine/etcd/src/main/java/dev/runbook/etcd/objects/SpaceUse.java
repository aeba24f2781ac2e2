package dev.runbook.etcd.objects;

import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.metrics.Metric;
import dev.runbook.etcd.snapshot.StoreView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;

/**
 * What the objects of one resource in one namespace take of a database.
 *
 * @param revisions versions of them that no compaction has dropped, the present ones included
 * @param bytes of keys and values of all these
 * @param presentBytes of the present ones, which a compaction leaves
 * @param prefix of exactly these objects' keys; empty if the keys are not those of Kubernetes objects
 */
public record SpaceUse(
        String resource, String namespace, String prefix, long objects, long revisions, long bytes, long presentBytes) {
    /** The largest first. */
    public static List<SpaceUse> of(StoreView store) throws BadSnapshot {
        var sums = new HashMap<List<String>, SpaceUse>();
        store.forEachRevision(key -> {
            var object = ObjectKey.of(key.nameText());
            int present = store.find(key.nameBytes())
                            .filter(last -> last.modRevision() == key.modRevision())
                            .isPresent()
                    ? 1
                    : 0;
            var name = key.nameText();
            var prefix = object.name().equals(name)
                    ? ""
                    : name.substring(0, name.length() - object.name().length());
            sums.merge(
                    List.of(object.resource(), object.namespace()),
                    new SpaceUse(
                            object.resource(),
                            object.namespace(),
                            prefix,
                            present,
                            1,
                            key.size(),
                            present * key.size()),
                    SpaceUse::plus);
        });
        return sums.values().stream()
                .sorted(Comparator.comparingLong(SpaceUse::bytes).reversed().thenComparing(SpaceUse::describe))
                .toList();
    }

    private SpaceUse plus(SpaceUse other) {
        return new SpaceUse(
                resource,
                namespace,
                prefix.equals(other.prefix) ? prefix : "",
                objects + other.objects,
                revisions + other.revisions,
                bytes + other.bytes,
                presentBytes + other.presentBytes);
    }

    public String describe() {
        return Metric.format((double) bytes) + " " + (resource.isEmpty() ? "keys of other programs" : resource)
                + (namespace.isEmpty() ? "" : " in " + namespace) + ": " + revisions + " revisions, of which " + objects
                + " with " + Metric.format((double) presentBytes) + " are current";
    }
}
