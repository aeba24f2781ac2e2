package dev.runbook.etcd.core.objects;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decodes the ObjectMeta of a Kubernetes object, which is protobuf field 1 of every kind
 * (k8s.io/apimachinery/pkg/apis/meta/v1/generated.proto). The result uses JSON field names and omits
 * {@code managedFields}.
 */
public final class ObjectMetaDecoder {
    private ObjectMetaDecoder() {}

    /** Returns the name and the namespace of an object. Each is an empty string if it is absent. */
    public static List<String> decodeNameAndNamespace(ByteString object) throws IOException {
        var metadata = ProtobufMessage.parse(ProtobufMessage.parse(object).getBytes(1));
        return List.of(metadata.getString(1), metadata.getString(3));
    }

    public static Map<String, Object> decodeMetadata(ByteString object) throws IOException {
        var meta = ProtobufMessage.parse(ProtobufMessage.parse(object).getBytes(1));
        var metadata = new LinkedHashMap<String, Object>();
        for (int number : meta.fields().asMap().keySet()) {
            switch (number) {
                case 1 -> metadata.put("name", meta.getString(number));
                case 2 -> metadata.put("generateName", meta.getString(number));
                case 3 -> metadata.put("namespace", meta.getString(number));
                case 5 -> metadata.put("uid", meta.getString(number));
                case 7 -> metadata.put("generation", meta.getLong(number));
                case 8 -> metadata.put("creationTimestamp", parseTimestamp(meta.getBytes(number)));
                case 9 -> metadata.put("deletionTimestamp", parseTimestamp(meta.getBytes(number)));
                case 11 -> metadata.put("labels", parseMap(meta.getRepeatedBytes(number)));
                case 12 -> metadata.put("annotations", parseMap(meta.getRepeatedBytes(number)));
                case 13 -> metadata.put("ownerReferences", parseOwnerReferences(meta.getRepeatedBytes(number)));
                case 14 ->
                    metadata.put(
                            "finalizers",
                            meta.getRepeatedBytes(number).stream()
                                    .map(ByteString::toStringUtf8)
                                    .toList());
                default -> {}
            }
        }
        metadata.values().removeIf(""::equals);
        return metadata;
    }

    private static String parseTimestamp(ByteString timestamp) throws IOException {
        long seconds = ProtobufMessage.parse(timestamp).getLong(1);
        return seconds < Instant.MIN.getEpochSecond() || seconds > Instant.MAX.getEpochSecond()
                ? Long.toString(seconds)
                : Instant.ofEpochSecond(seconds).toString();
    }

    private static Map<String, String> parseMap(List<ByteString> entries) throws IOException {
        var map = new LinkedHashMap<String, String>();
        for (var bytes : entries) {
            var entry = ProtobufMessage.parse(bytes);
            map.put(entry.getString(1), entry.getString(2));
        }
        return map;
    }

    private static List<Object> parseOwnerReferences(List<ByteString> references) throws IOException {
        var owners = new ArrayList<Object>();
        for (var bytes : references) {
            var reference = ProtobufMessage.parse(bytes);
            var owner = new LinkedHashMap<String, Object>();
            for (int number : reference.fields().asMap().keySet()) {
                switch (number) {
                    case 1 -> owner.put("kind", reference.getString(number));
                    case 3 -> owner.put("name", reference.getString(number));
                    case 4 -> owner.put("uid", reference.getString(number));
                    case 5 -> owner.put("apiVersion", reference.getString(number));
                    case 6 -> owner.put("controller", reference.getLong(number) != 0);
                    case 7 -> owner.put("blockOwnerDeletion", reference.getLong(number) != 0);
                    default -> {}
                }
            }
            owner.values().removeIf(""::equals);
            owners.add(owner);
        }
        return owners;
    }
}
