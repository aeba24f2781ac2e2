package dev.runbook.etcd.objects.undelete;

import dev.runbook.etcd.core.objects.StoredObject;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Identifies the objects in a namespace that do not need to be restored, because a Kubernetes controller recreates them
 * or because they have finished. Add all objects before querying. Not thread-safe.
 */
public final class TransientObjectFilter {
    /** The reason why an object need not be restored. */
    public enum SkipReason {
        RECREATED("Kubernetes controllers recreate such objects"),
        EVENT("records of past events"),
        LEASE("clients recreate their Leases automatically"),
        ROOT_CA("Kubernetes recreates this ConfigMap in every namespace"),
        MIRROR_POD("created from static pod manifests"),
        /** A Job or a Pod has completed or failed. */
        FINISHED("already finished");

        private final String description;

        SkipReason(String description) {
            this.description = description;
        }

        public String description() {
            return description;
        }
    }

    /** The Kubernetes kinds that are restored even if they have an owner, because their data may exist nowhere else. */
    private static final Set<String> DATA_KINDS = Set.of("v1 ConfigMap", "v1 Secret", "v1 PersistentVolumeClaim");

    /** Maps each Kubernetes object's UID to the UID of its controlling owner, or to an empty string if it has none. */
    private final Map<String, String> controllers = new HashMap<>();

    private final Set<String> servicesWithSelector = new HashSet<>();

    /** Registers a Kubernetes object as a possible owner of other objects, unless it cannot be decoded. */
    public void registerPossibleOwner(StoredObject object) {
        UnstructuredObject.tryDecode(object).ifPresent(this::registerPossibleOwner);
    }

    /** Registers a decoded Kubernetes object as a possible owner of other objects. */
    public void registerPossibleOwner(UnstructuredObject tree) {
        controllers.put(
                tree.metadata().path("uid").asString(""),
                tree.findControllerUid().orElse(""));
        if (tree.getStringField("kind").equals("Service")
                && !tree.fields().at("/spec/selector").isEmpty()) {
            servicesWithSelector.add(getQualifiedName(tree));
        }
    }

    private static String getQualifiedName(UnstructuredObject tree) {
        return tree.metadata().path("namespace").asString("") + "/"
                + tree.metadata().path("name").asString("");
    }

    /** Returns why a stored Kubernetes object need not be restored, or empty if it should be restored. */
    public Optional<SkipReason> findSkipReason(StoredObject object) {
        return UnstructuredObject.tryDecode(object).flatMap(this::findSkipReason);
    }

    /** Returns why a decoded Kubernetes object need not be restored, or empty if it should be restored. */
    public Optional<SkipReason> findSkipReason(UnstructuredObject tree) {
        String kind = tree.getStringField("kind");
        String apiVersion = tree.getStringField("apiVersion");
        String name = tree.metadata().path("name").asString("");
        if (!DATA_KINDS.contains(apiVersion + " " + kind)
                && tree.findControllerUid()
                        .filter(this::hasRootOwnerInNamespace)
                        .isPresent()) {
            return Optional.of(SkipReason.RECREATED);
        }
        String group = apiVersion.contains("/") ? apiVersion.substring(0, apiVersion.indexOf('/')) : "";
        String manager = tree.fields()
                .at("/metadata/labels/endpointslice.kubernetes.io~1managed-by")
                .asString("");
        return switch (group + " " + kind) {
            case " Event", "events.k8s.io Event" -> Optional.of(SkipReason.EVENT);
            case "coordination.k8s.io Lease" -> Optional.of(SkipReason.LEASE);
            case " Endpoints" ->
                servicesWithSelector.contains(getQualifiedName(tree))
                        ? Optional.of(SkipReason.RECREATED)
                        : Optional.empty();
            case "discovery.k8s.io EndpointSlice" ->
                manager.endsWith(".k8s.io") ? Optional.of(SkipReason.RECREATED) : Optional.empty();
            case " ConfigMap" -> name.equals("kube-root-ca.crt") ? Optional.of(SkipReason.ROOT_CA) : Optional.empty();
            case " Pod" -> findPodSkipReason(tree);
            case "batch Job" -> tree.isFinishedJob() ? Optional.of(SkipReason.FINISHED) : Optional.empty();
            default -> Optional.empty();
        };
    }

    /**
     * Returns whether a chain of owner references ends at an object in the namespace. No Kubernetes controller
     * recreates objects whose owners form a cycle.
     */
    private boolean hasRootOwnerInNamespace(String uid) {
        Set<String> visited = new HashSet<>();
        String at = uid;
        while (controllers.containsKey(at) && visited.add(at)) {
            String next = controllers.getOrDefault(at, "");
            if (!controllers.containsKey(next)) {
                return true;
            }
            at = next;
        }
        return false;
    }

    private static Optional<SkipReason> findPodSkipReason(UnstructuredObject tree) {
        if (tree.metadata().path("annotations").has("kubernetes.io/config.mirror")) {
            return Optional.of(SkipReason.MIRROR_POD);
        }
        String phase = tree.fields().path("status").path("phase").asString("");
        return phase.equals("Succeeded") || phase.equals("Failed")
                ? Optional.of(SkipReason.FINISHED)
                : Optional.empty();
    }
}
