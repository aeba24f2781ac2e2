package dev.runbook.etcd.objects.history;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The owners of an object's fields, as {@code metadata.managedFields} records them. Server-side apply, which Helm 4
 * uses, refuses to change a field of another manager, and removes only its own fields. A value that is set back
 * therefore needs its earlier owners too.
 *
 * <p>A field is a path of keys in the FieldsV1 format (sigs.k8s.io/structured-merge-diff: fieldpath).
 */
public final class FieldManagers {
    /** Identifies an entry of managedFields (k8s.io/apimachinery: BuildManagerIdentifier). */
    private record Manager(String name, String operation, String subresource, String apiVersion) {
        static Manager of(JsonNode entry) {
            var operation = entry.path("operation").asString("");
            return new Manager(
                    entry.path("manager").asString(""),
                    operation,
                    entry.path("subresource").asString(""),
                    operation.equals("Apply") ? "" : entry.path("apiVersion").asString(""));
        }
    }

    private final Map<Manager, ObjectNode> entries = new LinkedHashMap<>();
    private final Map<List<String>, Set<Manager>> owners = new LinkedHashMap<>();

    /** The fields that have owned fields within them. The owner of such a field owns only its existence. */
    private final Set<List<String>> structures = new HashSet<>();

    private FieldManagers(JsonNode object) {
        for (var entry : object.at("/metadata/managedFields")) {
            if (entry instanceof ObjectNode fields) {
                entries.put(Manager.of(entry), fields);
                addFields(Manager.of(entry), List.of(), entry.path("fieldsV1"));
            }
        }
    }

    private void addFields(Manager manager, List<String> field, JsonNode set) {
        if (!field.isEmpty() && (set.isEmpty() || set.has("."))) {
            owners.computeIfAbsent(field, _ -> new LinkedHashSet<>()).add(manager);
        }
        for (var member : set.properties()) {
            if (!member.getKey().equals(".")) {
                structures.add(field);
                var child = new ArrayList<>(field);
                child.add(member.getKey());
                addFields(manager, child, member.getValue());
            }
        }
    }

    /** Returns whether every field has the same owners in both objects. */
    public static boolean haveSameOwners(JsonNode first, JsonNode second) {
        return new FieldManagers(first).owners.equals(new FieldManagers(second).owners);
    }

    /**
     * Returns the managedFields of an object whose values were set back. A field gets its earlier owners if it has its
     * earlier value, and the change or its reversal concerned the field. Any other field keeps its current owners.
     *
     * @param reverted the current object without the change from {@code before} to {@code after}
     */
    static ArrayNode revert(JsonNode before, JsonNode after, JsonNode current, JsonNode reverted) {
        var old = new FieldManagers(before);
        var next = new FieldManagers(after);
        var live = new FieldManagers(current);
        var fields = new LinkedHashSet<>(live.owners.keySet());
        fields.addAll(old.owners.keySet());
        var sets = new LinkedHashMap<Manager, ObjectNode>();
        for (var field : fields) {
            boolean isStructure = old.structures.contains(field) || live.structures.contains(field);
            var earlierValue = readValue(before, field, isStructure);
            Predicate<JsonNode> hasEarlierValue =
                    object -> FieldChanges.isSame(earlierValue, readValue(object, field, isStructure));
            boolean isUntouched = hasEarlierValue.test(after)
                    && hasEarlierValue.test(current)
                    && old.listOwners(field).equals(next.listOwners(field));
            var source = isUntouched || !hasEarlierValue.test(reverted) ? live : old;
            for (var manager : source.listOwners(field)) {
                markAsOwned(sets.computeIfAbsent(manager, _ -> JsonNodeFactory.instance.objectNode()), field);
            }
        }
        var result = JsonNodeFactory.instance.arrayNode();
        sets.forEach((manager, set) -> {
            removeMarksOfLeaves(set);
            // An entry keeps its current time only if its manager has written since the change.
            boolean isCurrent = live.entries.containsKey(manager)
                    && (!old.entries.containsKey(manager)
                            || !live.getTime(manager).equals(next.getTime(manager)));
            result.addObject()
                    .setAll((isCurrent ? live : old).getEntry(manager))
                    .set("fieldsV1", set);
        });
        return result;
    }

    private Set<Manager> listOwners(List<String> field) {
        return owners.getOrDefault(field, Set.of());
    }

    private ObjectNode getEntry(Manager manager) {
        return entries.getOrDefault(manager, JsonNodeFactory.instance.objectNode());
    }

    private String getTime(Manager manager) {
        return getEntry(manager).path("time").asString("");
    }

    private static void markAsOwned(ObjectNode set, List<String> field) {
        var node = set;
        for (var key : field) {
            node = node.withObjectProperty(key);
        }
        node.putObject(".");
    }

    /** The format has the mark "." only on a field with members, and writes any other field as an empty object. */
    private static void removeMarksOfLeaves(JsonNode set) {
        if (set.size() == 1 && set instanceof ObjectNode members) {
            members.remove(".");
        }
        set.forEach(FieldManagers::removeMarksOfLeaves);
    }

    /** Returns the value of a field. For a structure, returns only whether it exists. */
    private static JsonNode readValue(JsonNode object, List<String> field, boolean isStructure) {
        var value = object;
        for (var key : field) {
            value = key.startsWith("f:") ? value.path(key.substring(2)) : findItem(value, key);
        }
        return isStructure ? BooleanNode.valueOf(!value.isMissingNode()) : value;
    }

    /** Finds the item of a list by some of its fields ("k:"), or by its value ("v:"). */
    private static JsonNode findItem(JsonNode list, String key) {
        JsonNode wanted;
        try {
            wanted = JsonMapper.shared().readTree(key.substring(key.indexOf(':') + 1));
        } catch (JacksonException malformed) {
            // No API server writes such a key, so it names no item.
            return MissingNode.getInstance();
        }
        for (var item : list) {
            var identity = key.startsWith("k:") && item instanceof ObjectNode fields
                    ? fields.objectNode().setAll(fields).retain(wanted.propertyNames())
                    : item;
            if (FieldChanges.isSame(wanted, identity)) {
                return item;
            }
        }
        return MissingNode.getInstance();
    }
}
