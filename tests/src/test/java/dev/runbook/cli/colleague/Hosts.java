package dev.runbook.cli.colleague;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClusterShell;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** The hosts of a control plane with {@code host.sh} installed, and the snapshot with which every case begins. */
record Hosts(ControlPlane cluster, Path snapshot) {
    private static final String HOME = "/usr/local/lib/colleague";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    static Hosts install(ControlPlane cluster, Path directory) throws IOException {
        cluster.awaitHealthy();
        cluster.writeUniqueObject("saved");
        var cli = new CliRunner(directory.resolve("state"));
        var hosts = new Hosts(cluster, cluster.backUp(cli, directory.resolve("backup.db"), LoginAccount.ROOT));
        String script;
        try (var stream = Objects.requireNonNull(Hosts.class.getResourceAsStream("host.sh"))) {
            script = new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        }
        for (var node : hosts.nodes()) {
            node.exec("mkdir %1$s && cat >%1$s/host.sh <<'END'\n%2$sEND".formatted(HOME, script))
                    .requireSuccess("install host.sh on " + node.name());
            hosts.upload(hosts.snapshot(), node, "backup.db");
        }
        var members = hosts.nodes().stream()
                .map(node -> node.name() + "=https://" + node.address() + ":2380")
                .collect(Collectors.joining(","));
        hosts.callOnAll("install_files " + members);
        return hosts;
    }

    void uninstall() {
        callOnAll("uninstall_files");
    }

    /** Returns the cluster from any state to the data of the snapshot. This costs far less than new hosts. */
    void reset() {
        callOnAll("erase_host");
        callOnAll("start_etcd");
        if (cluster.isStacked()) {
            // The kubelet has cached objects from revisions that no longer exist.
            cluster.fleet().worker().exec("systemctl restart kubelet").requireSuccess("restart the worker's kubelet");
        }
        cluster.awaitHealthy();
    }

    List<TestClusterNode> nodes() {
        return cluster.fleet().nodes();
    }

    String dataDirectory() {
        return cluster.isStacked() ? "/var/lib/etcd" : "/var/lib/etcd/default";
    }

    Path knownHosts() {
        return cluster.fleet().directory().resolve("known_hosts");
    }

    /** Calls a function of {@code host.sh}, and returns its output. */
    String call(TestClusterNode node, String function) {
        return node.exec(TIMEOUT, "sh " + HOME + "/host.sh " + function)
                .requireSuccess(function + " on " + node.name());
    }

    List<String> callOnAll(String function) {
        return ParallelTasks.mapInParallel(nodes(), node -> call(node, function));
    }

    /** Returns what the watcher has seen on a host since the last reset. */
    List<String> readWatcherLog(TestClusterNode node) {
        return node.exec("cat " + HOME + "/watcher.log")
                .requireSuccess("read the log of the watcher on " + node.name())
                .lines()
                .toList();
    }

    /** Copies a local file to a host, and returns its path there. */
    String upload(Path file, TestClusterNode node, String name) throws IOException {
        var target = HOME + "/" + name;
        new ClusterShell(cluster.fleet().directory(), Map.of())
                .run("docker cp -q '" + file + "' " + node.containerId() + ":" + target);
        return target;
    }
}
