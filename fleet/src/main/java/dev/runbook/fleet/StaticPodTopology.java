package dev.runbook.fleet;

import dev.runbook.fleet.TestNodeSpec.NodeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** One member in kubeadm's static pod, under a kubelet without an API server. It starts much faster than a cluster. */
record StaticPodTopology(RuntimeKind kind) implements ControlPlaneTopology {
    private static final String SETUP = "/root/static-pod.sh";

    @Override
    public String ensureImage(Consumer<String> progress) {
        return TestClusterImages.ensureRuntimeImage(kind, progress);
    }

    @Override
    public NodeContainer.ContainerPrivileges privileges() {
        return NodeContainer.ContainerPrivileges.NESTED_CONTAINERS;
    }

    @Override
    public List<TestNodeSpec> configureNodeSpecs(List<TestNodeSpec> plans, String fleetId) {
        try (var script = Objects.requireNonNull(StaticPodTopology.class.getResourceAsStream("static-pod.sh"))) {
            var files = Map.of(SETUP, new NodeFile(new String(script.readAllBytes(), StandardCharsets.UTF_8), 0700));
            return plans.stream()
                    .map(plan -> plan.withoutUnusedGenerators()
                            .withAdditionalSetup(files, SETUP + " configure " + kind + "\n"))
                    .toList();
        } catch (IOException failed) {
            throw new TestClusterException("cannot read static-pod.sh", failed);
        }
    }

    @Override
    public void start(List<TestClusterNode> nodes, List<TestClusterNode> workers, Consumer<String> progress) {
        var node = nodes.getFirst();
        node.exec(Duration.ofMinutes(3), SETUP + " start " + kind + " " + node.address())
                .requireSuccess("set up the static pod on " + node.name());
        awaitHealthy(nodes, Duration.ofMinutes(2));
    }

    @Override
    public void awaitHealthy(List<TestClusterNode> nodes, Duration limit) {
        Poller.pollUntil("a healthy etcd member", limit, () -> {
            var health = nodes.getFirst().exec("curl -sS --max-time 5 --fail http://127.0.0.1:2381/health");
            return health.succeeded() ? "" : health.stderr();
        });
    }

    @Override
    public ExecResult runEtcdctl(TestClusterNode node, String... arguments) {
        return StackedEtcdTopology.runEtcdctlInPod(node, arguments);
    }

    @Override
    public boolean hasApiServers() {
        return false;
    }

    @Override
    public Map<String, String> collectClientCredentials(TestClusterNode first) {
        return Map.of();
    }
}
