package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.store.ProtobufView;
import dev.runbook.etcd.core.wal.WalRequest;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The metadata that shows what a write of a Kubernetes object means.
 *
 * @param terminating whether the object has a deletion timestamp
 * @param controller the UID of the controlling owner, or an empty string
 * @param owners the UIDs of all owners
 * @param managers the names in {@code managedFields}
 */
public record ObjectState(
        boolean terminating, String uid, String controller, List<String> owners, List<String> managers) {
    private static final ObjectState UNKNOWN = new ObjectState(false, "", "", List.of(), List.of());
    private static final MemorySegment PROTOBUF_PREFIX = MemorySegment.ofArray(new byte[] {'k', '8', 's', 0});

    /** Reads a stored value. All components are false or empty if the value is encrypted or is not an object. */
    public static ObjectState of(MemorySegment value) {
        try {
            return findProtobufObject(value)
                    .map(object -> object.getMessage(1))
                    .map(metadata -> new ObjectState(
                            metadata.getBytes(9).byteSize() > 0,
                            WalRequest.toKey(metadata.getBytes(5)),
                            metadata.getMessages(13).stream()
                                    .filter(owner -> owner.getLong(6) != 0)
                                    .map(owner -> WalRequest.toKey(owner.getBytes(4)))
                                    .findFirst()
                                    .orElse(""),
                            metadata.getMessages(13).stream()
                                    .map(owner -> WalRequest.toKey(owner.getBytes(4)))
                                    .toList(),
                            metadata.getMessages(17).stream()
                                    .map(entry -> WalRequest.toKey(entry.getBytes(1)))
                                    .toList()))
                    .or(() -> findJsonObject(value)
                            .map(object -> object.path("metadata"))
                            .map(metadata -> new ObjectState(
                                    metadata.hasNonNull("deletionTimestamp"),
                                    metadata.path("uid").asString(""),
                                    metadata.path("ownerReferences")
                                            .valueStream()
                                            .filter(owner ->
                                                    owner.path("controller").asBoolean(false))
                                            .map(owner -> owner.path("uid").asString(""))
                                            .findFirst()
                                            .orElse(""),
                                    metadata.path("ownerReferences").findValuesAsString("uid"),
                                    metadata.path("managedFields").findValuesAsString("manager"))))
                    .orElse(UNKNOWN);
        } catch (CorruptPageException notAnObject) {
            return UNKNOWN;
        }
    }

    /** Returns whether a controller owns the object. */
    public boolean controlled() {
        return !controller.isEmpty();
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
