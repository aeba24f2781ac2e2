package dev.runbook.etcd.core.objects;

import dev.runbook.etcd.core.objects.ObjectYamlRenderer.SecretVisibility;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Converts stored objects to files from which {@code kubectl apply} can recreate them. */
public final class KubernetesObjectExtractor {
    /**
     * Maps beta API versions to the stable version with the same fields. Kubernetes 1.33 and 1.34 store these beta
     * versions but do not serve them by default.
     */
    private static final Map<String, String> SERVED_VERSIONS = Map.of(
            "resource.k8s.io/v1beta2 ResourceClaim", "resource.k8s.io/v1",
            "resource.k8s.io/v1beta2 ResourceClaimTemplate", "resource.k8s.io/v1");

    private KubernetesObjectExtractor() {}

    /**
     * The YAML file for a Kubernetes object that was extracted from a snapshot.
     *
     * @param complete whether the file can be applied. An incomplete file contains only the readable parts, for the
     *     user to inspect.
     * @param yaml the YAML text, including Secret values and a trailing newline
     * @param notes the consequences of applying the file, or the reason why the file must not be applied
     */
    public record ExtractedFile(boolean complete, String yaml, RestoreStage stage, List<String> notes) {
        public ExtractedFile {
            notes = List.copyOf(notes);
        }
    }

    /**
     * Converts a stored Kubernetes object to YAML. If the object is corrupt, encrypted or of an unknown kind, its raw
     * bytes are written instead.
     */
    public static ExtractedFile extract(RegistryKey key, byte[] value) {
        var object = StoredObject.of(value);
        try {
            var tree = UnstructuredObject.decodeStoredObject(object);
            if (tree.isPresent()) {
                return extract(key, tree.get());
            }
            return new ExtractedFile(
                    false,
                    ObjectYamlRenderer.toYaml(object, value, SecretVisibility.SHOWN),
                    RestoreStage.OTHER,
                    List.of((object.encoding() + " " + object.kind()).strip()));
        } catch (IOException damaged) {
            return new ExtractedFile(
                    false,
                    "# corrupt object: " + String.valueOf(damaged.getMessage()).replaceAll("\\p{Cntrl}", " ") + "\n"
                            + ObjectYamlRenderer.renderRawBytes(value),
                    RestoreStage.OTHER,
                    List.of("corrupt"));
        }
    }

    private static ExtractedFile extract(RegistryKey key, UnstructuredObject stored) {
        var prepared = RecreationRules.prepareObjectForRecreation(stored);
        var version = SERVED_VERSIONS.get(stored.getStringField("apiVersion") + " " + stored.getStringField("kind"));
        if (version != null) {
            prepared.fields().put("apiVersion", version);
        }
        var obstacles = findReasonsNotToApply(key, stored);
        return new ExtractedFile(
                obstacles.isEmpty(),
                ObjectYamlRenderer.toYaml(prepared, SecretVisibility.SHOWN),
                RestoreStage.of(stored.type()),
                obstacles.isEmpty() ? RecreationRules.describeConsequences(stored) : obstacles);
    }

    private static List<String> findReasonsNotToApply(RegistryKey key, UnstructuredObject stored) {
        if (!stored.matchesRegistryKey(key)) {
            return List.of("the object's name or namespace does not match its etcd key");
        }
        if (stored.fields().propertyNames().stream().anyMatch("items"::equalsIgnoreCase)) {
            return List.of(
                    "kubectl cannot apply this object, because it mistakes an object with an \"items\" field for a"
                            + " list of other objects; use `runbook undelete`");
        }
        return stored.undecoded().stream().map(path -> "unknown field: " + path).toList();
    }
}
