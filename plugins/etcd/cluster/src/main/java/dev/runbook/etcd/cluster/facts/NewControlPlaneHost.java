package dev.runbook.etcd.cluster.facts;

import dev.runbook.api.model.PathAttributes;
import java.nio.file.Path;
import java.util.List;

/**
 * A host that has no control plane yet, and the configuration to install on it.
 *
 * @param predicted the host's expected facts after installation, including the manifests
 * @param name the name of the host's Node and etcd member
 * @param origin the existing host whose files are copied, for display in the plan
 * @param endpoint the host and port at which clients reach the API
 * @param directories the directories to create, parents first
 * @param registers whether the kubelet registers a Node object
 * @param tainted whether the Node gets the control-plane taint
 * @param rotates whether the kubelet rotates its own certificate
 * @param staticPods the additional static pods, such as kube-vip, to copy from the existing host
 * @param bindsKubeletClient whether the run creates the ClusterRoleBinding that lets API servers access kubelets
 */
public record NewControlPlaneHost(
        HostFacts predicted,
        String name,
        String address,
        String origin,
        String endpoint,
        List<String> directories,
        List<FileCopy> files,
        CertificateSettings certificates,
        boolean registers,
        boolean tainted,
        boolean rotates,
        List<StaticPodCopy> staticPods,
        boolean bindsKubeletClient) {
    public NewControlPlaneHost {
        directories = List.copyOf(directories);
        files = List.copyOf(files);
        staticPods = List.copyOf(staticPods);
    }

    /** An additional static pod. Its manifest may hold secrets, so plans show the text only in masked form. */
    public record StaticPodCopy(FileCopy manifest, String text) {
        /** Returns the path at which the static pod manifest is staged until the host's API server is ready. */
        public String stagingPath(String runDirectory) {
            return runDirectory + "/static-pods"
                    + manifest.path().substring(manifest.path().lastIndexOf('/'));
        }
    }

    /**
     * A file to copy to the new host. Most of these files are secret, so their contents never appear in facts or plans.
     *
     * @param source the path on the runbook controller, which is valid only during the current command
     */
    public record FileCopy(String path, Path source, PathAttributes attributes) {}

    /**
     * The settings that kubeadm needs to issue the new host's certificates.
     *
     * @param minor the minor version of kubeadm on the host
     * @param apiNames the API server's subject alternative names, in addition to the host's own names and addresses
     * @param etcdNames the etcd member's subject alternative names, in addition to the host's own names and addresses
     */
    public record CertificateSettings(
            int minor, int port, String serviceSubnet, List<String> apiNames, List<String> etcdNames) {
        public CertificateSettings {
            apiNames = List.copyOf(apiNames);
            etcdNames = List.copyOf(etcdNames);
        }
    }
}
