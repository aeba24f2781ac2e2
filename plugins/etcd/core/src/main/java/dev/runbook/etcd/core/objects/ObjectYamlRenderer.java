package dev.runbook.etcd.core.objects;

import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Renders stored objects as YAML. JSON objects and built-in Kubernetes kinds are rendered in full. For other protobuf
 * kinds, the output contains the metadata and the raw bytes under {@code raw-protobuf}. As in kubectl,
 * {@code managedFields} is omitted.
 */
public final class ObjectYamlRenderer {
    private static final String MASK = "(hidden)";
    /** The annotation in which kubectl stores the entire applied object, including a Secret's data. */
    private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

    private ObjectYamlRenderer() {}

    public enum SecretVisibility {
        HIDDEN,
        SHOWN
    }

    /** Renders a stored Kubernetes object as YAML. Fails if the object is corrupt protobuf. */
    public static String toYaml(StoredObject object, byte[] value, SecretVisibility secrets) throws IOException {
        var tree = UnstructuredObject.decodeStoredObject(object);
        if (tree.isPresent()) {
            return toYaml(tree.get(), secrets);
        }
        return switch (object) {
            case StoredObject.JsonValue(var other) -> KubectlYamlWriter.toYaml(other);
            case StoredObject.ProtobufValue protobuf -> renderObjectOfUnknownKind(protobuf, secrets);
            case StoredObject.EncryptedValue encrypted ->
                "# encrypted at rest by provider " + encrypted.provider() + " " + encrypted.version() + " with key "
                        + encrypted.keyName() + ", " + value.length + " bytes\n";
            case StoredObject.CborValue _ -> "# stored as CBOR, which runbook cannot decode\n" + renderRawBytes(value);
            case StoredObject.UnrecognizedValue other -> renderRawBytes(value);
        };
    }

    /** Renders a stored object as YAML. Any value under a Secret's etcd key is redacted like a Secret. */
    public static String toYaml(RegistryKey key, StoredObject object, byte[] value, SecretVisibility secrets)
            throws IOException {
        boolean opaque = key.resource().equals("secrets") && !object.kind().equals("Secret");
        return opaque && secrets == SecretVisibility.HIDDEN && !(object instanceof StoredObject.EncryptedValue)
                ? "# value hidden (" + value.length + " bytes) because it is stored under the key of a Secret\n"
                : toYaml(object, value, secrets);
    }

    /** Renders an object as YAML, preceded by comments that list its undecoded fields. Modifies the given object. */
    static String toYaml(UnstructuredObject tree, SecretVisibility secrets) {
        ObjectNode fields = tree.fields();
        if (fields.get("metadata") instanceof ObjectNode metadata) {
            metadata.remove("managedFields");
        }
        if (secrets == SecretVisibility.HIDDEN && tree.getStringField("kind").equals("Secret")) {
            redactSecret(fields);
        }
        return renderCommentsForUnknownFields(tree.undecoded()) + KubectlYamlWriter.toYaml(fields);
    }

    static String renderRawBytes(byte[] value) {
        return KubectlYamlWriter.toYaml(JsonMapper.shared()
                .valueToTree(Map.of("raw", Base64.getEncoder().encodeToString(value))));
    }

    /**
     * Returns a YAML comment for each undecoded field. Such fields can come from a Kubernetes version that is newer
     * than the bundled schemas.
     */
    private static String renderCommentsForUnknownFields(List<String> undecoded) {
        var comment = new StringBuilder();
        undecoded.forEach(path -> comment.append("# not decoded by this version of runbook: ")
                .append(path.replaceAll("\\p{Cntrl}", "?"))
                .append('\n'));
        return comment.toString();
    }

    /** Redacts a Secret's data. Fields such as {@code type} are not sensitive, so they remain visible. */
    private static void redactSecret(ObjectNode secret) {
        for (String field : new String[] {"data", "stringData"}) {
            if (secret.get(field) instanceof ObjectNode data) {
                data.propertyNames().stream().toList().forEach(name -> data.put(name, MASK));
            } else if (secret.has(field)) {
                secret.put(field, MASK);
            }
        }
        if (secret.path("metadata").path("annotations") instanceof ObjectNode annotations
                && annotations.has(LAST_APPLIED)) {
            annotations.put(LAST_APPLIED, MASK);
        }
    }

    private static String renderObjectOfUnknownKind(StoredObject.ProtobufValue object, SecretVisibility secrets)
            throws IOException {
        ObjectNode fields = JsonMapper.shared().createObjectNode();
        fields.put("apiVersion", object.apiVersion());
        fields.put("kind", object.kind());
        fields.set("metadata", JsonMapper.shared().valueToTree(ObjectMetaDecoder.decodeMetadata(object.raw())));
        if (object.kind().equals("Secret") && secrets == SecretVisibility.HIDDEN) {
            redactSecret(fields);
        } else {
            fields.put(
                    "raw-protobuf",
                    Base64.getEncoder().encodeToString(object.raw().toByteArray()));
        }
        return KubectlYamlWriter.toYaml(fields);
    }
}
