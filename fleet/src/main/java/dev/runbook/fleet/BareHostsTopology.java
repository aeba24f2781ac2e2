package dev.runbook.fleet;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Debian hosts without a control plane, which can install etcd and HAProxy from a local repository. */
record BareHostsTopology() implements ControlPlaneTopology {
    @Override
    public String ensureImage(Consumer<String> progress) {
        return TestClusterImages.ensureBareImage(progress);
    }

    @Override
    public NodeContainer.ContainerPrivileges privileges() {
        return NodeContainer.ContainerPrivileges.SYSTEMD;
    }

    /** Makes the network parameters writable. They belong to the container, unlike most other kernel parameters. */
    @Override
    public List<TestNodeSpec> configureNodeSpecs(List<TestNodeSpec> plans, String fleetId) {
        return plans.stream()
                .map(TestNodeSpec::withoutUnusedGenerators)
                .map(plan -> plan.withAdditionalSetup(Map.of(), """
                    mount --bind /proc/sys/net /proc/sys/net
                    mount -o remount,bind,rw /proc/sys/net
                    """))
                .toList();
    }

    @Override
    public void start(List<TestClusterNode> nodes, List<TestClusterNode> workers, Consumer<String> progress) {
        awaitHealthy(nodes, Duration.ofMinutes(2));
    }

    /** Waits for the end of the boot. Units that cannot work in a container may fail. */
    @Override
    public void awaitHealthy(List<TestClusterNode> nodes, Duration limit) {
        nodes.forEach(node -> node.exec(limit, "systemctl is-system-running --wait | grep -E 'running|degraded'")
                .requireSuccess("boot " + node.name()));
    }

    @Override
    public ExecResult runEtcdctl(TestClusterNode node, String... arguments) {
        throw new TestClusterException("bare hosts have no etcd");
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
