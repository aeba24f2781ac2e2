package dev.runbook.cli.testing;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * A real control plane for tests, with queries that are independent of the CLI under test.
 *
 * @param isStacked whether the members run as static pods of kubeadm rather than under systemd
 */
public record ControlPlane(TestCluster fleet, boolean isStacked) {
    /** The value stored in each ConfigMap that {@link #write} creates on a kubeadm cluster. */
    public static final String VALUE = "written-by-a-test";

    /** The timeout for becoming healthy. A kubelet's restart back-off is 10, 20, 40 and then 80 seconds. */
    private static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(3);

    public static ControlPlane stacked(TestCluster fleet) {
        return new ControlPlane(fleet, true);
    }

    public static ControlPlane external(TestCluster fleet) {
        return new ControlPlane(fleet, false);
    }

    /** Returns the CLI options for connecting to this control plane. */
    public List<String> connectionArguments(LoginAccount login) {
        return List.of(
                "-i",
                fleet.inventory(login).toString(),
                "--known-hosts",
                fleet.directory().resolve("known_hosts").toString());
    }

    public List<String> applyArguments(Path runbook, LoginAccount login, String value, String... extraArguments) {
        var arguments = new ArrayList<>(List.of("apply", runbook.toString()));
        arguments.addAll(connectionArguments(login));
        arguments.addAll(List.of("-e", value, "-y"));
        arguments.addAll(List.of(extraArguments));
        return List.copyOf(arguments);
    }

    /** Returns the arguments for a command on an earlier run, such as {@code resume} or {@code rollback}. */
    public List<String> argumentsForRun(String command, String run, String... extraArguments) {
        var arguments = new ArrayList<>(List.of(command, run));
        arguments.addAll(connectionArguments(LoginAccount.ROOT));
        arguments.add("-y");
        arguments.addAll(List.of(extraArguments));
        return List.copyOf(arguments);
    }

    /** Takes a snapshot with the backup runbook, as a user would. */
    public Path backUp(CliRunner program, Path file, LoginAccount login) {
        program.run(applyArguments(CliRunner.shippedRunbook("backup.yml"), login, "to=" + file))
                .expect(ExitCode.DONE);
        return file;
    }

    /**
     * Copies this machine's zstd to every host. The images have only gzip, which needs several times the CPU time for
     * binaries and logs. A host whose libraries are too old for this zstd continues to use gzip.
     */
    public void installZstd() throws IOException {
        var shell = new ClusterShell(fleet.directory(), Map.of());
        for (var node : fleet.nodes()) {
            shell.run("docker cp -qL \"$(command -v zstd)\" " + node.containerId() + ":/usr/local/bin/zstd");
            node.exec("/usr/local/bin/zstd --version || rm /usr/local/bin/zstd")
                    .requireSuccess("check zstd on " + node.name());
        }
    }

    public void awaitHealthy() {
        fleet.awaitHealthy(HEALTH_TIMEOUT);
    }

    /**
     * Restarts the kubelets and waits until the control plane is healthy. The restart clears the back-off delay of pods
     * that earlier tests restarted.
     */
    public void awaitSettled() {
        if (isStacked()) {
            mapNodes(node ->
                    node.exec("systemctl restart kubelet").requireSuccess("restart the kubelet of " + node.name()));
        }
        awaitHealthy();
    }

    /** Writes an object with an unused name, because objects of other tests may still exist. */
    public String writeUniqueObject(String prefix) {
        var name = prefix + "-" + Long.toHexString(System.nanoTime());
        write(name);
        return name;
    }

    /** Writes an object, through an API server if the cluster has one. */
    public void write(String name) {
        if (isStacked()) {
            fleet.changeObject(
                    "POST",
                    "/api/v1/namespaces/default/configmaps",
                    "{\"metadata\":{\"name\":\"" + name + "\"},\"data\":{\"it\":\"" + VALUE + "\"}}");
        } else {
            fleet.putKey(key(name), "{\"it\":\"right\"}");
        }
    }

    /** Returns, for each host, whether its member has the object. */
    public Map<String, Boolean> objectPresence(String name) {
        return mapNodes(node -> fleet.getValue(node, key(name)).isPresent());
    }

    private static String key(String name) {
        return "/registry/configmaps/default/" + name;
    }

    /** Returns each host's member ID, as reported by etcdctl. */
    public Map<String, String> memberIds() {
        return mapNodes(node -> extractHexId(status(node), "member_id"));
    }

    public Map<String, String> clusterIds() {
        return mapNodes(node -> extractHexId(status(node), "cluster_id"));
    }

    /** Returns each host's member ID and cluster ID, using one query per host. */
    Map<String, List<String>> identities() {
        return mapNodes(node -> {
            var status = status(node);
            return List.of(extractHexId(status, "member_id"), extractHexId(status, "cluster_id"));
        });
    }

    /** Returns each member's HashKV at the given revision, which makes each member read its entire database. */
    public Map<String, String> hashes(long revision) {
        return mapNodes(node -> extractField(
                fleet.runEtcdctl(node, "endpoint", "hashkv", "--rev=" + revision, "-w", "json", "--command-timeout=5m")
                        .requireSuccess("hash of " + node.name()),
                "hash"));
    }

    public long revision() {
        return Long.parseLong(extractField(status(fleet.nodes().getFirst()), "revision"));
    }

    private String status(TestClusterNode node) {
        return fleet.runEtcdctl(node, "endpoint", "status", "-w", "json").requireSuccess("status of " + node.name());
    }

    /** Converts an ID to hexadecimal. etcdctl prints decimal IDs that may overflow a signed 64-bit integer. */
    private static String extractHexId(String json, String name) {
        return Long.toHexString(Long.parseUnsignedLong(extractField(json, name)));
    }

    private static String extractField(String json, String name) {
        var matcher = Pattern.compile("\"" + name + "\":(\\d+)").matcher(json);
        if (!matcher.find()) {
            throw new AssertionError("no " + name + " in " + json);
        }
        return matcher.group(1);
    }

    /** Queries the readiness of the API server at every host's own address. */
    public Map<String, String> readiness() {
        return mapNodes(node ->
                fleet.sendApiRequest(node, "GET", "/readyz", "").stdout().strip());
    }

    /** Runs a query on all hosts in parallel and returns the results by host name. */
    public <R> Map<String, R> mapNodes(Function<TestClusterNode, R> query) {
        var resultIterator = ParallelTasks.mapInParallel(fleet.nodes(), query).iterator();
        var results = new LinkedHashMap<String, R>();
        fleet.nodes().forEach(node -> results.put(node.name(), resultIterator.next()));
        return results;
    }

    public <R> Map<String, R> sameForAllNodes(R value) {
        return mapNodes(_ -> value);
    }
}
