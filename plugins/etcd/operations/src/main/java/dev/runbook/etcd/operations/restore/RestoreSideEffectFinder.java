package dev.runbook.etcd.operations.restore;

import dev.runbook.api.model.HostQueryResult;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.cluster.facts.ControlPlaneComponent;
import dev.runbook.etcd.cluster.facts.ControlPlaneService;
import dev.runbook.etcd.cluster.snapshot.SnapshotValueReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.KeyChange;
import dev.runbook.etcd.core.objects.KeyChange.ChangeType;
import dev.runbook.etcd.core.objects.MirrorPods;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Derives the side effects of a restore from the key changes that the restore makes. Not thread-safe, and usable only
 * while the snapshot is open.
 */
public final class RestoreSideEffectFinder implements Consumer<KeyChange> {
    /** The machine resources of Cluster API, OpenShift and Karpenter. */
    private static final Set<String> MACHINES =
            Set.of("cluster.x-k8s.io/machines", "machine.openshift.io/machines", "karpenter.sh/nodeclaims");

    /** The prefixes of all keys whose changes can have a side effect, if the API servers use the default etcd prefix. */
    public static final List<String> KEY_PREFIXES = Stream.concat(
                    Stream.of(
                            "minions/",
                            "pods/",
                            "jobs/",
                            "persistentvolumes/",
                            "services/specs/",
                            "configmaps/kube-system/"),
                    MACHINES.stream().sorted().map(resource -> resource + "/"))
            .map(prefix -> "/registry/" + prefix)
            .toList();

    /** The number of values that are read and held at once. */
    private static final int VALUES_PER_READ = 200;

    private final KeyspaceView snapshot;
    private final SnapshotValueReader values;
    private final Map<RestoreSideEffect, List<String>> found = new EnumMap<>(RestoreSideEffect.class);
    private final BlockingWebhookFinder webhooks = new BlockingWebhookFinder();
    private final List<String> deletedPods = new ArrayList<>();
    private final List<String> recreatedPods = new ArrayList<>();
    private final List<String> scheduledPods = new ArrayList<>();
    private final List<String> restoredPods = new ArrayList<>();

    /** The changes whose side effect depends on the value in the snapshot. */
    private final Map<String, KeyChange> undecided = new LinkedHashMap<>();

    public RestoreSideEffectFinder(KeyspaceView snapshot, SnapshotValueReader values) throws InvalidSnapshotException {
        this.snapshot = snapshot;
        this.values = values;
        visitSnapshotObjects(BlockingWebhookFinder::isWebhookConfiguration, webhooks::addWebhookConfiguration);
    }

    @Override
    public void accept(KeyChange change) {
        var object = change.toRegistryKey();
        if (MACHINES.contains(object.resource()) && change.effect() != ChangeType.REVERTED) {
            recordAffectedObject(RestoreSideEffect.MACHINES, object);
        }
        if (change.effect() == ChangeType.REVERTED && change.key().endsWith("/configmaps/kube-system/kubeadm-config")) {
            recordAffectedObject(RestoreSideEffect.KUBEADM_CONFIG, object);
        }
        switch (change.effect()) {
            case DELETED -> onKeyDeleted(change.key(), object);
            case RESTORED -> onKeyRestored(change, object);
            case REVERTED -> {
                if (object.resource().equals("jobs") || object.resource().equals("pods")) {
                    undecided.put(change.key(), change);
                }
            }
        }
    }

    private void decide(KeyChange change, byte[] value) {
        var object = change.toRegistryKey();
        if (object.resource().equals("pods")) {
            onPodReverted(change, value);
            return;
        }
        var fields = UnstructuredObject.tryDecodeFields(value);
        if (object.resource().equals("jobs")
                && fields.filter(RestoreSideEffectFinder::isUnfinishedJob).isPresent()) {
            recordAffectedObject(RestoreSideEffect.REPEATED_JOBS, object);
        } else if (fields.filter(hasSpecField("persistentVolumeReclaimPolicy", "Delete"))
                .isPresent()) {
            recordAffectedObject(RestoreSideEffect.RESTORED_VOLUMES, object);
        } else if (fields.filter(hasSpecField("type", "LoadBalancer")).isPresent()) {
            recordAffectedObject(RestoreSideEffect.RESTORED_LOAD_BALANCERS, object);
        }
    }

    private void onPodReverted(KeyChange change, byte[] value) {
        if (MirrorPods.isMirrorPod(value)) {
            return;
        }
        if (change.isRecreated()) {
            recreatedPods.add(change.key());
        } else if (UnstructuredObject.tryDecodeFields(value)
                .filter(RestoreSideEffectFinder::isUnscheduledPod)
                .isPresent()) {
            // The restore takes the pod from its node, and the scheduler may then choose another node.
            scheduledPods.add(change.key());
        }
    }

    private static boolean isUnscheduledPod(JsonNode pod) {
        return pod.has("spec") && pod.at("/spec/nodeName").asString("").isEmpty();
    }

    /** Returns the names, without namespaces, of the pods that run on the hosts whose kubelets a restore restarts. */
    public static Set<String> listPodsOnControlPlane(ClusterFacts cluster) {
        return cluster.hosts().values().stream()
                .filter(ControlPlaneService::isAnyConfiguredOn)
                .filter(host -> !ControlPlaneComponent.hasUntestedKubeletSettings(host))
                .flatMap(host -> host.containers().stream())
                .map(HostQueryResult.ContainerInfo::pod)
                .collect(Collectors.toSet());
    }

    private void onKeyDeleted(String key, RegistryKey object) {
        switch (object.resource()) {
            case "nodes" -> recordAffectedObject(RestoreSideEffect.UNREGISTERED_NODES, object);
            case "pods" -> deletedPods.add(key);
            case "persistentvolumes" -> recordAffectedObject(RestoreSideEffect.ORPHANED_VOLUMES, object);
            default -> {}
        }
    }

    private void onKeyRestored(KeyChange change, RegistryKey object) {
        switch (object.resource()) {
            case "nodes" -> recordAffectedObject(RestoreSideEffect.RESTORED_NODES, object);
            case "pods" -> {
                webhooks.recordMissingPod(object);
                restoredPods.add(change.key());
            }
            case "jobs", "persistentvolumes", "services" -> undecided.put(change.key(), change);
            default -> {}
        }
    }

    /**
     * Returns the names of the affected objects, grouped by side effect. Call this method after the last key change has
     * been passed in.
     *
     * @param isMirror tests whether a key in the live cluster belongs to a mirror pod, whose static pod keeps running
     *     without the object
     * @param podsOnControlPlane see {@link #listPodsOnControlPlane}
     */
    public Map<RestoreSideEffect, List<String>> collectSideEffects(
            Predicate<String> isMirror, Set<String> podsOnControlPlane) throws InvalidSnapshotException {
        forEachValue(
                List.copyOf(undecided.keySet()),
                (key, value) -> decide(Objects.requireNonNull(undecided.remove(key)), value));
        deletedPods.removeIf(isMirror);
        recordPods(RestoreSideEffect.TERMINATED_PODS, List.of(recreatedPods, deletedPods), _ -> true);
        recordPods(
                RestoreSideEffect.DUPLICATED_PODS,
                List.of(recreatedPods, scheduledPods, listSuccessorsOfPodsWithVolumes()),
                _ -> true);
        recordPods(
                RestoreSideEffect.KILLED_PODS,
                List.of(recreatedPods, scheduledPods, deletedPods),
                podsOnControlPlane::contains);
        List.of(recreatedPods, scheduledPods, deletedPods, restoredPods).forEach(List::clear);
        // Decoding pods is expensive, so decode them only if the snapshot has admission webhooks.
        if (webhooks.hasWebhooks()) {
            visitSnapshotObjects(webhooks::isPossibleWebhookBackend, webhooks::addWebhookBackend);
        }
        var blocking = webhooks.findBlockingWebhooks();
        if (!blocking.isEmpty()) {
            found.put(RestoreSideEffect.BLOCKING_WEBHOOKS, blocking);
        }
        return Collections.unmodifiableMap(found);
    }

    /** Returns the newer pods of workloads, such as Deployments, whose restored pods have other names and a volume claim. */
    private List<String> listSuccessorsOfPodsWithVolumes() throws InvalidSnapshotException {
        var newerWorkloads = deletedPods.stream()
                .map(RestoreSideEffectFinder::removeGeneratedSuffix)
                .collect(Collectors.toSet());
        var withVolumes = new HashSet<String>();
        var predecessors = restoredPods.stream()
                .filter(key -> newerWorkloads.contains(removeGeneratedSuffix(key)))
                .toList();
        forEachValue(predecessors, (key, value) -> {
            if (UnstructuredObject.tryDecodeFields(value)
                    .filter(RestoreSideEffectFinder::hasVolumeClaim)
                    .isPresent()) {
                withVolumes.add(removeGeneratedSuffix(key));
            }
        });
        return deletedPods.stream()
                .filter(key -> withVolumes.contains(removeGeneratedSuffix(key)))
                .toList();
    }

    /** Removes the hash of the pod template and the random suffix, which have no vowels (Kubernetes: util/rand). */
    private static String removeGeneratedSuffix(String key) {
        return key.replaceFirst("(-[b-df-hj-np-tv-z2-9]{6,10})?-[b-df-hj-np-tv-z2-9]{5}$", "");
    }

    private static boolean hasVolumeClaim(JsonNode pod) {
        return pod.at("/spec/volumes").valueStream().anyMatch(volume -> volume.has("persistentVolumeClaim"));
    }

    private void recordPods(RestoreSideEffect effect, List<List<String>> keys, Predicate<String> nameFilter) {
        keys.stream()
                .flatMap(List::stream)
                .map(RegistryKey::of)
                .filter(pod -> nameFilter.test(pod.name()))
                .forEach(pod -> recordAffectedObject(effect, pod));
    }

    /** Visits the objects that pass a filter, which may test the resource and the namespace, but not the name. */
    private void visitSnapshotObjects(Predicate<RegistryKey> filter, BiConsumer<RegistryKey, JsonNode> visitor)
            throws InvalidSnapshotException {
        var keys = new ArrayList<String>();
        snapshot.forEachKeyIn(
                directory -> filter.test(RegistryKey.of(directory + "name")), key -> keys.add(key.keyAsString()));
        forEachValue(
                keys,
                (key, value) -> UnstructuredObject.tryDecodeFields(value)
                        .ifPresent(fields -> visitor.accept(RegistryKey.of(key), fields)));
    }

    private void recordAffectedObject(RestoreSideEffect effect, RegistryKey object) {
        found.computeIfAbsent(effect, _ -> new ArrayList<>())
                .add((object.namespace().isEmpty() ? "" : object.namespace() + "/") + object.name());
    }

    /** Visits those of the given keys that the snapshot has. */
    private void forEachValue(List<String> names, BiConsumer<String, byte[]> visitor) throws InvalidSnapshotException {
        for (int from = 0; from < names.size(); from += VALUES_PER_READ) {
            var keys = new ArrayList<MvccKeyValue>();
            for (var name : names.subList(from, Math.min(names.size(), from + VALUES_PER_READ))) {
                snapshot.findKey(name.getBytes(StandardCharsets.UTF_8)).ifPresent(keys::add);
            }
            var read = values.read(keys);
            for (int index = 0; index < keys.size(); index++) {
                visitor.accept(keys.get(index).keyAsString(), read.get(index));
            }
        }
    }

    private static boolean isUnfinishedJob(JsonNode job) {
        return !UnstructuredObject.isFinishedJob(job)
                && !job.at("/spec/suspend").asBoolean(false);
    }

    private static Predicate<JsonNode> hasSpecField(String field, String value) {
        return object -> object.path("spec").path(field).asString("").equals(value);
    }
}
