package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.RestoreStage;
import dev.runbook.etcd.objects.history.ObjectPathArgument;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Rewrites Kubernetes objects for another namespace, and removes the settings that would conflict with the original
 * objects.
 */
record NamespaceCopyMapper(String source, String target) {
    /**
     * Creates a mapping from the original namespace to a target namespace. All selected objects must be in one
     * namespace.
     */
    static NamespaceCopyMapper of(ObjectSelection selection, String target) throws UndeleteException {
        if (!target.matches("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")) {
            throw new UndeleteException(
                    "--as-namespace " + target + " is not a valid namespace name",
                    "use up to 63 lowercase letters, digits and hyphens");
        }
        var sources = selection.targets().stream()
                .map(NamespaceCopyMapper::findNamespace)
                .distinct()
                .toList();
        if (sources.size() != 1 || sources.getFirst().isEmpty()) {
            throw new UndeleteException(
                    "--as-namespace needs objects from exactly one namespace",
                    "specify either a single namespace or objects that are all in the same namespace");
        }
        if (sources.getFirst().equals(target)) {
            throw new UndeleteException(
                    "--as-namespace " + target + " is the original namespace",
                    "remove --as-namespace, or specify a different namespace");
        }
        return new NamespaceCopyMapper(sources.getFirst(), target);
    }

    private static String findNamespace(ObjectPathArgument reference) {
        var segments = reference.segments();
        var key = reference.text().startsWith("/")
                ? RegistryKey.of(reference.text())
                : new RegistryKey(segments.getFirst(), segments.size() == 3 ? segments.get(1) : "", segments.getLast());
        return key.resource().matches("(?i)namespaces?") ? key.name() : key.namespace();
    }

    /**
     * Returns whether a Kubernetes object is included when a namespace is restored under a new name. Cluster-scoped
     * objects are included only if they do not grant any permissions by themselves.
     */
    boolean includes(ApiObject object) {
        if (object.isType("Namespace")) {
            return object.name().equals(source);
        }
        return object.namespace().isEmpty()
                ? Set.of(RestoreStage.DEFINITIONS, RestoreStage.CLASSES, RestoreStage.ROLES)
                        .contains(object.stage())
                : object.namespace().equals(source);
    }

    /**
     * Returns a copy of a Kubernetes object for the target namespace. Objects outside the source namespace are
     * unchanged.
     */
    ApiObject moveToTargetNamespace(ApiObject original) {
        var object = original.copy();
        var metadata = object.fields().withObjectProperty("metadata");
        if (object.isType("Namespace") && object.name().equals(source)) {
            metadata.put("name", target).withObjectProperty("labels").put("kubernetes.io/metadata.name", target);
        }
        if (!object.namespace().equals(source)) {
            return object;
        }
        metadata.put("namespace", target);
        for (var subject : object.stage() == RestoreStage.BINDINGS
                ? object.fields().path("subjects")
                : MissingNode.getInstance()) {
            if (subject instanceof ObjectNode fields
                    && fields.path("namespace").asString("").equals(source)) {
                fields.put("namespace", target);
            }
        }
        if (object.fields().get("spec") instanceof ObjectNode spec) {
            switch (object.type()) {
                case ApiObject.CLAIM -> spec.remove("volumeName");
                case "CronJob.batch" -> spec.put("suspend", true);
                case "Service" -> {
                    if (!spec.path("clusterIP").asString("").equals("None")) {
                        spec.remove(List.of("clusterIP", "clusterIPs"));
                    }
                    spec.remove("healthCheckNodePort");
                    spec.findParents("nodePort").forEach(port -> ((ObjectNode) port).remove("nodePort"));
                }
                default -> {
                    // Other Kubernetes kinds have no fields that would conflict with the original namespace.
                }
            }
        }
        return object;
    }

    /** Describes how an object that is copied to another namespace differs from the original. */
    List<String> describeDifferences(ApiObject object) {
        return switch (object.type()) {
            case ApiObject.CLAIM ->
                List.of("the copied PersistentVolumeClaim requests a new volume, which does not contain the original"
                        + " volume's data");
            case "CronJob.batch" ->
                List.of("the copied CronJob is suspended, so that its Jobs do not run in both namespaces");
            case "Ingress.networking.k8s.io" ->
                List.of("the copied Ingress has the same host names as the original, and may receive the original's"
                        + " traffic");
            default -> List.of();
        };
    }
}
