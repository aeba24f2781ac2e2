package dev.runbook.etcd.objects.history;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds and reverts the differences between two versions of a Kubernetes object. The items of a list are matched by
 * their names, as containers are. A list without unique names counts as one field.
 */
public final class FieldChanges {
    /** The fields that API servers and controllers maintain. */
    private static final Set<String> IGNORED = Set.of(
            "apiVersion",
            "status",
            "metadata.creationTimestamp",
            "metadata.finalizers",
            "metadata.generation",
            "metadata.managedFields",
            "metadata.ownerReferences",
            "metadata.resourceVersion",
            "metadata.uid");

    /**
     * A field that differs. A value is a missing node if the field does not exist.
     *
     * @param path such as {@code spec.template.spec.containers.web.image}
     */
    public record Field(String path, JsonNode before, JsonNode after) {
        /** Shows only numbers, booleans and images, because any other text may be a password. */
        public String describe(boolean isSecret) {
            if (before.isMissingNode() || after.isMissingNode()) {
                return path + (after.isMissingNode() ? " removed" : " added");
            }
            boolean isHarmless = (before.isNumber() && after.isNumber())
                    || (before.isBoolean() && after.isBoolean())
                    || path.matches("spec\\..*ontainers\\.[^.]+\\.image");
            return path
                    + (isHarmless && !isSecret ? " " + before.asString("") + " to " + after.asString("") : " changed");
        }
    }

    private FieldChanges() {}

    /** Returns the fields that differ, except for those that API servers and controllers maintain. */
    public static List<Field> find(JsonNode before, JsonNode after) {
        var fields = new ArrayList<Field>();
        collect("", before, after, fields);
        return fields;
    }

    private static void collect(String path, JsonNode before, JsonNode after, List<Field> fields) {
        if (IGNORED.contains(path) || isSame(before, after)) {
            return;
        }
        var old = toChildren(before);
        var next = toChildren(after);
        if (old.isEmpty() || next.isEmpty() || isSame(old.get(), next.get())) {
            fields.add(new Field(path, before, after));
            return;
        }
        for (var name : listNames(old.get(), next.get())) {
            collect(join(path, name), old.get().path(name), next.get().path(name), fields);
        }
    }

    /**
     * Returns a copy of the current object without the change from {@code before} to {@code after}. The
     * reverted fields have their earlier {@linkplain FieldManagers managers}.
     *
     * @param onConflict receives the path of each field that was changed again, and returns whether to revert it anyway
     */
    public static ObjectNode revert(
            ObjectNode before, ObjectNode after, ObjectNode current, Predicate<String> onConflict) {
        var reverted =
                (ObjectNode) revert("", before, after, current, onConflict).deepCopy();
        var managers = FieldManagers.revert(before, after, current, reverted);
        if (reverted.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove("managedFields");
            if (!managers.isEmpty()) {
                metadata.set("managedFields", managers);
            }
        }
        return reverted;
    }

    private static JsonNode revert(
            String path, JsonNode before, JsonNode after, JsonNode current, Predicate<String> onConflict) {
        if (IGNORED.contains(path) || isSame(before, after) || isSame(before, current)) {
            return current;
        }
        if (isSame(after, current) && !path.matches("|metadata")) {
            return before;
        }
        var old = toChildren(before);
        var next = toChildren(after);
        var live = toChildren(current);
        // Part of a structure that was removed later must not come back, and an added item must not lose its name.
        if (old.isEmpty()
                || next.isEmpty()
                || live.isEmpty()
                || current.isMissingNode()
                || (before.isMissingNode() && after.has("name"))
                || isSame(old.get(), next.get())) {
            return onConflict.test(path) ? before : current;
        }
        var merged = JsonNodeFactory.instance.objectNode();
        for (var name : mergeNames(live.get(), old.get())) {
            var value = revert(
                    join(path, name),
                    old.get().path(name),
                    next.get().path(name),
                    live.get().path(name),
                    onConflict);
            if (!value.isMissingNode()) {
                merged.set(name, value);
            }
        }
        if (merged.isEmpty() && before.isMissingNode()) {
            return MissingNode.getInstance();
        }
        return current.isArray() ? merged.arrayNode().addAll(merged.values()) : merged;
    }

    /** Returns the fields of an object or the named items of a list, or empty if the value cannot be divided. */
    private static Optional<ObjectNode> toChildren(JsonNode value) {
        if (value instanceof ObjectNode fields) {
            return Optional.of(fields);
        }
        var items = JsonNodeFactory.instance.objectNode();
        value.valueStream()
                .filter(item -> item.path("name").isString())
                .forEach(item -> items.set(item.path("name").asString(), item));
        if (value.isMissingNode() || (value.isArray() && items.size() == value.size())) {
            return Optional.of(items);
        }
        return Optional.empty();
    }

    /** Inserts each former name after its former predecessor, because the order of init containers and routes matters. */
    private static List<String> mergeNames(ObjectNode live, ObjectNode former) {
        var names = new ArrayList<>(live.propertyNames());
        int position = 0;
        for (var name : former.propertyNames()) {
            if (!live.has(name)) {
                names.add(position, name);
            }
            position = names.indexOf(name) + 1;
        }
        return names;
    }

    private static Set<String> listNames(ObjectNode first, ObjectNode second) {
        var names = new LinkedHashSet<>(first.propertyNames());
        names.addAll(second.propertyNames());
        return names;
    }

    private static String join(String path, String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    /** Compares numbers by value, because the decoders of protobuf and JSON use different types. */
    static boolean isSame(JsonNode first, JsonNode second) {
        return first.equals(
                (left, right) -> left.isNumber() && right.isNumber()
                        ? left.decimalValue().compareTo(right.decimalValue())
                        : Boolean.compare(left.equals(right), true),
                second);
    }
}
