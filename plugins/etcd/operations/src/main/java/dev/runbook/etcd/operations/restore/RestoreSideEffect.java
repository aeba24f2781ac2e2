package dev.runbook.etcd.operations.restore;

import java.util.Locale;

/** A category of Kubernetes objects for which a restore has side effects outside etcd. */
public enum RestoreSideEffect {
    UNREGISTERED_NODES(
            "nodes that joined after the snapshot",
            "nodes that joined later are missing from the restored cluster, because a kubelet registers its node only"
                    + " at startup",
            "restart the kubelets on the listed nodes after the restore (systemctl restart kubelet)"),
    RESTORED_NODES(
            "nodes removed after the snapshot",
            "the Node objects of removed nodes are restored, and pods remain assigned to those nodes",
            "delete the nodes whose machines no longer exist (kubectl delete node NAME)"),
    TERMINATED_PODS(
            "pods created after the snapshot",
            "the kubelets terminate these pods, and the pods of the snapshot start without waiting for them",
            "save any data that exists only in the listed pods, and the manifests of the workloads that must keep running"),
    DUPLICATED_PODS(
            "pods that can run twice",
            "these pods were recreated, replaced or scheduled after the snapshot, so the restored pod can start while the current pod is still terminating",
            "stop these pods and wait until they are gone, because two copies can corrupt their data (kubectl -n NAMESPACE scale KIND/NAME --replicas=0)"),
    KILLED_PODS(
            "newer pods on control plane hosts",
            "a restarted kubelet does not know these pods, so their grace period does not apply",
            "stop these pods, because the restore kills them after 2 s without their preStop hooks. If you drain a node, plan again, because the evicted pods can then run twice"),
    REPEATED_JOBS(
            "jobs that were unfinished when the snapshot was taken",
            "the unfinished jobs run again after the restore",
            "suspend jobs that must not run twice as soon as the API is available (kubectl patch job NAME -p"
                    + " '{\"spec\":{\"suspend\":true}}')"),
    BLOCKING_WEBHOOKS(
            "admission webhooks with failurePolicy: Fail and no running pod",
            "API servers reject matching requests until these webhooks respond",
            "if the webhook pods cannot be created after the restore, save the webhook configurations (kubectl get -o"
                    + " yaml), delete them, and reapply them once the pods are running"),
    RESTORED_VOLUMES(
            "volumes with reclaim policy Delete that were removed after the snapshot",
            "the PersistentVolume objects are restored, but the data of the volumes may no longer exist",
            "check the listed volumes in the storage system before pods use them"),
    ORPHANED_VOLUMES(
            "volumes created after the snapshot",
            "the restore deletes the PersistentVolume objects, but the data of the volumes remains in the storage"
                    + " system",
            "save the PersistentVolume objects so that you can bind them again (kubectl get pv NAME" + " -o yaml)"),
    RESTORED_LOAD_BALANCERS(
            "services of type LoadBalancer removed after the snapshot",
            "the restored LoadBalancer services get new addresses",
            "check DNS records and firewall rules that refer to the old addresses"),
    KUBEADM_CONFIG(
            "kubeadm configuration changed after the snapshot",
            "`kubeadm upgrade` will generate manifests from the older kubeadm configuration in the snapshot",
            "update the restored kubeadm-config ConfigMap to match the settings that the hosts use now, such as the"
                    + " quota, the etcd image or the SANs (kubectl -n kube-system edit configmap kubeadm-config)"),
    MACHINES(
            "machines created or removed after the snapshot",
            "the machine controller may delete running machines or create new machines",
            "stop the machine controller as soon as the API is available, and compare the Machine objects with the"
                    + " actual machines before starting it again");

    private final String affectedObjects;
    private final String effect;
    private final String advice;

    RestoreSideEffect(String affectedObjects, String effect, String advice) {
        this.affectedObjects = affectedObjects;
        this.effect = effect;
        this.advice = advice;
    }

    /** Returns the side effect's name in command-line options and JSON, such as {@code unregistered-nodes}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String affectedObjects() {
        return affectedObjects;
    }

    public String description() {
        return effect;
    }

    public String advice() {
        return advice;
    }

    /** Returns whether the advice is useful only before the restore. */
    public boolean needsPreparation() {
        return needsPodsStopped() || this == TERMINATED_PODS || this == ORPHANED_VOLUMES;
    }

    /** Returns whether the operator must stop each affected pod, and therefore needs all names. */
    public boolean needsPodsStopped() {
        return this == DUPLICATED_PODS || this == KILLED_PODS;
    }
}
