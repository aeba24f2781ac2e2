package dev.runbook.etcd.history;

import dev.runbook.etcd.bbolt.MappedMemoryReader;
import dev.runbook.etcd.objects.FieldChanges;
import dev.runbook.etcd.objects.StoredObject;
import dev.runbook.etcd.objects.UnstructuredObject;
import java.lang.foreign.MemorySegment;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a change of a key means for the Kubernetes object in it.
 *
 * @param change the change, with decrypted values
 * @param manager the field manager that made the change, or an empty string if it is unknown, as for any deletion
 * @param fields the paths of the changed fields, or empty if they are unknown or the object was not updated
 */
public record ObjectChange(LoggedChange change, Type type, String manager, Optional<List<String>> fields) {
    private static final int DESCRIBED_FIELDS = 3;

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
        // A client that only removes fields leaves no trace in managedFields.
        boolean onlyRemoves = fields.filter(
                        all -> all.stream().allMatch(field -> field.after().isMissingNode()))
                .isPresent();
        return new ObjectChange(
                change,
                Type.CHANGED,
                after.filter(_ -> !onlyRemoves)
                        .map(next -> findManager(before, next))
                        .orElse(""),
                fields.map(all -> all.stream().map(FieldChanges.Field::path).toList()));
    }

    /** Chooses the entry of managedFields that the write added or renewed. Times have a resolution of one second. */
    private static String findManager(Optional<ObjectNode> before, ObjectNode after) {
        var old = before.stream()
                .flatMap(object -> object.at("/metadata/managedFields").valueStream())
                .toList();
        var known = old.stream().map(ObjectChange::identifyEntry).toList();
        return after.at("/metadata/managedFields")
                .valueStream()
                .max(Comparator.comparing((JsonNode entry) -> !known.contains(identifyEntry(entry)))
                        .thenComparing(entry -> before.isEmpty()
                                || !entry.path("subresource").asString("").equals("status"))
                        // The entries of the scale subresource have no time.
                        .thenComparing(entry -> entry.path("time")
                                .asString(
                                        before.filter(object -> !object.at("/spec/replicas")
                                                                .equals(after.at("/spec/replicas")))
                                                        .isPresent()
                                                ? "9"
                                                : ""))
                        .thenComparing(entry -> !old.contains(entry)))
                .map(entry -> entry.path("manager").asString(""))
                .orElse("");
    }

    private static List<JsonNode> identifyEntry(JsonNode entry) {
        return List.of(entry.path("manager"), entry.path("subresource"), entry.path("time"));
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

    /** Returns the program that made the change. kubectl has a field manager for each of its commands. */
    String client() {
        return manager.startsWith("kubectl") ? "kubectl" : manager;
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
