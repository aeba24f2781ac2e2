package dev.runbook.etcd.core.kinds;

import com.google.protobuf.ByteString;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Decodes the built-in Kubernetes kinds from {@code k8s.io/api} and {@code apiextensions-apiserver}, in every API
 * version that {@link KubernetesSchemas} contains.
 */
public final class BuiltInKindDecoder {
    private BuiltInKindDecoder() {}

    public static boolean supportsKind(String apiVersion, String kind) {
        return KubernetesSchemas.find(apiVersion, kind).isPresent();
    }

    /**
     * Decodes an object. Returns empty if no schema is available for its kind.
     *
     * @param apiVersion the API version, such as {@code apps/v1} or {@code v1}
     * @param raw the object's protobuf message, without the storage envelope
     * @throws InvalidProtocolBufferException if the bytes are corrupt
     */
    public static Optional<DecodedObject> decode(String apiVersion, String kind, ByteString raw)
            throws InvalidProtocolBufferException {
        var type = KubernetesSchemas.find(apiVersion, kind);
        if (type.isEmpty()) {
            return Optional.empty();
        }
        var tree = JsonNodeFactory.instance
                .objectNode()
                .put("apiVersion", apiVersion)
                .put("kind", kind);
        List<String> undecoded = new ArrayList<>();
        new ProtobufJsonConverter(undecoded).writeFields(DynamicMessage.parseFrom(type.get(), raw), "", tree);
        return Optional.of(new DecodedObject(tree, undecoded));
    }

    /**
     * A decoded object of a built-in Kubernetes kind.
     *
     * @param tree the object in the API server's JSON form, starting with {@code apiVersion} and {@code kind}. The
     *     caller may modify the tree.
     * @param undecoded the paths of stored fields that are missing from the tree, such as fields from a newer
     *     Kubernetes version or values that are not JSON
     */
    public record DecodedObject(ObjectNode tree, List<String> undecoded) {
        public DecodedObject {
            undecoded = List.copyOf(undecoded);
        }
    }
}
