package dev.runbook.etcd.core.objects;

import com.google.protobuf.ByteString;
import dev.runbook.etcd.core.encryption.EncryptionPrefix;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A value stored by an API server, classified by its encoding. A value that has the prefix of a known encoding but
 * cannot be parsed is classified as {@link UnrecognizedValue}.
 */
public sealed interface StoredObject {
    /** Returns the object's kind, such as {@code Deployment}, or an empty string if the value has no kind. */
    default String kind() {
        return "";
    }

    /** Returns a short name for the value's storage encoding, such as {@code json} or {@code protobuf}. */
    default String encoding() {
        return switch (this) {
            case JsonValue _ -> "json";
            case ProtobufValue _ -> "protobuf";
            case EncryptedValue(var provider, var version, var key) ->
                "encrypted(" + provider + " " + version + ", key " + key + ")";
            case CborValue _ -> "cbor";
            case UnrecognizedValue _ -> "other";
        };
    }

    /**
     * A JSON value, which is either a custom resource or a built-in resource from an API server configured to store
     * JSON.
     */
    record JsonValue(JsonNode tree) implements StoredObject {
        @Override
        public String kind() {
            return tree.path("kind").asString("");
        }
    }

    /** A built-in resource, stored as {@code k8s\0} and a runtime.Unknown message that wraps the raw object. */
    record ProtobufValue(String apiVersion, String kind, ByteString raw) implements StoredObject {}

    /** A value that is encrypted at rest. See {@link EncryptionPrefix} for the components. */
    record EncryptedValue(String provider, String version, String keyName) implements StoredObject {}

    /** A custom resource that was stored with the feature gate CBORServingAndStorage. Its content is not decoded. */
    record CborValue() implements StoredObject {}

    /** An etcd value that is not a Kubernetes object, such as a compaction marker or another application's data. */
    record UnrecognizedValue() implements StoredObject {}

    /** Detects the encoding of an etcd value and reads its Kubernetes storage envelope. */
    static StoredObject of(byte[] value) {
        try {
            if (new String(value, 0, Math.min(value.length, 4), StandardCharsets.ISO_8859_1).equals("k8s\0")) {
                // The envelope holds the TypeMeta and the object (k8s.io/apimachinery/pkg/runtime/generated.proto).
                var envelope = ProtobufMessage.parse(ByteString.copyFrom(value, 4, value.length - 4));
                var type = ProtobufMessage.parse(envelope.getBytes(1));
                return new ProtobufValue(type.getString(1), type.getString(2), envelope.getBytes(2));
            }
            if (value.length > 0 && value[0] == '{') {
                return new JsonValue(JsonMapper.shared().readTree(value));
            }
        } catch (IOException | JacksonException corrupt) {
            return new UnrecognizedValue();
        }
        // Kubernetes starts with the tag of self-described CBOR (RFC 8949, section 3.4.6).
        if (value.length > 3 && value[0] == (byte) 0xd9 && value[1] == (byte) 0xd9 && value[2] == (byte) 0xf7) {
            return new CborValue();
        }
        return EncryptionPrefix.parseFromValue(value)
                .<StoredObject>map(prefix -> new EncryptedValue(prefix.provider(), prefix.version(), prefix.keyName()))
                .orElseGet(UnrecognizedValue::new);
    }
}
