package dev.runbook.etcd.objects;

import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** API servers store CustomResourceDefinitions as v1beta1, which they have not accepted since Kubernetes 1.22 (seen with 1.34.3). */
final class ServedDefinition {
    /** Stored once where all versions have the same, and served with each under this name. */
    private static final Map<String, String> OF_EACH_VERSION = Map.of(
            "validation",
            "schema",
            "subresources",
            "subresources",
            "additionalPrinterColumns",
            "additionalPrinterColumns",
            "selectableFields",
            "selectableFields");

    private ServedDefinition() {}

    /** Changes a stored definition into the one that is served; any other object stays as it is. */
    static ObjectNode of(ObjectNode fields) {
        if (!fields.path("apiVersion").asString("").equals("apiextensions.k8s.io/v1beta1")
                || !(fields.get("spec") instanceof ObjectNode spec)) {
            return fields;
        }
        fields.put("apiVersion", "apiextensions.k8s.io/v1");
        for (var version : spec.path("versions")) {
            new TreeMap<>(OF_EACH_VERSION).forEach((stored, served) -> copy(spec, stored, version, served));
            for (var column : version.path("additionalPrinterColumns")) {
                if (column instanceof ObjectNode own) {
                    own.set("jsonPath", own.remove("JSONPath"));
                }
            }
        }
        spec.remove(OF_EACH_VERSION.keySet()).remove("version");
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
        if (spec.has(stored) && version instanceof ObjectNode own) {
            own.set(served, spec.path(stored).deepCopy());
        }
    }
}
