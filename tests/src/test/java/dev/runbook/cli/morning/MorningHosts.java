package dev.runbook.cli.morning;

import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The hosts of a control plane, with {@code host.sh} installed and their initial disks saved. */
record MorningHosts(ControlPlane cluster) {
    private static final String HOME = "/usr/local/lib/morning";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Leaves the hosts powered off until {@link #reset}. */
    static MorningHosts install(ControlPlane cluster) throws IOException {
        cluster.awaitHealthy();
        var hosts = new MorningHosts(cluster);
        String script;
        try (var stream = Objects.requireNonNull(MorningHosts.class.getResourceAsStream("host.sh"))) {
            script = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (var node : hosts.nodes()) {
            node.exec("mkdir %1$s && cat >%1$s/host.sh <<'END'\n%2$sEND".formatted(HOME, script))
                    .requireSuccess("install host.sh on " + node.name());
        }
        hosts.call(hosts.nodes(), "install_tools");
        hosts.call(hosts.nodes(), "power_off");
        hosts.call(hosts.nodes(), "save_disk initial");
        return hosts;
    }

    /** Returns the cluster from any state to its initial disks. This costs far less than new hosts. */
    void reset() {
        call(nodes(), "power_off");
        // The data directories are created in their original order, because their age is evidence.
        nodes().forEach(node -> call(node, "load_disk initial"));
        call(nodes(), "power_on");
        if (cluster.isStacked()) {
            // The kubelet has cached objects from revisions that no longer exist.
            cluster.fleet().worker().exec("systemctl restart kubelet").requireSuccess("restart the worker's kubelet");
        }
        cluster.awaitHealthy();
    }

    List<TestClusterNode> nodes() {
        return cluster.fleet().nodes();
    }

    /** Calls a function of {@code host.sh}, and returns its output. */
    String call(TestClusterNode node, String function) {
        return node.exec(TIMEOUT, "sh " + HOME + "/host.sh " + function)
                .requireSuccess(function + " on " + node.name());
    }

    void call(List<TestClusterNode> nodes, String function) {
        ParallelTasks.mapInParallel(nodes, node -> call(node, function));
    }

    /** Restores a local snapshot as a cluster of one member, as etcd's guide describes. */
    void restoreByHand(TestClusterNode node, Path snapshot) throws IOException {
        new ClusterShell(cluster.fleet().directory(), Map.of())
                .run("docker cp -q '" + snapshot + "' " + node.containerId() + ":" + HOME + "/backup.db");
        call(node, "restore_snapshot https://" + node.address() + ":2380");
    }
}
