package dev.runbook.etcd.history;

import dev.runbook.etcd.bbolt.CorruptPageException;
import dev.runbook.etcd.bbolt.MappedMemoryReader;
import dev.runbook.etcd.objects.StoredObject;
import dev.runbook.etcd.store.ProtobufView;
import java.lang.foreign.MemorySegment;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The metadata that shows what a write of a Kubernetes object means.
 *
 * @param terminating whether the object has a deletion timestamp
 * @param controlled whether a controller owns the object
 * @param generation the number that increases with each change of the specification, or 0 if the kind has none
 */
public record ObjectState(boolean terminating, boolean controlled, long generation) {
    private static final ObjectState UNKNOWN = new ObjectState(false, false, 0);
    private static final MemorySegment PROTOBUF_PREFIX = MemorySegment.ofArray(new byte[] {'k', '8', 's', 0});

    /** Reads a stored value. All components are false or 0 if the value is encrypted or is not an object. */
    public static ObjectState of(MemorySegment value) {
        try {
            return findProtobufObject(value)
                    .map(object -> object.getMessage(1))
                    .map(metadata -> new ObjectState(
                            metadata.getBytes(9).byteSize() > 0,
                            metadata.getMessages(13).stream().anyMatch(owner -> owner.getLong(6) != 0),
                            metadata.getLong(7)))
                    .or(() -> findJsonObject(value)
                            .map(object -> object.path("metadata"))
                            .map(metadata -> new ObjectState(
                                    metadata.hasNonNull("deletionTimestamp"),
                                    metadata.path("ownerReferences")
                                            .valueStream()
                                            .anyMatch(owner ->
                                                    owner.path("controller").asBoolean(false)),
                                    metadata.path("generation").asLong(0))))
                    .orElse(UNKNOWN);
        } catch (CorruptPageException notAnObject) {
            return UNKNOWN;
        }
    }

    /** Unwraps a protobuf object. Unlike {@link StoredObject}, this copies nothing, because a log has many values. */
    static Optional<ProtobufView> findProtobufObject(MemorySegment value) {
        return value.mismatch(PROTOBUF_PREFIX) == PROTOBUF_PREFIX.byteSize()
                ? Optional.of(new ProtobufView(value.asSlice(PROTOBUF_PREFIX.byteSize())).getMessage(2))
                : Optional.empty();
    }

    static Optional<JsonNode> findJsonObject(MemorySegment value) {
        return StoredObject.of(MappedMemoryReader.copyToByteArray(value)) instanceof StoredObject.JsonValue(var tree)
                ? Optional.of(tree)
                : Optional.empty();
    }
}
