package dev.runbook.etcd.objects.history;

import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.history.LoggedChange;
import dev.runbook.etcd.core.history.ObjectState;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import java.lang.foreign.MemorySegment;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a change of a key means for the Kubernetes object in it.
 *
 * @param change the change, with decrypted values
 * @param manager the field manager that made the change, or an empty string if it is unknown, as for any deletion
 * @param fields the paths of the changed fields, or empty if they are unknown or the object was not updated.
 *     The list is empty for a routine update.
 */
public record ObjectChange(LoggedChange change, Type type, String manager, Optional<List<String>> fields) {
    private static final int DESCRIBED_FIELDS = 3;
    private static final Pattern ITEM_NAME = Pattern.compile("k:.*\"name\":\"([^\"]+)\".*");

    /** The taints that the node controller derives from the conditions and the settings of a Node. */
    private static final Pattern CONDITION_TAINT = Pattern.compile(
            "node\\.kubernetes\\.io/(not-ready|unreachable|unschedulable|network-unavailable|(memory|disk|pid)-pressure)");

    public enum Type {
        /** The object was removed, or its deletion began. */
        DELETED,
        CHANGED,
        CREATED;

        String verb() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    static ObjectChange of(LoggedChange change) {
        var state = ObjectState.of(change.value());
        if (change.kind() != LoggedChange.Kind.WRITE || state.terminating()) {
            return new ObjectChange(change, Type.DELETED, "", Optional.empty());
        }
        if (change.previousValue().filter(value -> value.byteSize() == 0).isPresent()) {
            return new ObjectChange(
                    change, Type.CREATED, state.managers().stream().findFirst().orElse(""), Optional.empty());
        }
        var before = change.previousValue().flatMap(ObjectChange::decode);
        var after = decode(change.value());
        var fields = before.flatMap(old -> after.map(next -> FieldChanges.find(old, next)));
        if (fields.isPresent() && isRoutineUpdate(change.object(), fields.get())) {
            return new ObjectChange(change, Type.CHANGED, "", Optional.of(List.of()));
        }
        var paths = fields.map(all -> all.stream().map(FieldChanges.Field::path).toList());
        return new ObjectChange(
                change,
                Type.CHANGED,
                after.map(next -> findManager(next, paths)).orElse(""),
                paths);
    }

    /** Recognizes the writes of Kubernetes that leave no field manager. Like a status update, they count as no change. */
    private static boolean isRoutineUpdate(RegistryKey object, List<FieldChanges.Field> fields) {
        return switch (object.resource()) {
            // Only a binding can set the node of an existing Pod. It may also add labels and annotations.
            case "pods" -> fields.stream().anyMatch(field -> field.path().equals("spec.nodeName"));
            case "nodes" ->
                fields.stream()
                        .allMatch(field -> field.path().equals("spec.taints")
                                && listManualTaints(field.before()).equals(listManualTaints(field.after())));
            default -> false;
        };
    }

    private static List<JsonNode> listManualTaints(JsonNode taints) {
        return taints.valueStream()
                .filter(taint ->
                        !CONDITION_TAINT.matcher(taint.path("key").asString("")).matches())
                .toList();
    }

    /**
     * Chooses the newest entry of managedFields that owns a changed field, because a write takes over the fields that it
     * changes. A client that only removes fields leaves no such entry, and neither does a scale to zero.
     */
    private static String findManager(ObjectNode object, Optional<List<String>> changed) {
        return object.at("/metadata/managedFields")
                .valueStream()
                .filter(entry -> changed.isEmpty()
                        || changed.get().stream().anyMatch(path -> owns(entry.path("fieldsV1"), path)))
                .max(Comparator.comparing(entry -> entry.path("time").asString("")))
                .map(entry -> entry.path("manager").asString(""))
                .orElse("");
    }

    /** Returns whether a set in the FieldsV1 format includes the field, a part of it, or an atomic value around it. */
    private static boolean owns(JsonNode set, String path) {
        for (var member : set.properties()) {
            var key = member.getKey();
            var item = ITEM_NAME.matcher(key);
            var name = key.startsWith("f:") ? key.substring(2) : item.matches() ? item.group(1) : "";
            if (path.equals(name)
                    || (path.startsWith(name + ".")
                            && (member.getValue().isEmpty()
                                    || owns(member.getValue(), path.substring(name.length() + 1))))) {
                return true;
            }
        }
        return false;
    }

    /** Decodes a decrypted value. Returns empty if the value is not a readable object. */
    public static Optional<ObjectNode> decode(MemorySegment value) {
        return UnstructuredObject.tryDecodeFields(MappedMemoryReader.copyToByteArray(value));
    }

    /** Returns the new value, or the last value of a removed object. The value has no bytes if it is unknown. */
    public MemorySegment lastValue() {
        return change.value().byteSize() > 0
                ? change.value()
                : change.previousValue().orElse(MemorySegment.NULL);
    }

    /** Returns whether the change deletes the object, or marks a Helm release for deletion. */
    boolean isRemoval() {
        return type == Type.DELETED
                || (type == Type.CHANGED && HelmRecord.isUninstallMark(change.object(), change.value()));
    }

    /** Returns the program that made the change. */
    String client() {
        return toClient(manager);
    }

    /** kubectl has a field manager for each of its commands. Helm writes its records as Helm, and objects as helm. */
    static String toClient(String manager) {
        if (manager.startsWith("kubectl")) {
            return "kubectl";
        }
        return manager.equals("Helm") ? "helm" : manager;
    }

    /** Counts objects of this object's kind, as in "4 Deployments". */
    String formatCount(long count) {
        var plural = change.object().plural();
        var kind =
                StoredObject.of(MappedMemoryReader.copyToByteArray(lastValue())).kind();
        int stem = Math.max(0, kind.length() - 1);
        return kind.isEmpty() || !plural.regionMatches(true, 0, kind, 0, stem)
                ? count + " " + plural
                : count + " " + (count == 1 ? kind : kind.substring(0, stem) + plural.substring(stem));
    }

    /** Describes the change without any value that may be secret. The text may contain control characters. */
    public String describe() {
        var object = change.object();
        if (object.resource().isEmpty() || change.kind() == LoggedChange.Kind.RANGE_DELETION) {
            return change.describe();
        }
        if (fields.orElse(List.of()).isEmpty()) {
            return object + " " + type.verb();
        }
        var all = FieldChanges.find(
                change.previousValue().flatMap(ObjectChange::decode).orElseThrow(),
                decode(change.value()).orElseThrow());
        return object + ": "
                + all.stream()
                        .sorted(Comparator.comparing(field -> field.path().startsWith("metadata.")))
                        .limit(DESCRIBED_FIELDS)
                        .map(field -> field.describe(object.resource().equals("secrets"))
                                .replaceFirst("^spec\\.(template\\.spec\\.)?", ""))
                        .collect(Collectors.joining(", "))
                + (all.size() > DESCRIBED_FIELDS ? " and " + (all.size() - DESCRIBED_FIELDS) + " more" : "");
    }
}
