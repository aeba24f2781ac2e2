package dev.runbook.browse;

import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.ObjectKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Objects that any snapshot has. All that is given must hold; an empty text is not asked for.
 *
 * @param name a part of it
 * @param label {@code app=web}, or {@code app} for any value
 * @param text within a stored value. It is in no index, so snapshots are read for it; Secrets are not searched
 * @param deleted only those that the newest snapshot lacks
 */
public record Search(String kind, String namespace, String name, String label, String text, boolean deleted) {
    /** An object, with the place of the newest snapshot in which it is as wanted. */
    public record Found(IndexEntry entry, int place) {}

    public boolean isEmpty() {
        return (kind + namespace + name + label + text).isEmpty() && !deleted;
    }

    /** Those of newer snapshots first. */
    public List<Found> in(History history, int most) throws IOException, BadSnapshot {
        var found = new LinkedHashMap<String, Found>();
        var tried = Collections.newSetFromMap(new IdentityHashMap<IndexEntry, Boolean>());
        for (int place = 0; place < history.size(); place++) {
            for (var entry : history.index(place)) {
                if (found.size() < most
                        && entry.key().contains(name)
                        && tried.add(entry)
                        && !found.containsKey(entry.key())
                        && matches(entry)
                        && (!deleted || history.find(0, entry.key()).isEmpty())
                        && (text.isEmpty()
                                || new String(history.value(place, entry.key()), StandardCharsets.UTF_8)
                                        .contains(text))) {
                    found.put(entry.key(), new Found(entry, place));
                }
            }
        }
        return List.copyOf(found.values());
    }

    private boolean matches(IndexEntry entry) {
        var object = entry.object();
        return object.name().contains(name)
                && (kind.isEmpty() || object.isKind(kind) || object.resource().equals(kind))
                && (namespace.isEmpty()
                        || object.namespace().equals(namespace)
                        || object.equals(new ObjectKey("namespaces", "", namespace)))
                && (label.isEmpty() || entry.labels().contains("," + label + (label.contains("=") ? "," : "=")))
                && (text.isEmpty() || !object.resource().equals("secrets"));
    }
}
