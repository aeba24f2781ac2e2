package dev.runbook.undelete;

import dev.runbook.browse.DatedSnapshot;
import dev.runbook.browse.History;
import dev.runbook.browse.IndexEntry;
import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.etcd.objects.ObjectReference;
import dev.runbook.etcd.objects.ObjectTree;
import dev.runbook.etcd.objects.StoredObject;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** An object of a snapshot with what belongs to it: its contents, owners, namespace and definition, and what it names. */
public final class Belongings {
    private static final String DEFINITIONS = "apiextensions.k8s.io/customresourcedefinitions";

    /** Fields that name an object of the same namespace, themselves or by a field {@code name} in them, with its resource. */
    private static final Map<String, String> NAMING = Map.of(
            "configMap",
            "configmaps",
            "configMapRef",
            "configmaps",
            "configMapKeyRef",
            "configmaps",
            "secret",
            "secrets",
            "secretRef",
            "secrets",
            "secretKeyRef",
            "secrets",
            "secretName",
            "secrets",
            "imagePullSecrets",
            "secrets",
            "claimName",
            "persistentvolumeclaims",
            "serviceAccountName",
            "serviceaccounts");

    private final History history;
    private final int place;

    /** All keys of the snapshot, by the names of their objects. */
    private final Map<String, List<String>> named = new HashMap<>();

    private final Set<String> visited = new HashSet<>();

    /** Keys of all that is in the wanted namespace, or of the wanted definition. */
    private final Set<String> contents = new TreeSet<>();

    /** Each with the reason why it belongs. */
    final Map<ApiObject, String> objects = new LinkedHashMap<>();

    /** The one that was asked for; none where it cannot be read. */
    Optional<ApiObject> wanted = Optional.empty();

    final List<String> unreadable = new ArrayList<>();

    private Belongings(History history, int place) {
        this.history = history;
        this.place = place;
    }

    /** In the newest snapshot that has the object, and from before its deletion began: a namespace is half empty by then. */
    public static Belongings last(History history, ObjectReference wanted) throws IOException, BadSnapshot {
        for (int place = 0; place < history.size(); place++) {
            var keys = history.index(place).stream()
                    .map(IndexEntry::key)
                    .filter(key -> key.endsWith(wanted.words().getLast()) && wanted.matches(key))
                    .toList();
            if (keys.size() > 1) {
                throw new UndeleteFailure(
                        wanted.text() + " is several objects: " + String.join(", ", keys), "name one of these keys");
            }
            if (keys.size() == 1) {
                var found = of(history, place, keys.getFirst());
                var whole = Stream.concat(
                        found.wanted.stream(), found.objects.keySet().stream().filter(ApiObject::hasOthers));
                if (whole.noneMatch(ApiObject::isBeingDeleted)) {
                    return found;
                }
            }
        }
        throw new UndeleteFailure(
                "no backup of " + history.size() + " has " + wanted.text() + " from before its deletion",
                "`runbook browse STORE` searches them by a part of its name");
    }

    /** In one snapshot that has the key. */
    public static Belongings of(History history, int place, String key) throws IOException, BadSnapshot {
        var found = new Belongings(history, place);
        var wanted = ObjectKey.of(key);

        for (var entry : history.index(place)) {
            var object = entry.object();
            found.named.computeIfAbsent(object.name(), _ -> new ArrayList<>()).add(entry.key());
            if (wanted.equals(namespaceOf(object)) || wanted.equals(definitionOf(object))) {
                found.contents.add(entry.key());
            }
        }
        found.wanted = read(history, place, key);
        found.add(key, "");
        for (var each : found.contents) {
            found.add(each, "");
        }
        return found;
    }

    /** Empty for what is encrypted, damaged or no object, and where a field of it is not known. */
    public static Optional<ApiObject> read(History history, int place, String key) throws IOException, BadSnapshot {
        var stored = StoredObject.of(history.value(place, key));
        try {
            return ObjectTree.of(stored)
                    .filter(tree -> tree.undecoded().stream().allMatch(path -> path.matches("\\.?status\\b.*")))
                    .map(tree -> new ApiObject(tree.fields()))
                    .filter(object -> !object.name().isEmpty());
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }

    DatedSnapshot snapshot() {
        return history.snapshot(place);
    }

    private static ObjectKey namespaceOf(ObjectKey object) {
        return new ObjectKey("namespaces", "", object.namespace());
    }

    private static ObjectKey definitionOf(ObjectKey object) {
        return new ObjectKey(
                DEFINITIONS, "", object.plural() + "." + object.resource().split("/", -1)[0]);
    }

    private void add(String key, String why) throws IOException, BadSnapshot {
        if (!visited.add(key)) {
            return;
        }
        var own = ObjectKey.of(key);
        var found = read(history, place, key);
        if (found.isEmpty()) {
            unreadable.add(
                    own + " (" + StoredObject.of(history.value(place, key)).encoding() + ")");
            return;
        }
        var object = found.get();
        objects.put(object, contents.contains(key) ? "" : why);
        add(namespaceOf(own), "has " + object);
        add(definitionOf(own), "defines " + object);
        for (var owner : object.fields().at("/metadata/ownerReferences")) {
            for (var other : named.getOrDefault(owner.path("name").asString(""), List.of())) {
                // A node registers itself.
                if (!visited.contains(other)
                        && read(history, place, other)
                                .filter(each ->
                                        each.uid().equals(owner.path("uid").asString(""))
                                                && !each.type().equals("Node"))
                                .isPresent()) {
                    add(other, "owns " + object);
                }
            }
        }
        for (var naming : new TreeMap<>(NAMING).entrySet()) {
            for (var field : object.fields().findValues(naming.getKey())) {
                for (var name : field.isString() ? List.of(field) : field.findValues("name")) {
                    add(new ObjectKey(naming.getValue(), own.namespace(), name.asString("")), "named by " + object);
                }
            }
        }
    }

    private void add(ObjectKey wanted, String why) throws IOException, BadSnapshot {
        for (var key : named.getOrDefault(wanted.name(), List.of())) {
            if (ObjectKey.of(key).equals(wanted)) {
                add(key, why);
            }
        }
    }
}
