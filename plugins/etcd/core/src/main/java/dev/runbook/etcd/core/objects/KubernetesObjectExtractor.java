package dev.runbook.etcd.core.objects;

import dev.runbook.etcd.core.objects.ObjectYamlRenderer.SecretVisibility;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.NumericNode;

/** Converts stored objects to files from which {@code kubectl apply} can recreate them. */
public final class KubernetesObjectExtractor {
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
        var notes = new ArrayList<>(RecreationRules.describeConsequences(stored));
        var stable = stored.findStableApiVersion();
        if (stable.isPresent()) {
            // The field managers show which versions the cluster has served.
            var used = stored.metadata().path("managedFields").findValuesAsString("apiVersion");
            if (used.isEmpty() || used.contains(stable.get())) {
                prepared.fields().put("apiVersion", stable.get());
            } else {
                notes.add("if the cluster no longer serves " + stored.getStringField("apiVersion")
                        + ", change apiVersion to " + stable.get());
            }
        }
        // Like the node ports, this port is known to external load balancers.
        if (stored.type().equals("Service")
                && stored.fields().at("/spec/healthCheckNodePort") instanceof NumericNode port) {
            prepared.fields().withObjectProperty("spec").set("healthCheckNodePort", port);
        }
        var obstacles = findReasonsNotToApply(key, stored);
        return new ExtractedFile(
                obstacles.isEmpty(),
                ObjectYamlRenderer.toYaml(prepared, SecretVisibility.SHOWN),
                RestoreStage.of(stored.type()),
                obstacles.isEmpty() ? notes : obstacles);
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
