package dev.runbook.etcd.core.config;

import java.util.Optional;

/**
 * The values of a static pod's {@code fieldRef} environment variables on one Kubernetes node.
 *
 * @param nodeName the name under which the kubelet registers the node
 * @param address the node's IP address, which is also the address of a pod with {@code hostNetwork}
 */
public record DownwardApiFields(Optional<String> nodeName, Optional<String> address) {
    public static final DownwardApiFields UNKNOWN = new DownwardApiFields(Optional.empty(), Optional.empty());

    /** Resolves a Downward API field path, or returns empty if its value cannot be determined. */
    Optional<String> resolve(String fieldPath, boolean hostNetwork, String podName, String namespace) {
        return switch (fieldPath) {
            case "spec.nodeName" -> nodeName;
            case "status.hostIP" -> address;
            case "status.podIP" -> hostNetwork ? address : Optional.empty();
            case "metadata.namespace" -> Optional.of(namespace).filter(name -> !name.isEmpty());
            // The kubelet appends the node name to the name of a static pod.
            case "metadata.name" -> nodeName.map(node -> podName + "-" + node);
            default -> Optional.empty();
        };
    }
}
