package dev.runbook.etcd.core.objects;

import java.util.Arrays;
import java.util.Set;

/** The stages in which Kubernetes objects are recreated, ordered so that dependencies are created first. */
public enum RestoreStage {
    DEFINITIONS("CustomResourceDefinition.apiextensions.k8s.io"),
    NAMESPACES("Namespace"),
    CLASSES(
            "CSIDriver.storage.k8s.io",
            "DeviceClass.resource.k8s.io",
            "IngressClass.networking.k8s.io",
            "PriorityClass.scheduling.k8s.io",
            "RuntimeClass.node.k8s.io",
            "StorageClass.storage.k8s.io",
            "VolumeAttributesClass.storage.k8s.io"),
    /** Quotas and limits are checked only when an object is created, so they precede the objects that they restrict. */
    LIMITS("LimitRange", "ResourceQuota", "NetworkPolicy.networking.k8s.io"),
    VOLUMES("PersistentVolume"),
    CLAIMS("PersistentVolumeClaim", "ResourceClaim.resource.k8s.io", "ResourceClaimTemplate.resource.k8s.io"),
    ROLES("ClusterRole.rbac.authorization.k8s.io", "Role.rbac.authorization.k8s.io"),
    ACCOUNTS("ServiceAccount"),
    BINDINGS("ClusterRoleBinding.rbac.authorization.k8s.io", "RoleBinding.rbac.authorization.k8s.io"),
    /** Kubernetes deletes a token Secret whose ServiceAccount does not exist. */
    SECRETS("Secret"),
    CONFIG_MAPS("ConfigMap"),
    SERVICES("Service"),
    /**
     * The stage for all Kubernetes kinds that no other stage lists. It precedes the workloads, so that custom resources
     * and their status already exist when a restored Kubernetes operator starts.
     */
    OTHER,
    WORKLOADS(
            "CronJob.batch",
            "DaemonSet.apps",
            "Deployment.apps",
            "Job.batch",
            "Pod",
            "ReplicaSet.apps",
            "ReplicationController",
            "StatefulSet.apps"),
    /**
     * Webhook configurations and APIServices make the API server call a workload, so requests fail until that workload
     * is running.
     */
    WEBHOOKS(
            "APIService.apiregistration.k8s.io",
            "MutatingWebhookConfiguration.admissionregistration.k8s.io",
            "ValidatingWebhookConfiguration.admissionregistration.k8s.io"),
    /**
     * The stage for objects that a restored admission webhook must admit. No Kubernetes kind belongs to this stage by
     * default.
     */
    GUARDED;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set.
    private final Set<String> types;

    RestoreStage(String... types) {
        this.types = Set.of(types);
    }

    /** Returns the zero-based position of this stage in the order in which objects are recreated. */
    @SuppressWarnings("EnumOrdinal") // The order of the constants is the purpose of this enum.
    public int positionInRestoreOrder() {
        return ordinal();
    }

    /** Returns the stage in which objects of a Kubernetes type, such as {@code Deployment.apps}, are recreated. */
    public static RestoreStage of(String type) {
        return Arrays.stream(values())
                .filter(stage -> stage.types.contains(type))
                .findFirst()
                .orElse(OTHER);
    }
}
