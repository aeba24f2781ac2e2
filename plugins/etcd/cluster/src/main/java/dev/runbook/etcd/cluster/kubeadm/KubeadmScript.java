package dev.runbook.etcd.cluster.kubeadm;

import dev.runbook.api.action.ShellScript;

/** The shell functions that read and update the ConfigMap {@code kube-system/kubeadm-config}. */
final class KubeadmScript {
    static final ShellScript SCRIPT = ShellScript.of(KubeadmScript.class, "kubeadm.sh");

    private KubeadmScript() {}
}
