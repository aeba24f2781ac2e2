package dev.runbook.etcd.cluster.model;

import java.util.List;
import java.util.Locale;

/** The way in which a host's control plane was installed, which determines the files to back up. */
public enum HostInstallationType {
    /** A control plane host that was set up by kubeadm, either directly or through Kubespray. */
    KUBEADM("""
        /etc/kubernetes/pki
        /etc/kubernetes/pki/ca.crt
        /etc/kubernetes/pki/ca.key
        /etc/kubernetes/pki/front-proxy-ca.crt
        /etc/kubernetes/pki/front-proxy-ca.key
        /etc/kubernetes/pki/sa.key
        /etc/kubernetes/pki/sa.pub
        /etc/kubernetes/manifests
        /etc/kubernetes/kubelet.conf
        /var/lib/kubelet/config.yaml
        /var/lib/kubelet/pki
        """, """
            /etc/kubernetes/admin.conf
            /etc/kubernetes/super-admin.conf
            /etc/kubernetes/controller-manager.conf
            /etc/kubernetes/scheduler.conf
            /etc/kubernetes/bootstrap-kubelet.conf
            /etc/kubernetes/kubeadm-config.yaml
            /var/lib/kubelet/kubeadm-flags.env
            /var/lib/kubelet/instance-config.yaml
            /etc/default/kubelet
            /etc/sysconfig/kubelet
            """),
    /**
     * A host that runs an external etcd member under systemd. The files that its backup must contain are determined
     * from the facts gathered on the host.
     */
    EXTERNAL("", """
        /etc/etcd
        /etc/ssl/etcd
        /etc/etcd.env
        /etc/default/etcd
        """),
    K3S("""
        /var/lib/rancher/k3s/server/token
        /var/lib/rancher/k3s/server/cred
        /var/lib/rancher/k3s/server/tls
        """, """
            /var/lib/rancher/k3s/server/node-token
            /var/lib/rancher/k3s/server/agent-token
            /var/lib/rancher/k3s/server/manifests
            /var/lib/rancher/k3s/server/etc
            /etc/rancher/k3s
            /etc/rancher/node
            /etc/systemd/system/k3s.service
            /etc/systemd/system/k3s.service.env
            /etc/systemd/system/k3s.service.d
            /etc/default/k3s
            /etc/sysconfig/k3s
            """),
    RKE2("""
        /var/lib/rancher/rke2/server/token
        /var/lib/rancher/rke2/server/cred
        /var/lib/rancher/rke2/server/tls
        """, """
            /var/lib/rancher/rke2/server/node-token
            /var/lib/rancher/rke2/server/agent-token
            /var/lib/rancher/rke2/server/manifests
            /var/lib/rancher/rke2/server/etc
            /etc/rancher/rke2
            /etc/rancher/node
            /usr/local/lib/systemd/system/rke2-server.service
            /usr/local/lib/systemd/system/rke2-server.env
            /usr/lib/systemd/system/rke2-server.service
            /usr/lib/systemd/system/rke2-server.env
            /etc/systemd/system/rke2-server.service.d
            /etc/default/rke2-server
            /etc/sysconfig/rke2-server
            """);

    private final String requiredPaths;
    private final String optionalPaths;

    /** Creates an installation type from its required and optional paths, each given as one path per line. */
    HostInstallationType(String requiredPaths, String optionalPaths) {
        this.requiredPaths = requiredPaths;
        this.optionalPaths = optionalPaths;
    }

    /** Returns the files and directories that a backup must contain in order to rebuild the host. */
    public List<String> requiredPaths() {
        return requiredPaths.lines().toList();
    }

    /** Returns the files and directories that are backed up only if they exist. */
    public List<String> optionalPaths() {
        return optionalPaths.lines().toList();
    }

    /** Returns the name of the installation type as written in runbooks and backup manifests. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
