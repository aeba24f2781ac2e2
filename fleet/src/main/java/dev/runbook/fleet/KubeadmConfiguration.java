package dev.runbook.fleet;

import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Generates the kubeadm configuration for a test host. Defaults are changed only where containers require it, or to save CPU time. */
final class KubeadmConfiguration {
    /** The control-plane endpoint. It resolves to all control-plane nodes, so no load balancer is needed. */
    static final String ENDPOINT_NAME = "api.example";

    /** The directory of the patches that kubeadm applies to the static pods. */
    static final String PATCH_DIRECTORY = "/root/kubeadm-patches";

    /** From this version, all patched components are known to have a readiness probe. The scheduler of 1.31.4 has none. */
    private static final int READINESS_PROBES_MINOR = 33;

    /** The first Kubernetes minor version that supports kubeadm's v1beta4 configuration format. */
    private static final int V1BETA4_MINOR = 31;

    /** The first Kubernetes minor version whose kubelet exits by default on a machine with cgroup v1. */
    private static final int FAIL_CGROUP_V1_MINOR = 35;

    private static final int FIRST_POD_ADDRESS = 64;
    private static final int POD_ADDRESSES_PER_NODE = 16;

    private KubeadmConfiguration() {}

    /** Returns the configuration for {@code kubeadm init}. */
    static String renderInitConfig(
            TestNodeSpec first, KubernetesVersion kubernetes, DebianSuite etcd, KubeadmJoinCredentials secrets) {
        return """
            apiVersion: kubeadm.k8s.io/%1$s
            kind: InitConfiguration
            localAPIEndpoint:
              advertiseAddress: %2$s
            bootstrapTokens:
            - token: %3$s
            certificateKey: "%4$s"
            patches:
              directory: %9$s
            ---
            apiVersion: kubeadm.k8s.io/%1$s
            kind: ClusterConfiguration
            kubernetesVersion: v%5$s
            controlPlaneEndpoint: %6$s:6443
            etcd:
              local:
                imageTag: %7$s-0
            ---
            apiVersion: kubelet.config.k8s.io/v1beta1
            kind: KubeletConfiguration
            # A container lacks CAP_SYS_RESOURCE and kernel modules, and shares the disk and the swap space of its host.
            cgroupDriver: cgroupfs
            oomScoreAdj: 0
            maxOpenFiles: 20000
            failSwapOn: false
            makeIPTablesUtilChains: false
            evictionHard:
              nodefs.available: 0%%
              nodefs.inodesFree: 0%%
              imagefs.available: 0%%
            imageGCHighThresholdPercent: 100
            %8$s""".formatted(
                        kubernetes.minor() >= V1BETA4_MINOR ? "v1beta4" : "v1beta3",
                        first.address(),
                        secrets.token(),
                        secrets.certificateKey(),
                        kubernetes,
                        ENDPOINT_NAME,
                        etcd.etcdVersion(),
                        kubernetes.minor() >= FAIL_CGROUP_V1_MINOR ? "failCgroupV1: false\n" : "",
                        PATCH_DIRECTORY);
    }

    /**
     * Returns patches that run the readiness probes every 5 s instead of every second, by absolute path. Each probe opens
     * a new connection. These probes restart nothing, and a pod already waits up to 10 s for its startup probe.
     */
    static Map<String, NodeFile> renderReadinessPatches(KubernetesVersion kubernetes) {
        var patches = new TreeMap<String, NodeFile>();
        if (kubernetes.minor() >= READINESS_PROBES_MINOR) {
            for (var component : List.of("etcd", "kube-apiserver", "kube-scheduler")) {
                var patch =
                        "spec: {containers: [{name: %s, readinessProbe: {periodSeconds: 5}}]}\n".formatted(component);
                patches.put(PATCH_DIRECTORY + "/" + component + ".yaml", new NodeFile(patch, 0644));
            }
        }
        return patches;
    }

    /** Returns a node's CNI configuration. Its 16 pod addresses are in the test cluster's subnet and need no routes. */
    static String renderCniConfig(TestNodeSpec node, int index) {
        String prefix = node.address().substring(0, node.address().lastIndexOf('.') + 1);
        return """
            {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "ptp",
              "ipam": {"type": "host-local", "dataDir": "/run/cni-ipam", "subnet": "%s%d/28", "routes": [{"dst": "0.0.0.0/0"}]}}]}
            """.formatted(prefix, FIRST_POD_ADDRESS + index * POD_ADDRESSES_PER_NODE);
    }
}
