package dev.runbook.etcd.core.kinds;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The field names that differ between the protobuf schemas and JSON. Each name has the form {@code MESSAGE.FIELD} and
 * applies to all API groups. The names come from the struct tags in {@code types.go} of k8s.io/api, apimachinery and
 * apiextensions-apiserver.
 */
final class ProtobufJsonFieldNames {
    /** The fields that Go embeds in their parent struct with {@code json:",inline"}. */
    static final Set<String> INLINED = Set.of(
            "ConfigMapEnvSource.localObjectReference",
            "ConfigMapKeySelector.localObjectReference",
            "ConfigMapProjection.localObjectReference",
            "ConfigMapVolumeSource.localObjectReference",
            "DeviceAllocationConfiguration.deviceConfiguration",
            "DeviceClaimConfiguration.deviceConfiguration",
            "DeviceClassConfiguration.deviceConfiguration",
            "EphemeralContainer.ephemeralContainerCommon",
            "IngressRule.ingressRuleValue",
            "NamedRuleWithOperations.ruleWithOperations",
            "PersistentVolumeSpec.persistentVolumeSource",
            "Probe.handler",
            "RuleWithOperations.rule",
            "SecretEnvSource.localObjectReference",
            "SecretKeySelector.localObjectReference",
            "SecretProjection.localObjectReference",
            "Volume.volumeSource");

    static final Map<String, String> RENAMED = Map.ofEntries(
            Map.entry("BoundObjectReference.uID", "uid"),
            Map.entry("IngressClassParametersReference.aPIGroup", "apiGroup"),
            Map.entry("JSONSchemaProps.ref", "$ref"),
            Map.entry("JSONSchemaProps.schema", "$schema"),
            Map.entry("JSONSchemaProps.xKubernetesEmbeddedResource", "x-kubernetes-embedded-resource"),
            Map.entry("JSONSchemaProps.xKubernetesIntOrString", "x-kubernetes-int-or-string"),
            Map.entry("JSONSchemaProps.xKubernetesListMapKeys", "x-kubernetes-list-map-keys"),
            Map.entry("JSONSchemaProps.xKubernetesListType", "x-kubernetes-list-type"),
            Map.entry("JSONSchemaProps.xKubernetesMapType", "x-kubernetes-map-type"),
            Map.entry("JSONSchemaProps.xKubernetesPreserveUnknownFields", "x-kubernetes-preserve-unknown-fields"),
            Map.entry("JSONSchemaProps.xKubernetesValidations", "x-kubernetes-validations"),
            Map.entry("MutatingWebhookConfiguration.Webhooks", "webhooks"),
            Map.entry("ValidatingWebhookConfiguration.Webhooks", "webhooks"),
            Map.entry("Validation.Expression", "expression"),
            Map.entry("Variable.Expression", "expression"),
            Map.entry("Variable.Name", "name"));

    private static final Set<String> OMITTED_WHEN_ZERO = loadNames("omitted-when-zero.txt");

    private ProtobufJsonFieldNames() {}

    static boolean isInlined(FieldDescriptor field) {
        return INLINED.contains(getQualifiedName(field));
    }

    static String getJsonName(FieldDescriptor field) {
        return RENAMED.getOrDefault(getQualifiedName(field), field.getName());
    }

    /**
     * Returns whether Go's JSON encoder omits a field value. Zero values are omitted, except in pointer fields such as
     * {@code replicas: 0}, where zero differs from an absent field.
     */
    static boolean isOmitted(FieldDescriptor field, Object value) {
        boolean zero = switch (value) {
            case String text -> text.isEmpty();
            case Boolean flag -> !flag;
            case Integer number -> number == 0;
            case Long number -> number == 0;
            case Double number -> number == 0;
            case ByteString bytes -> bytes.isEmpty();
            default -> false;
        };
        return zero
                && (OMITTED_WHEN_ZERO.contains(field.getName())
                        || OMITTED_WHEN_ZERO.contains(getQualifiedName(field))
                        || OMITTED_WHEN_ZERO.contains(field.getFullName()));
    }

    static String getQualifiedName(FieldDescriptor field) {
        return field.getContainingType().getName() + "." + field.getName();
    }

    private static Set<String> loadNames(String name) {
        try (var resource = Objects.requireNonNull(ProtobufJsonFieldNames.class.getResourceAsStream(name), name)) {
            return new String(resource.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException damaged) {
            throw new UncheckedIOException("cannot read a resource in the runbook JAR file: " + name, damaged);
        }
    }
}
