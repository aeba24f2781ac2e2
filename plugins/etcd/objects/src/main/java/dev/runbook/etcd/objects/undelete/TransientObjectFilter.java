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
    /** The reason for skipping a Job or a Pod that has completed or failed. */
    public static final String FINISHED = "already finished";

    private static final Optional<String> RECREATED = Optional.of("Kubernetes controllers recreate such objects");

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
    public Optional<String> findSkipReason(StoredObject object) {
        return UnstructuredObject.tryDecode(object).flatMap(this::findSkipReason);
    }

    /** Returns why a decoded Kubernetes object need not be restored, or empty if it should be restored. */
    public Optional<String> findSkipReason(UnstructuredObject tree) {
        String kind = tree.getStringField("kind");
        String apiVersion = tree.getStringField("apiVersion");
        String name = tree.metadata().path("name").asString("");
        if (!DATA_KINDS.contains(apiVersion + " " + kind)
                && tree.findControllerUid()
                        .filter(this::hasRootOwnerInNamespace)
                        .isPresent()) {
            return RECREATED;
        }
        String group = apiVersion.contains("/") ? apiVersion.substring(0, apiVersion.indexOf('/')) : "";
        String manager = tree.fields()
                .at("/metadata/labels/endpointslice.kubernetes.io~1managed-by")
                .asString("");
        return switch (group + " " + kind) {
            case " Event", "events.k8s.io Event" -> Optional.of("records of past events");
            case "coordination.k8s.io Lease" -> Optional.of("clients recreate their Leases automatically");
            case " Endpoints" -> servicesWithSelector.contains(getQualifiedName(tree)) ? RECREATED : Optional.empty();
            case "discovery.k8s.io EndpointSlice" -> manager.endsWith(".k8s.io") ? RECREATED : Optional.empty();
            case " ConfigMap" ->
                name.equals("kube-root-ca.crt")
                        ? Optional.of("Kubernetes recreates this ConfigMap in every namespace")
                        : Optional.empty();
            case " Pod" -> findPodSkipReason(tree);
            case "batch Job" -> tree.isFinishedJob() ? Optional.of(FINISHED) : Optional.empty();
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

    private static Optional<String> findPodSkipReason(UnstructuredObject tree) {
        if (tree.metadata().path("annotations").has("kubernetes.io/config.mirror")) {
            return Optional.of("created from static pod manifests");
        }
        String phase = tree.fields().path("status").path("phase").asString("");
        return phase.equals("Succeeded") || phase.equals("Failed") ? Optional.of(FINISHED) : Optional.empty();
    }
}
