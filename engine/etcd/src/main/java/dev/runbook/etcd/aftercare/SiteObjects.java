package dev.runbook.etcd.aftercare;

import dev.runbook.etcd.bbolt.BadSnapshot;
import dev.runbook.etcd.objects.MirrorPods;
import dev.runbook.etcd.objects.ObjectKey;
import dev.runbook.etcd.objects.ObjectTree;
import dev.runbook.etcd.objects.StoredObject;
import dev.runbook.etcd.snapshot.StoreView;
import dev.runbook.etcd.store.StoredKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What in a snapshot names the hosts of its control plane, and what becomes of it on other hosts. */
public final class SiteObjects {
    /** Where joining nodes read the address of the API. */
    public static final String CLUSTER_INFO = "/registry/configmaps/kube-public/cluster-info";

    private static final String KUBEADM = "/registry/configmaps/kube-system/kubeadm-config";
    private static final List<String> WITH_ENDPOINT =
            List.of(CLUSTER_INFO, KUBEADM, "/registry/configmaps/kube-system/kube-proxy");
    private static final Pattern SERVER = Pattern.compile("server: https://([\\w.:\\[\\]-]+)");

    /** API servers and controllers write these anew when they start. */
    private static final Pattern RENEWED = Pattern.compile("/registry/(masterleases/.*"
            + "|(services/endpoints|endpointslices)/default/kubernetes"
            + "|leases/kube-system/(kube-controller-manager|kube-scheduler|apiserver-[a-z0-9]{26}))");

    private static final Pattern OF_NODE =
            Pattern.compile("/registry/(?:minions|csinodes|leases/kube-node-lease)/(.*)");

    private final StoreView store;
    private final SortedMap<String, String> written = new TreeMap<>();
    private final List<String> removed = new ArrayList<>();
    private final SortedMap<Left, List<String>> left = new TreeMap<>();

    /** Why an object stays for the operator to look at. */
    public enum Left {
        OLD_ADDRESS,
        UNREADABLE,
        LOAD_BALANCER,
        VOLUME,
        WEBHOOK
    }

    /**
     * A Node object.
     *
     * @param runtime such as {@code containerd://1.7.24}; empty where it has none
     */
    public record KnownNode(String name, boolean controlPlane, String runtime) {}

    /** Whether a Node as it is stored has the taint of a control plane, as kubeadm leaves it; so has one that cannot be read. */
    public static boolean isTainted(byte[] node) {
        return tree(node)
                .map(fields -> fields.at("/spec/taints")
                        .valueStream()
                        .anyMatch(taint -> taint.path("key").asString("").startsWith("node-role.kubernetes.io/")))
                .orElse(true);
    }

    /**
     * Keys by what becomes of them.
     *
     * @param written with their new values, in JSON, which API servers read beside protobuf
     */
    public record Changes(
            SortedMap<String, String> written, List<String> removed, SortedMap<Left, List<String>> left) {}

    private SiteObjects(StoreView store) {
        this.store = store;
    }

    /** Host and port of the server in a kubeconfig, or in an object that holds one. */
    public static Optional<String> server(String kubeconfig) {
        return SERVER.matcher(kubeconfig).results().map(found -> found.group(1)).findFirst();
    }

    /** Finds these addresses and names, and none that only contain them. */
    public static Pattern anyOf(Collection<String> hosts) {
        var quoted = hosts.stream().map(Pattern::quote).collect(Collectors.joining("|"));
        return Pattern.compile(hosts.isEmpty() ? "(?!)" : "(?<![\\w.-])(?:" + quoted + ")(?![\\w.-])");
    }

    public static List<KnownNode> nodes(StoreView store) throws BadSnapshot {
        var nodes = new ArrayList<KnownNode>();
        store.forEach(key -> key.nameText().startsWith("/registry/minions/"), key -> {
            var node = tree(key.valueBytes()).orElseGet(JsonNodeFactory.instance::objectNode);
            nodes.add(new KnownNode(
                    ObjectKey.of(key.nameText()).name(),
                    node.at("/metadata/labels").has("node-role.kubernetes.io/control-plane"),
                    node.at("/status/nodeInfo/containerRuntimeVersion").asString("")));
        });
        return nodes;
    }

    /**
     * Reads every key.
     *
     * @param names of the nodes that are gone
     * @param addresses at which nothing of the cluster is any more
     * @param endpoint host and port at which clients reach the API from now on
     */
    public static Changes changes(StoreView store, Set<String> names, Set<String> addresses, String endpoint)
            throws BadSnapshot {
        return new SiteObjects(store).read(names, addresses, endpoint);
    }

    private Changes read(Set<String> names, Set<String> addresses, String endpoint) throws BadSnapshot {
        store.new Matches().forEachOtherAsStored(key -> {
            var name = key.nameText();
            if (isGone(key, names)) {
                removed.add(name);
                return;
            }
            if (WITH_ENDPOINT.contains(name)) {
                tree(key.valueBytes())
                        .ifPresentOrElse(
                                map -> point(name, map, addresses, endpoint), () -> leave(Left.UNREADABLE, name));
            }
            var text =
                    name + " " + written.getOrDefault(name, new String(key.valueBytes(), StandardCharsets.ISO_8859_1));
            // Longer addresses that begin alike are found too: in protobuf any byte may follow a text, also a digit.
            if (addresses.stream().anyMatch(text::contains)) {
                leave(Left.OLD_ADDRESS, name);
            }
            outside(key).ifPresent(why -> leave(why, name));
        });
        Collections.sort(removed);
        left.values().forEach(Collections::sort);
        return new Changes(written, removed, left);
    }

    private static boolean isGone(StoredKey key, Set<String> nodes) {
        var name = key.nameText();
        var ofNode = OF_NODE.matcher(name);
        return RENEWED.matcher(name).matches()
                || (ofNode.matches() && nodes.contains(ofNode.group(1)))
                || (name.startsWith("/registry/pods/")
                        && MirrorPods.isOne(key.valueBytes())
                        && tree(key.valueBytes())
                                .filter(pod ->
                                        nodes.contains(pod.at("/spec/nodeName").asString("")))
                                .isPresent());
    }

    private void point(String name, ObjectNode map, Set<String> addresses, String endpoint) {
        var before = map.toString();
        if (map.path("data") instanceof ObjectNode data) {
            for (var file : List.copyOf(data.propertyNames())) {
                var text = data.path(file).asString("");
                if (file.equals("ClusterConfiguration")) {
                    // The items are those of certSANs, serverCertSANs and peerCertSANs.
                    data.put(
                            file,
                            text.replaceAll("(?m)^(controlPlaneEndpoint:.*| *- " + anyOf(addresses) + ")$\n?", "")
                                            .stripTrailing()
                                    + "\ncontrolPlaneEndpoint: \"" + endpoint + "\"\n");
                } else if (server(text)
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

    /** Of an object that stands for something outside of the cluster. */
    private static Optional<Left> outside(StoredKey key) {
        var resource = ObjectKey.of(key.nameText()).resource();
        if (resource.equals("services")) {
            return tree(key.valueBytes())
                    .filter(service -> service.at("/spec/type").asString("").equals("LoadBalancer"))
                    .map(_ -> Left.LOAD_BALANCER);
        }
        if (resource.endsWith("webhookconfigurations")) {
            return Optional.of(Left.WEBHOOK);
        }
        return resource.equals("persistentvolumes") ? Optional.of(Left.VOLUME) : Optional.empty();
    }

    private void leave(Left why, String key) {
        left.computeIfAbsent(why, _ -> new ArrayList<>()).add(key);
    }

    /** Empty for what is encrypted or damaged: that is left as it is. */
    private static Optional<ObjectNode> tree(byte[] value) {
        try {
            return ObjectTree.of(StoredObject.of(value)).map(ObjectTree::fields);
        } catch (IOException damaged) {
            return Optional.empty();
        }
    }
}
