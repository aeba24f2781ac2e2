package dev.runbook.etcd.core.config;

/**
 * A hostPath volume of a pod, together with its mount in the pod's main container.
 *
 * @param type the hostPath type, such as {@code File}, or an empty string if the kubelet does not check the path
 */
public record HostMount(String name, String hostPath, String mountPath, boolean readOnly, String type) {}
