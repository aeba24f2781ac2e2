package dev.runbook.facts;

import dev.runbook.model.Attributes;
import java.nio.file.Path;
import java.util.List;

/**
 * A host without a control plane, and what it is to get.
 *
 * @param predicted its facts once it has all that, with the manifests
 * @param name of its node and its member
 * @param origin whose files it gets, for the plan
 * @param endpoint host and port at which clients reach the API
 * @param folders that it lacks, parents first
 * @param registers whether its kubelet creates a Node object
 * @param tainted whether that keeps other pods away
 * @param rotates whether its kubelet renews its own certificate
 * @param staticPods additional static pods of the template host
 * @param bindsKubeletClient whether the run creates the ClusterRoleBinding that lets API servers access kubelets
 */
public record NewHost(
        HostFacts predicted,
        String name,
        String address,
        String origin,
        String endpoint,
        List<String> folders,
        List<Copied> files,
        Certificates certificates,
        boolean registers,
        boolean tainted,
        boolean rotates,
        List<StaticPodCopy> staticPods,
        boolean bindsKubeletClient) {
    public NewHost {
        folders = List.copyOf(folders);
        files = List.copyOf(files);
        staticPods = List.copyOf(staticPods);
    }

    /** An additional static pod. Its manifest may hold secrets, so plans show the text only in masked form. */
    public record StaticPodCopy(Copied manifest, String text) {
        /** Returns the path at which the manifest waits until the host's API server is ready. */
        public String stagedIn(String runFolder) {
            return runFolder + "/static-pods"
                    + manifest.path().substring(manifest.path().lastIndexOf('/'));
        }
    }

    /**
     * A file for the host. Most are secret, so their texts are in no facts and no plan.
     *
     * @param source on this machine, while the invocation lasts
     */
    public record Copied(String path, Path source, Attributes attributes) {}

    /**
     * What kubeadm needs to issue the host's own.
     *
     * @param minor of the host's kubeadm
     * @param apiNames of the API server, beside the host's own
     * @param etcdNames of the member, likewise
     */
    public record Certificates(
            int minor, int port, String serviceSubnet, List<String> apiNames, List<String> etcdNames) {
        public Certificates {
            apiNames = List.copyOf(apiNames);
            etcdNames = List.copyOf(etcdNames);
        }
    }
}
