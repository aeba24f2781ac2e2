package dev.runbook.etcd.core.objects;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The etcd key under which an API server stores an object, in the form
 * {@code /registry/[GROUP/]RESOURCE/[NAMESPACE/]NAME}. The prefix differs if several clusters share one etcd
 * (kubernetes: pkg/registry, staging/src/k8s.io/apiserver/pkg/registry/generic).
 *
 * @param resource the plural resource name, including the group if the key has one, such as {@code pods} or
 *     {@code example.org/widgets}
 * @param namespace the namespace, which is empty for cluster-scoped objects
 * @param name the object name, or the entire key if the key does not belong to a Kubernetes object
 */
public record RegistryKey(String resource, String namespace, String name) {
    private static final String DEFINITIONS = "apiextensions.k8s.io/customresourcedefinitions";

    /** The built-in resources whose key prefix has two path segments instead of one. */
    private static final Set<List<String>> TWO_SEGMENT_RESOURCES =
            Set.of(List.of("services", "specs"), List.of("services", "endpoints"));

    /** The maximum supported number of path segments in {@code --etcd-prefix}. */
    private static final int MAX_PREFIX_SEGMENTS = 2;

    /**
     * Well-known Kubernetes resources, used to detect a custom {@code --etcd-prefix}. Almost every object belongs to
     * one of these resources, or to an API group with a dot in its name.
     */
    private static final Set<String> WELL_KNOWN_RESOURCES = Set.of("""
        apiextensions.k8s.io apiregistration.k8s.io certificatesigningrequests clusterrolebindings clusterroles
        configmaps controllerrevisions controllers cronjobs csidrivers csinodes csistoragecapacities daemonsets
        deployments deviceclasses endpointslices events flowschemas horizontalpodautoscalers ingress ingressclasses
        ipaddresses jobs leases limitranges masterleases minions mutatingadmissionpolicies
        mutatingadmissionpolicybindings mutatingwebhookconfigurations namespaces
        networkpolicies peerserverleases persistentvolumeclaims persistentvolumes poddisruptionbudgets pods
        podtemplates priorityclasses prioritylevelconfigurations ranges replicasets resourceclaims
        resourceclaimtemplates resourcequotas resourceslices rolebindings roles runtimeclasses secrets serviceaccounts
        servicecidrs services statefulsets storageclasses validatingadmissionpolicies
        validatingadmissionpolicybindings validatingwebhookconfigurations volumeattachments volumeattributesclasses
        """.split("\\s+"));

    private static final Pattern CUSTOM_RESOURCE = Pattern.compile("[a-z0-9-]+\\.[a-z0-9.-]+/[a-z0-9-]+(/[^/]+){1,2}");

    /** Parses an etcd key. For a non-Kubernetes key, the namespace is empty and the name is the entire key. */
    public static RegistryKey of(String key) {
        if (key.startsWith("/registry/")) {
            return of(key, List.of(key.substring("/registry/".length()).split("/", -1)));
        }
        List<String> segments = key.startsWith("/") ? List.of(key.substring(1).split("/", -1)) : List.of();
        for (int prefix = 1; prefix <= MAX_PREFIX_SEGMENTS && prefix + 1 < segments.size(); prefix++) {
            if (WELL_KNOWN_RESOURCES.contains(segments.get(prefix))) {
                var object = of(key, segments.subList(prefix, segments.size()));
                if (object.isPlausible()) {
                    return object;
                }
            }
        }
        // Look for custom resources last, because a prefix with a dot would be mistaken for an API group.
        for (int prefix = 1; prefix <= MAX_PREFIX_SEGMENTS && prefix + 2 < segments.size(); prefix++) {
            var rest = segments.subList(prefix, segments.size());
            if (CUSTOM_RESOURCE.matcher(String.join("/", rest)).matches()) {
                return of(key, rest);
            }
        }
        return new RegistryKey("", "", key);
    }

    /** Returns false for a key that only resembles a built-in resource, such as {@code /shop/events/1}. */
    private boolean isPlausible() {
        return switch (resource) {
            case "events", "leases" -> !namespace.isEmpty();
            case "ipaddresses" -> namespace.isEmpty();
            case "ranges" -> name.matches("(secondary)?service(ips|nodeports)");
            default -> true;
        };
    }

    private static RegistryKey of(String key, List<String> segments) {
        if (segments.size() >= 2 && TWO_SEGMENT_RESOURCES.contains(segments.subList(0, 2))) {
            String resource = segments.get(1).equals("specs") ? "services" : "endpoints";
            return fromResourceAndPathSegments(resource, segments.subList(2, segments.size()), key);
        }
        // API group names contain a dot, and resource names do not.
        int resource = segments.getFirst().contains(".") ? 2 : 1;
        if (segments.size() <= resource) {
            return new RegistryKey(segments.getFirst(), "", key);
        }
        String plural = String.join("/", segments.subList(0, resource));
        // Nodes are stored under "minions", their name before Kubernetes 1.0.
        return fromResourceAndPathSegments(
                plural.equals("minions") ? "nodes" : plural, segments.subList(resource, segments.size()), key);
    }

    /**
     * Returns the etcd key prefix shared by all objects of the same resource type. A non-Kubernetes key is returned
     * unchanged.
     */
    public static String getResourcePrefix(String key) {
        var object = of(key);
        int namespace = object.namespace.isEmpty() ? 0 : object.namespace.length() + 1;
        return object.name.equals(key) ? key : key.substring(0, key.length() - namespace - object.name.length());
    }

    private static RegistryKey fromResourceAndPathSegments(String resource, List<String> rest, String key) {
        return switch (rest.size()) {
            case 1 -> new RegistryKey(resource, "", rest.getFirst());
            case 2 -> new RegistryKey(resource, rest.getFirst(), rest.getLast());
            default -> new RegistryKey(resource, "", key);
        };
    }

    /**
     * Returns whether the etcd key belongs to a kind or resource that the user specified, such as {@code ConfigMap},
     * {@code configmaps} or {@code widgets.example.org}.
     *
     * @param kind the kind or resource name, which is case-insensitive
     */
    public boolean isKind(String kind) {
        String lowercaseKind = kind.toLowerCase(Locale.ROOT);
        String plural = plural();
        String group = resource.length() == plural.length() ? "" : resource.substring(0, resource.indexOf('/'));
        return lowercaseKind.equals(plural)
                || lowercaseKind.equals(plural + "." + group)
                // Kubernetes stores Ingress objects under the singular key prefix "ingress".
                || lowercaseKind.equals(plural + "es")
                || plural.equals(lowercaseKind + "s")
                || plural.equals(lowercaseKind + "es")
                || (lowercaseKind.endsWith("y")
                        && plural.equals(lowercaseKind.substring(0, lowercaseKind.length() - 1) + "ies"));
    }

    /** Returns the key in the form {@code resource/namespace/name}, which {@code snapshot get} accepts. */
    @Override
    public String toString() {
        return resource.isEmpty() ? name : resource + (namespace.isEmpty() ? "" : "/" + namespace) + "/" + name;
    }

    /** Returns whether the key belongs to one of the built-in resources that current versions of Kubernetes store. */
    public boolean isWellKnown() {
        return WELL_KNOWN_RESOURCES.contains(resource);
    }

    /** Returns the plural resource name without its API group. */
    public String plural() {
        return resource.substring(resource.indexOf('/') + 1);
    }

    /** Returns whether this is a namespace or a CustomResourceDefinition, whose deletion deletes other objects. */
    public boolean canContainObjects() {
        return resource.equals("namespaces") || isDefinition();
    }

    /** Returns whether this is a CustomResourceDefinition. */
    public boolean isDefinition() {
        return resource.equals(DEFINITIONS);
    }

    /** Returns the key of the object's namespace. No such object exists if the object is cluster-scoped. */
    public RegistryKey toNamespaceKey() {
        return new RegistryKey("namespaces", "", namespace);
    }

    /** Returns the key of the object's CustomResourceDefinition. No such object exists for a built-in kind. */
    public RegistryKey toDefinitionKey() {
        return new RegistryKey(DEFINITIONS, "", plural() + "." + resource.split("/", -1)[0]);
    }

    /** Returns whether Kubernetes creates this object in every namespace, so that the loss of its value does not matter. */
    public boolean isCreatedWithNamespace() {
        return (resource.equals("configmaps") && name.equals("kube-root-ca.crt"))
                || (resource.equals("serviceaccounts") && name.equals("default"));
    }
}
