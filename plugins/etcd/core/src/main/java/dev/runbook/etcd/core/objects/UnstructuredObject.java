package dev.runbook.etcd.core.objects;

import dev.runbook.etcd.core.kinds.BuiltInKindDecoder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A fully decoded Kubernetes object, independent of its storage encoding.
 *
 * @param fields the object in JSON form, which the caller may modify
 * @param undecoded the paths of stored fields that could not be decoded
 */
public record UnstructuredObject(ObjectNode fields, List<String> undecoded) {
    /** The CRD fields that are stored once if all versions share the value, but are served per version. */
    private static final List<String> PER_VERSION_FIELDS =
            List.of("additionalPrinterColumns", "selectableFields", "subresources", "validation");

    /**
     * The kinds whose last beta version has the same fields as v1. The release that adds v1 still stores the beta
     * version, so that it can be downgraded, but by default serves only v1.
     */
    private static final Map<String, Set<String>> GRADUATED_KINDS = Map.of(
            "admissionregistration.k8s.io/v1beta1",
            Set.of(
                    "MutatingAdmissionPolicy",
                    "MutatingAdmissionPolicyBinding",
                    "ValidatingAdmissionPolicy",
                    "ValidatingAdmissionPolicyBinding"),
            "flowcontrol.apiserver.k8s.io/v1beta3",
            Set.of("FlowSchema", "PriorityLevelConfiguration"),
            "networking.k8s.io/v1beta1",
            Set.of("IPAddress", "ServiceCIDR"),
            "resource.k8s.io/v1beta2",
            Set.of("DeviceClass", "ResourceClaim", "ResourceClaimTemplate", "ResourceSlice"),
            "storage.k8s.io/v1beta1",
            Set.of("CSIStorageCapacity", "VolumeAttributesClass"));

    public UnstructuredObject {
        undecoded = List.copyOf(undecoded);
    }

    /**
     * Decodes an object. Returns empty if the value is encrypted, has an unknown kind, or is not an object.
     *
     * @throws IOException if a protobuf object is corrupt
     */
    public static Optional<UnstructuredObject> decodeStoredObject(StoredObject object) throws IOException {
        return switch (object) {
            case StoredObject.JsonValue(var tree) ->
                tree.deepCopy() instanceof ObjectNode copy
                        ? Optional.of(new UnstructuredObject(convertCrdToV1(copy), List.of()))
                        : Optional.empty();
            case StoredObject.ProtobufValue(var apiVersion, var kind, var raw) ->
                BuiltInKindDecoder.decode(apiVersion, kind, raw)
                        .map(decoded -> new UnstructuredObject(decoded.tree(), decoded.undecoded()));
            case StoredObject.EncryptedValue _, StoredObject.CborValue _, StoredObject.UnrecognizedValue _ ->
                Optional.empty();
        };
    }

    /** Decodes a stored Kubernetes object. Returns empty if it is corrupt, encrypted or of an unknown kind. */
    public static Optional<UnstructuredObject> tryDecode(StoredObject object) {
        try {
            return decodeStoredObject(object);
        } catch (IOException corrupt) {
            return Optional.empty();
        }
    }

    /** Returns the fields of a stored value, or empty if the value is encrypted, corrupt or not a known object. */
    public static Optional<ObjectNode> tryDecodeFields(byte[] value) {
        return tryDecode(StoredObject.of(value)).map(UnstructuredObject::fields);
    }

    /** Returns the status conditions of an object that are true. */
    public static List<JsonNode> listTrueConditions(JsonNode object) {
        return object.at("/status/conditions")
                .valueStream()
                .filter(condition -> condition.path("status").asString("").equals("True"))
                .toList();
    }

    public static boolean isFinishedJob(JsonNode job) {
        return listTrueConditions(job).stream()
                .anyMatch(condition -> condition.path("type").asString("").matches("Complete|Failed"));
    }

    /** Returns the kind and group, such as {@code Deployment.apps}, or only the kind for the core group. */
    public String type() {
        var version = getStringField("apiVersion");
        return getStringField("kind") + (version.contains("/") ? "." + version.substring(0, version.indexOf('/')) : "");
    }

    /** Returns the stable API version with the same fields, if the object is stored in a beta version that has one. */
    public Optional<String> findStableApiVersion() {
        var version = getStringField("apiVersion");
        return GRADUATED_KINDS.getOrDefault(version, Set.of()).contains(getStringField("kind"))
                ? Optional.of(version.substring(0, version.indexOf('/')) + "/v1")
                : Optional.empty();
    }

    /** Returns whether the object needs no conversion for an API version. */
    public boolean hasFieldsOf(String apiVersion) {
        return getStringField("apiVersion").equals(apiVersion)
                || findStableApiVersion().equals(Optional.of(apiVersion));
    }

    /** Returns whether the object's kind is defined by a CustomResourceDefinition. */
    public boolean isCustomResource() {
        return !BuiltInKindDecoder.supportsKind(getStringField("apiVersion"), getStringField("kind"))
                && !type().equals("APIService.apiregistration.k8s.io");
    }

    /** Returns whether the object is a Job that has completed or failed. */
    public boolean isFinishedJob() {
        return type().equals("Job.batch") && isFinishedJob(fields);
    }

    /**
     * Returns whether the object's name and namespace match its etcd key. They always match if an API server wrote the
     * object, but a snapshot is untrusted input.
     */
    public boolean matchesRegistryKey(RegistryKey key) {
        return metadata().path("name").asString("").equals(key.name())
                && metadata().path("namespace").asString("").equals(key.namespace());
    }

    public String getStringField(String field) {
        return fields.path(field).asString("");
    }

    public JsonNode metadata() {
        return fields.path("metadata");
    }

    public Optional<String> findControllerUid() {
        for (JsonNode owner : metadata().path("ownerReferences")) {
            if (owner.path("controller").asBoolean(false)) {
                return Optional.of(owner.path("uid").asString(""));
            }
        }
        return Optional.empty();
    }

    /**
     * Converts a CustomResourceDefinition to v1 in place, and leaves other objects unchanged. API servers store v1beta1
     * (observed with 1.34.3), but have not accepted that version since Kubernetes 1.22.
     */
    private static ObjectNode convertCrdToV1(ObjectNode fields) {
        if (!fields.path("apiVersion").asString("").equals("apiextensions.k8s.io/v1beta1")
                || !(fields.get("spec") instanceof ObjectNode spec)) {
            return fields;
        }
        fields.put("apiVersion", "apiextensions.k8s.io/v1");
        for (var version : spec.path("versions")) {
            for (var field : PER_VERSION_FIELDS) {
                if (spec.has(field) && version instanceof ObjectNode served) {
                    served.set(
                            field.equals("validation") ? "schema" : field,
                            spec.path(field).deepCopy());
                }
            }
            for (var column : version.path("additionalPrinterColumns")) {
                if (column instanceof ObjectNode objectNode) {
                    objectNode.set("jsonPath", objectNode.remove("JSONPath"));
                }
            }
        }
        spec.remove(PER_VERSION_FIELDS).remove("version");
        if (!spec.path("preserveUnknownFields").asBoolean(false)) {
            spec.remove("preserveUnknownFields");
        }
        if (spec.get("conversion") instanceof ObjectNode conversion && conversion.has("webhookClientConfig")) {
            conversion
                    .putObject("webhook")
                    .set("clientConfig", conversion.remove("webhookClientConfig"))
                    .set("conversionReviewVersions", conversion.remove("conversionReviewVersions"));
        }
        return fields;
    }
}
