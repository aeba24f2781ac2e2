package dev.runbook.etcd.operations.newsite;

import dev.runbook.etcd.cluster.model.HostNameMatcher;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.objects.MirrorPods;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.core.objects.UnstructuredObject;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.store.MvccKeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Finds the objects in a snapshot that refer to the control-plane hosts, and computes how the objects must change when
 * the cluster is restored on new hosts.
 */
final class ControlPlaneObjectRewriter {
    /** The key of the ConfigMap from which joining nodes read the API endpoint. */
    static final String CLUSTER_INFO = "/registry/configmaps/kube-public/cluster-info";

    private static final String KUBEADM = "/registry/configmaps/kube-system/kubeadm-config";
    private static final List<String> CONFIG_MAPS_WITH_ENDPOINT =
            List.of(CLUSTER_INFO, KUBEADM, "/registry/configmaps/kube-system/kube-proxy");
    private static final Pattern SERVER = Pattern.compile("server: https://([\\w.:\\[\\]-]+)");

    /** Matches the etcd keys that API servers and Kubernetes controllers recreate when they start. */
    private static final Pattern RECREATED_KEYS = Pattern.compile("/registry/((masterleases|peerserverleases)/.*"
            + "|(services/endpoints|endpointslices)/default/kubernetes"
            + "|leases/kube-system/(kube-controller-manager|kube-scheduler|apiserver-[a-z0-9]{26}))");

    private static final Pattern PER_NODE_KEY =
            Pattern.compile("/registry/(?:minions|csinodes|leases/kube-node-lease)/(.*)");

    private final KeyspaceView store;
    private final SortedMap<String, String> written = new TreeMap<>();
    private final List<String> removed = new ArrayList<>();
    private final SortedMap<ManualUpdateReason, List<String>> needsReview = new TreeMap<>();

    /** The reason why a Kubernetes object is not updated automatically and must be reviewed by the user. */
    enum ManualUpdateReason {
        OLD_ADDRESS,
        UNREADABLE,
        LOAD_BALANCER,
        VOLUME,
        WEBHOOK
    }

    /** A summary of a Kubernetes Node. The container runtime, such as {@code containerd://1.7.24}, may be empty. */
    record NodeSummary(String name, boolean controlPlane, String runtime) {}

    /**
     * Returns whether a stored Node has kubeadm's control-plane taint. A Node that cannot be decoded is treated as
     * tainted.
     */
    static boolean hasControlPlaneTaint(byte[] node) {
        return UnstructuredObject.tryDecodeFields(node)
                .map(fields -> fields.at("/spec/taints")
                        .valueStream()
                        .anyMatch(taint -> taint.path("key").asString("").startsWith("node-role.kubernetes.io/")))
                .orElse(true);
    }

    /**
     * The etcd keys that must be rewritten, deleted, or reviewed by the user. New values are encoded as JSON, which API
     * servers can read from etcd as well as protobuf.
     */
    record KeyChanges(
            SortedMap<String, String> written,
            List<String> removed,
            SortedMap<ManualUpdateReason, List<String>> needsReview) {}

    private ControlPlaneObjectRewriter(KeyspaceView store) {
        this.store = store;
    }

    /** Returns the server's host and port from a kubeconfig, or from an object that embeds a kubeconfig. */
    static Optional<String> findServerAddress(String kubeconfig) {
        return SERVER.matcher(kubeconfig).results().map(found -> found.group(1)).findFirst();
    }

    static List<NodeSummary> listNodes(KeyspaceView store) throws InvalidSnapshotException {
        var nodes = new ArrayList<NodeSummary>();
        store.forEachKey(key -> key.keyAsString().startsWith("/registry/minions/"), key -> {
            var node = UnstructuredObject.tryDecodeFields(key.valueBytes())
                    .orElseGet(JsonNodeFactory.instance::objectNode);
            nodes.add(new NodeSummary(
                    RegistryKey.of(key.keyAsString()).name(),
                    node.at("/metadata/labels").has("node-role.kubernetes.io/control-plane"),
                    node.at("/status/nodeInfo/containerRuntimeVersion").asString("")));
        });
        return nodes;
    }

    /**
     * Scans all keys in a snapshot and returns the changes needed to run the cluster on new hosts.
     *
     * @param names the names of the nodes that no longer exist
     * @param addresses the addresses that the cluster no longer uses
     * @param endpoint the new host and port of the Kubernetes API
     */
    static KeyChanges computeChanges(KeyspaceView store, Set<String> names, Set<String> addresses, String endpoint)
            throws InvalidSnapshotException {
        return new ControlPlaneObjectRewriter(store).scanKeys(names, addresses, endpoint);
    }

    private KeyChanges scanKeys(Set<String> names, Set<String> addresses, String endpoint)
            throws InvalidSnapshotException {
        store.new VisitedKeyTracker().forEachKeyNotYetReadInFileOrder(key -> {
            var name = key.keyAsString();
            if (isObsoleteKey(key, names)) {
                removed.add(name);
                return;
            }
            if (CONFIG_MAPS_WITH_ENDPOINT.contains(name)) {
                UnstructuredObject.tryDecodeFields(key.valueBytes())
                        .ifPresentOrElse(
                                map -> rewriteEndpoint(name, map, addresses, endpoint),
                                () -> markForReview(ManualUpdateReason.UNREADABLE, name));
            }
            var text =
                    name + " " + written.getOrDefault(name, new String(key.valueBytes(), StandardCharsets.ISO_8859_1));
            // A search for an old IP address also matches longer addresses that start with the same digits. The search
            // cannot require a word boundary, because in protobuf a string may be followed by any byte, including a
            // digit.
            if (addresses.stream().anyMatch(text::contains)) {
                markForReview(ManualUpdateReason.OLD_ADDRESS, name);
            }
            findWarningForExternalResource(key).ifPresent(reason -> markForReview(reason, name));
        });
        Collections.sort(removed);
        needsReview.values().forEach(Collections::sort);
        return new KeyChanges(written, removed, needsReview);
    }

    private static boolean isObsoleteKey(MvccKeyValue key, Set<String> nodes) {
        var name = key.keyAsString();
        var ofNode = PER_NODE_KEY.matcher(name);
        return RECREATED_KEYS.matcher(name).matches()
                || (ofNode.matches() && nodes.contains(ofNode.group(1)))
                || (name.startsWith("/registry/pods/")
                        && MirrorPods.isMirrorPod(key.valueBytes())
                        && UnstructuredObject.tryDecodeFields(key.valueBytes())
                                .filter(pod ->
                                        nodes.contains(pod.at("/spec/nodeName").asString("")))
                                .isPresent());
    }

    private void rewriteEndpoint(String name, ObjectNode map, Set<String> addresses, String endpoint) {
        var before = map.toString();
        if (map.path("data") instanceof ObjectNode data) {
            for (var file : List.copyOf(data.propertyNames())) {
                var text = data.path(file).asString("");
                if (file.equals("ClusterConfiguration")) {
                    // The pattern removes old addresses from kubeadm's certSANs, serverCertSANs and peerCertSANs lists.
                    var obsolete = "(?m)^(controlPlaneEndpoint:.*| *- " + HostNameMatcher.buildHostPattern(addresses)
                            + ")$\n?";
                    var kept = text.replaceAll(obsolete, "").stripTrailing();
                    data.put(file, kept + "\ncontrolPlaneEndpoint: \"" + endpoint + "\"\n");
                } else if (findServerAddress(text)
                        .filter(server -> !server.matches("(localhost|127\\.0\\.0\\.1):.*"))
                        .isPresent()) {
                    data.put(file, SERVER.matcher(text).replaceAll("server: https://" + endpoint));
                }
            }
        }
        if (!map.toString().equals(before)) {
            written.put(name, map.toString());
        }
    }

    /** Returns why an object needs manual review if it represents a resource outside the Kubernetes cluster. */
    private static Optional<ManualUpdateReason> findWarningForExternalResource(MvccKeyValue key) {
        var resource = RegistryKey.of(key.keyAsString()).resource();
        if (resource.equals("services")) {
            return UnstructuredObject.tryDecodeFields(key.valueBytes())
                    .filter(service -> service.at("/spec/type").asString("").equals("LoadBalancer"))
                    .map(_ -> ManualUpdateReason.LOAD_BALANCER);
        }
        if (resource.endsWith("webhookconfigurations")) {
            return Optional.of(ManualUpdateReason.WEBHOOK);
        }
        return resource.equals("persistentvolumes") ? Optional.of(ManualUpdateReason.VOLUME) : Optional.empty();
    }

    private void markForReview(ManualUpdateReason reason, String key) {
        needsReview.computeIfAbsent(reason, _ -> new ArrayList<>()).add(key);
    }
}
