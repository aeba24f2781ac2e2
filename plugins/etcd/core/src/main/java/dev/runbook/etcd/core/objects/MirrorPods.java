package dev.runbook.etcd.core.objects;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.runbook.etcd.core.objects.KeyChange.ChangeType;
import java.util.Collection;
import java.util.List;

/**
 * Identifies mirror pods, the API objects of static pods. Deleting a mirror pod loses nothing, because the kubelet
 * recreates it from the manifest.
 */
public final class MirrorPods {
    private static final String RESOURCE = "pods";
    private static final String NODES = "minions/";
    /** The mirror pod annotation, which appears as the same text in JSON and protobuf. */
    private static final String MIRROR_ANNOTATION = "kubernetes.io/config.mirror";

    private MirrorPods() {}

    public static boolean isMirrorPod(byte[] value) {
        return new String(value, ISO_8859_1).contains(MIRROR_ANNOTATION);
    }

    /** Returns the etcd key prefix of the Node objects in the same Kubernetes cluster as the given pod. */
    public static String getNodeKeyPrefix(String pod) {
        var podPrefix = RegistryKey.getResourcePrefix(pod);
        return podPrefix.substring(0, podPrefix.length() - RESOURCE.length() - 1) + NODES;
    }

    /**
     * Returns the pods whose names end with a node name, as mirror pod names do. There are few enough such pods to read
     * each one individually.
     */
    public static List<String> findMirrorPodCandidates(List<String> pods, Collection<String> nodes) {
        return pods.stream()
                .filter(pod -> nodes.stream().anyMatch(node -> pod.endsWith("-" + node)))
                .toList();
    }

    public static boolean isPodDeletion(KeyChange change) {
        return change.effect() == ChangeType.DELETED
                && change.key().contains("/pods/")
                && change.toRegistryKey().resource().equals(RESOURCE);
    }
}
