package dev.runbook.etcd.objects;

import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts stored CustomResourceDefinitions to v1. API servers store them as v1beta1 (observed with 1.34.3), but have
 * not accepted that version since Kubernetes 1.22.
 */
final class CrdVersionConverter {
    /**
     * Maps stored field names to served field names. These fields are stored once if all versions share the value, but
     * are served per version.
     */
    private static final Map<String, String> PER_VERSION_FIELDS = Map.of(
            "validation",
            "schema",
            "subresources",
            "subresources",
            "additionalPrinterColumns",
            "additionalPrinterColumns",
            "selectableFields",
            "selectableFields");

    private CrdVersionConverter() {}

    /** Converts a stored CustomResourceDefinition to its served form in place. Other objects are left unchanged. */
    static ObjectNode toServedVersion(ObjectNode fields) {
        if (!fields.path("apiVersion").asString("").equals("apiextensions.k8s.io/v1beta1")
                || !(fields.get("spec") instanceof ObjectNode spec)) {
            return fields;
        }
        fields.put("apiVersion", "apiextensions.k8s.io/v1");
        for (var version : spec.path("versions")) {
            new TreeMap<>(PER_VERSION_FIELDS).forEach((stored, served) -> copy(spec, stored, version, served));
            for (var column : version.path("additionalPrinterColumns")) {
                if (column instanceof ObjectNode objectNode) {
                    objectNode.set("jsonPath", objectNode.remove("JSONPath"));
                }
            }
        }
        spec.remove(PER_VERSION_FIELDS.keySet()).remove("version");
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

    private static void copy(ObjectNode spec, String stored, JsonNode version, String served) {
        if (spec.has(stored) && version instanceof ObjectNode objectNode) {
            objectNode.set(served, spec.path(stored).deepCopy());
        }
    }
}
