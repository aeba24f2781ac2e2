package dev.runbook.fleet;

import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A cluster with stacked etcd, set up by {@code kubeadm init} and {@code kubeadm join}.
 *
 * @param etcd the Debian release that provides etcd
 * @param members the number of control plane nodes, or 0 to leave all nodes unconfigured
 */
record StackedEtcdTopology(KubernetesVersion kubernetes, DebianSuite etcd, int members, KubeadmJoinCredentials secrets)
        implements ControlPlaneTopology {
    private static final String PKI = "/etc/kubernetes/pki";
    private static final String MANIFESTS = "/etc/kubernetes/manifests";
    private static final String INIT_CONFIGURATION = "/root/kubeadm.yaml";
    private static final Duration KUBEADM_TIMEOUT = Duration.ofMinutes(8);
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(3);
    private static final int NODE_WITHOUT_CRICTL = 2;

    @Override
    public String ensureImage(Consumer<String> progress) {
        return TestClusterImages.ensureKubeadmImage(kubernetes, etcd, progress);
    }

    @Override
    public NodeContainer.ContainerPrivileges privileges() {
        return NodeContainer.ContainerPrivileges.NESTED_CONTAINERS;
    }

    @Override
    public List<TestNodeSpec> configureNodeSpecs(List<TestNodeSpec> plans, String fleetId) {
        List<String> endpoints = plans.stream()
                .limit(members)
                .map(plan -> KubeadmConfiguration.ENDPOINT_NAME + ":" + plan.address())
                .toList();
        List<TestNodeSpec> prepared = new ArrayList<>();
        for (int index = 0; index < plans.size(); index++) {
            TestNodeSpec plan = plans.get(index);
            Map<String, NodeFile> files = new HashMap<>();
            files.put(
                    "/etc/cni/net.d/10-pods.conflist",
                    new NodeFile(KubeadmConfiguration.renderCniConfig(plan, index), 0644));
            if (index == 0 && members > 0) {
                files.put(
                        INIT_CONFIGURATION,
                        new NodeFile(KubeadmConfiguration.renderInitConfig(plan, kubernetes, etcd, secrets), 0600));
            }
            if (GoSettings.inherit().savesCpuTime()) {
                files.putAll(KubeadmConfiguration.renderReadinessPatches(kubernetes));
            }
            String setup = "mkdir -p " + KubeadmConfiguration.PATCH_DIRECTORY + "\n";
            if (index == NODE_WITHOUT_CRICTL) {
                // The third host has no crictl, so that every three-host test covers both crictl and ctr.
                setup += "rm /usr/bin/crictl\n";
            }
            prepared.add(plan.withAdditionalSetup(files, setup).withEtcHostsEntries(endpoints));
        }
        return prepared;
    }

    /**
     * Starts the cluster with kubeadm. Skips the preflight checks, which always fail in a container, and the add-ons,
     * whose images are not available.
     */
    @Override
    public void start(List<TestClusterNode> nodes, List<TestClusterNode> workers, Consumer<String> progress) {
        ParallelTasks.mapInParallel(
                nodes,
                node -> node.exec("systemctl start containerd").requireSuccess("start containerd on " + node.name()));
        if (members == 0) {
            return;
        }
        TestClusterNode first = nodes.getFirst();
        progress.accept("running kubeadm init on " + first.name());
        runKubeadm(first, "init --config " + INIT_CONFIGURATION + " --upload-certs --skip-phases=preflight,addon");
        // Wait until the cluster-info ConfigMap is signed. Otherwise, kubeadm join would sleep 5 s between attempts.
        Poller.pollUntil("the cluster-info ConfigMap to be signed", READY_TIMEOUT, () -> {
            ExecResult info = KubernetesClient.sendRequest(
                    first, "GET", "/api/v1/namespaces/kube-public/configmaps/cluster-info", "");
            return info.stdout().contains("jws-kubeconfig-")
                    ? ""
                    : "the cluster-info ConfigMap is not signed yet " + info.stderr();
        });
        // etcd accepts one learner at a time, so control plane nodes join in sequence. Workers join meanwhile.
        ParallelTasks.mapInParallel(List.of(nodes.subList(1, nodes.size()), workers), group -> {
            for (TestClusterNode node : group) {
                progress.accept("running kubeadm join on " + node.name());
                joinHostToCluster(node, nodes.contains(node));
            }
            return group;
        });
        awaitHealthy(nodes, READY_TIMEOUT);
        KubernetesClient.runKubectl(first, List.of("wait", "--for=condition=Ready", "nodes", "--all", "--timeout=3m"))
                .requireSuccess("wait for the nodes to be Ready");
    }

    private void joinHostToCluster(TestClusterNode node, boolean controlPlane) {
        String join = "join %s:6443 --token %s --discovery-token-unsafe-skip-ca-verification --skip-phases=preflight"
                .formatted(KubeadmConfiguration.ENDPOINT_NAME, secrets.token());
        String asControlPlane = " --control-plane --certificate-key %s --apiserver-advertise-address %s --patches %s"
                .formatted(secrets.certificateKey(), node.address(), KubeadmConfiguration.PATCH_DIRECTORY);
        runKubeadm(node, controlPlane ? join + asControlPlane : join);
    }

    private static void runKubeadm(TestClusterNode node, String arguments) {
        node.exec(KUBEADM_TIMEOUT, "kubeadm " + arguments).requireSuccess("run kubeadm on " + node.name());
    }

    @Override
    public void awaitHealthy(List<TestClusterNode> nodes, Duration limit) {
        Poller.pollUntil(
                "healthy etcd members, ready API servers, and a running container for every manifest",
                limit,
                () -> nodes.stream()
                        .map(StackedEtcdTopology::checkHealth)
                        .filter(problem -> !problem.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    /**
     * Returns a host's first health problem, or an empty string. All checks run in one script, because starting a
     * process in the container takes longer than the checks do.
     */
    private static String checkHealth(TestClusterNode node) {
        ExecResult result = node.exec("""
            cd %1$s
            curl -sS --max-time 5 --fail --cacert etcd/ca.crt --cert etcd/healthcheck-client.crt \\
                --key etcd/healthcheck-client.key https://127.0.0.1:2379/health >/dev/null || { echo 'etcd'; exit 1; }
            checks=$(curl -sS --max-time 5 --fail-with-body --cacert ca.crt https://%2$s:6443/readyz) ||
                { printf 'API server\\n%%s\\n' "$checks" | grep -v ' ok$'; exit 1; }
            running=$(/usr/local/lib/fleet/crictl --timeout 20s ps) || exit 1
            for each in %3$s/*.yaml; do
                name=${each##*/}
                case $running in *" ${name%%.yaml} "*) ;; *) echo "no container of $name runs"; exit 1 ;; esac
            done
            """.formatted(PKI, node.address(), MANIFESTS));
        return result.succeeded() ? "" : node.name() + ": " + result.stdout() + result.stderr();
    }

    @Override
    public ExecResult runEtcdctl(TestClusterNode node, String... arguments) {
        return runEtcdctlInPod(node, arguments);
    }

    /**
     * Runs the etcdctl binary in the etcd container, because the host has none. Uses chroot to bypass the container
     * runtime.
     */
    static ExecResult runEtcdctlInPod(TestClusterNode node, String... arguments) {
        String quoted = ShellQuoting.quote(Stream.concat(
                        Stream.of(
                                "--endpoints=https://127.0.0.1:2379",
                                "--cacert=" + PKI + "/etcd/ca.crt",
                                "--cert=" + PKI + "/etcd/healthcheck-client.crt",
                                "--key=" + PKI + "/etcd/healthcheck-client.key",
                                ETCDCTL_TIMEOUT),
                        Stream.of(arguments))
                .toList());
        return node.exec("""
            pid=$(pgrep -n -x etcd) || {
                echo 'no etcd runs' >&2
                exit 1
            }
            exec chroot "/proc/$pid/root" etcdctl %s
            """.formatted(quoted));
    }

    @Override
    public Map<String, String> collectClientCredentials(TestClusterNode first) {
        if (members == 0) {
            return Map.of();
        }
        return Map.of(
                "etcd-ca.crt", readFile(first, PKI + "/etcd/ca.crt"),
                "etcd-client.crt", readFile(first, PKI + "/etcd/healthcheck-client.crt"),
                "etcd-client.key", readFile(first, PKI + "/etcd/healthcheck-client.key"),
                "admin.conf",
                        readFile(first, "/etc/kubernetes/admin.conf")
                                .replace(KubeadmConfiguration.ENDPOINT_NAME, first.address()));
    }

    private static String readFile(TestClusterNode node, String path) {
        return node.exec("cat " + path).requireSuccess("read " + path + " on " + node.name());
    }

    @Override
    public boolean hasApiServers() {
        return true;
    }
}
