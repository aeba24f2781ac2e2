package dev.runbook.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.fleet.ExecResult;
import dev.runbook.fleet.ParallelTasks;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Breaks and repairs the hosts of a kubeadm cluster, and checks whether the cluster works without using the program
 * under test. Closing this object restores the configuration that the hosts had when it was created.
 */
final class BreakableCluster implements AutoCloseable {
    static final String ETCD = "etcd";
    static final String API_SERVER = "kube-apiserver";
    static final String CONTROLLER_MANAGER = "kube-controller-manager";
    static final String SCHEDULER = "kube-scheduler";
    static final List<String> COMPONENTS = List.of(ETCD, API_SERVER, CONTROLLER_MANAGER, SCHEDULER);

    /** The time that a component gets to start before its state is examined. */
    private static final Duration START_TIME = Duration.ofSeconds(12);

    /** The time that a Deployment gets. It includes a leader election, which takes up to 20 s. */
    private static final Duration DEPLOYMENT_TIME = Duration.ofSeconds(35);

    private static final Duration REPAIR_TIME = Duration.ofMinutes(2);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(700);
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
    private static final String FUNCTIONS = readFunctions();

    private final TestCluster fleet;
    private final String sandboxImage;

    /** The components that must restart during the repair, for each host that was changed. */
    private final Map<TestClusterNode, Set<String>> changed = new ConcurrentHashMap<>();

    BreakableCluster(TestCluster fleet) {
        this.fleet = fleet;
        ParallelTasks.mapInParallel(fleet.nodes(), host -> run(host, "save_configuration"));
        sandboxImage = run(
                        fleet.nodes().getFirst(), "grep 'sandbox_image =' /etc/containerd/config.toml | cut -d'\"' -f2")
                .strip();
        awaitComponents();
    }

    static String manifestOf(String component) {
        return "/etc/kubernetes/manifests/" + component + ".yaml";
    }

    static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    String sandboxImage() {
        return sandboxImage;
    }

    /** Runs a script that must succeed, and returns its output. The script can call the functions of host.sh. */
    static String run(TestClusterNode host, String script) {
        return execute(host, script).requireSuccess(script + " on " + host.name());
    }

    static ExecResult execute(TestClusterNode host, String script) {
        return host.exec(FUNCTIONS + script);
    }

    /**
     * Runs a script while the kubelet is stopped, and then restarts the given components. If the script exits, the
     * kubelet stays stopped.
     */
    void change(TestClusterNode host, List<String> components, String script) {
        var restarted = registerChange(host, components);
        run(
                host,
                "systemctl stop kubelet\nkill_pods %s\n%s\nstart_kubelet"
                        .formatted(String.join(" ", restarted), script));
    }

    /** Runs a script, and leaves it to the kubelet to restart the given components. */
    void changeWithoutRestart(TestClusterNode host, List<String> components, String script) {
        registerChange(host, components);
        run(host, script);
    }

    private Set<String> registerChange(TestClusterNode host, List<String> components) {
        var restarted = new TreeSet<>(components);
        // Before the kubelet starts etcd, it would wait for the local API server, which waits for etcd.
        if (restarted.contains(ETCD)) {
            restarted.add(API_SERVER);
        }
        changed.computeIfAbsent(host, _ -> new TreeSet<>()).addAll(restarted);
        return restarted;
    }

    /** Waits until a changed component has failed, is healthy, or has had enough time to start. */
    void awaitEffect(TestClusterNode host, String component) {
        pollFor(START_TIME, () -> execute(host, "has_failed " + component).succeeded() ? "" : checkComponents(host));
    }

    /** Queries the health of every component on every host. Returns the problems, or an empty string. */
    String checkComponents() {
        return pollComponents(Duration.ZERO);
    }

    private String pollComponents(Duration limit) {
        return String.join(
                        " ",
                        ParallelTasks.mapInParallel(fleet.nodes(), host -> pollFor(limit, () -> checkComponents(host))))
                .strip();
    }

    static String checkComponents(TestClusterNode host) {
        var result = execute(host, "check_components " + host.address());
        return result.succeeded() ? "" : host.name() + ": " + (result.stdout() + result.stderr()).strip();
    }

    /**
     * Creates a Deployment through the control plane endpoint, and waits until its pod runs on the given host. Returns
     * the problem, or an empty string.
     */
    String checkDeployment(TestClusterNode host) {
        var client = listPeers(host).getFirst();
        var name = "check-" + Long.toHexString(System.nanoTime());
        var deployment = """
            {"metadata": {"name": "%1$s"}, "spec": {"selector": {"matchLabels": {"app": "%1$s"}}, "template": {
              "metadata": {"labels": {"app": "%1$s"}},
              "spec": {"nodeSelector": {"kubernetes.io/hostname": "%2$s"}, "terminationGracePeriodSeconds": 0,
                "tolerations": [{"key": "node-role.kubernetes.io/control-plane", "operator": "Exists"}],
                "containers": [{"name": "pause", "image": "%3$s"}]}}}}
            """.formatted(name, host.name(), sandboxImage);
        var problem = pollFor(DEPLOYMENT_TIME, () -> {
            var result = requestEndpoint(client, DEPLOYMENTS + "/" + name, "");
            if (!result.succeeded()) {
                result = requestEndpoint(client, DEPLOYMENTS, "--json " + quote(deployment));
            }
            if (!result.succeeded()) {
                return "cannot create a Deployment: " + result.stderr().strip();
            }
            return parse(result.stdout()).at("/status/readyReplicas").asInt(0) == 1
                    ? ""
                    : "the pod of a new Deployment does not start on " + host.name();
        });
        // The request fails if the Deployment could not be created.
        fleet.sendApiRequest(client, "DELETE", DEPLOYMENTS + "/" + name, "");
        return problem;
    }

    static ExecResult requestEndpoint(TestClusterNode client, String path, String curlOptions) {
        return execute(client, "request_api " + curlOptions + " " + quote("https://api.example:6443" + path));
    }

    List<TestClusterNode> listPeers(TestClusterNode host) {
        return fleet.nodes().stream().filter(other -> !other.equals(host)).toList();
    }

    void awaitComponents() {
        assertThat(pollComponents(TIMEOUT)).as("unhealthy components").isEmpty();
    }

    /** Waits until all components are healthy and the given host runs a new pod. */
    void awaitWorking(TestClusterNode host) {
        awaitComponents();
        Poller.pollUntil("a Deployment", TIMEOUT, () -> checkDeployment(host));
    }

    /** Waits until the API reports the static pods as ready, which is up to 20 s after they have become healthy. */
    void awaitReadyPods(List<TestClusterNode> hosts) {
        for (var host : hosts) {
            var path =
                    "/api/v1/namespaces/kube-system/pods?labelSelector=tier=control-plane&fieldSelector=spec.nodeName="
                            + host.name();
            Poller.pollUntil("the pods of " + host.name(), TIMEOUT, () -> {
                var result = fleet.sendApiRequest(host, "GET", path, "");
                if (!result.succeeded()) {
                    return result.stderr();
                }
                long ready = parse(result.stdout())
                        .path("items")
                        .valueStream()
                        .filter(pod ->
                                pod.at("/status/containerStatuses/0/ready").asBoolean(false))
                        .count();
                return ready == COMPONENTS.size() ? "" : "only " + ready + " pods are ready";
            });
        }
    }

    /** Restores all changed hosts. If that is not enough, restarts the whole control plane. */
    void repair() {
        ParallelTasks.mapInParallel(List.copyOf(changed.keySet()), this::restore);
        var problem = pollComponents(REPAIR_TIME);
        if (!problem.isEmpty()) {
            System.out.println("restarting the control plane, because the repair was not enough: " + problem);
            fleet.nodes().forEach(host -> registerChange(host, COMPONENTS));
            ParallelTasks.mapInParallel(fleet.nodes(), this::restore);
            awaitComponents();
        }
    }

    /** Restores one host if it was changed, and waits until its components are healthy. */
    void repair(TestClusterNode host) {
        if (changed.containsKey(host)) {
            restore(host);
        }
        Poller.pollUntil("the repair of " + host.name(), TIMEOUT, () -> checkComponents(host));
    }

    private String restore(TestClusterNode host) {
        var components = Objects.requireNonNull(changed.remove(host));
        run(host, "systemctl stop kubelet\nkill_pods " + String.join(" ", components) + "\nrestore_configuration");
        if (components.containsAll(COMPONENTS)) {
            transferLeadership(listPeers(host));
        }
        return run(host, "kill_waiting_scheduler; start_kubelet");
    }

    /**
     * Makes the leader forget how far each member's log reaches. A member that has run with another data directory
     * cannot return to its older log otherwise. Without a leader among the given hosts, an election has the same effect.
     */
    private void transferLeadership(List<TestClusterNode> hosts) {
        for (var target : hosts) {
            var status = fleet.runEtcdctl(target, "endpoint", "status", TestCluster.FAIL_FAST);
            var source = hosts.get((hosts.indexOf(target) + 1) % hosts.size());
            if (status.succeeded()
                    && fleet.runEtcdctl(source, "move-leader", status.stdout().split(", ", -1)[1])
                            .succeeded()) {
                return;
            }
        }
    }

    @Override
    public void close() {
        repair();
    }

    /** Repeats a check until it reports no problem or the time is up, and returns its last result. */
    private static String pollFor(Duration limit, Supplier<String> check) {
        var deadline = Instant.now().plus(limit);
        var problem = check.get();
        while (!problem.isEmpty() && Instant.now().isBefore(deadline)) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            problem = check.get();
        }
        return problem;
    }

    private static JsonNode parse(String json) {
        return JsonMapper.shared().readTree(json);
    }

    private static String readFunctions() {
        try (var script = Objects.requireNonNull(BreakableCluster.class.getResourceAsStream("host.sh"))) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read host.sh", e);
        }
    }
}
