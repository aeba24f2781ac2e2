package dev.runbook.fleet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A running multi-node control plane for tests. Closing it removes all of its containers, networks and files, unless a
 * {@link TestClusterPool} has lent it.
 */
public final class TestCluster implements AutoCloseable {
    /** An option for {@link #runEtcdctl}, for callers that retry or that expect no answer. */
    public static final String FAIL_FAST = "--command-timeout=3s";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

    private final String id;
    private final ControlPlaneTopology controlPlane;
    private final TestClusterDirectory directory;

    /** Returns the hosts to their pool. Empty if this object owns the hosts. */
    private final Optional<Runnable> returnToPool;

    private final AtomicBoolean closed = new AtomicBoolean();
    private final Thread shutdownHook = new Thread(this::removeAtExit, "fleet-close");
    private List<TestClusterNode> nodes = List.of();
    private List<TestClusterNode> workers = List.of();

    private TestCluster(String id, ControlPlaneTopology controlPlane) {
        this.id = id;
        this.controlPlane = controlPlane;
        this.directory = TestClusterDirectory.create();
        this.returnToPool = Optional.empty();
    }

    private TestCluster(TestCluster owner, Runnable returnToPool) {
        this.id = owner.id;
        this.controlPlane = owner.controlPlane;
        this.directory = owner.directory;
        this.nodes = owner.nodes;
        this.workers = owner.workers;
        this.returnToPool = Optional.of(returnToPool);
    }

    /** Returns whether a container engine is available, which a test cluster requires. */
    public static boolean isContainerEngineAvailable() {
        return DockerEngineClient.isAvailable();
    }

    /**
     * Starts an etcd cluster whose members run under systemd, without API servers. If {@code FLEET_ETCD_BINARIES} names a
     * directory, its binaries replace those of the Debian release.
     */
    public static TestCluster startWithExternalEtcd(DebianSuite suite, int members) {
        return startWithExternalEtcd(suite, members, line -> {});
    }

    public static TestCluster startWithExternalEtcd(DebianSuite suite, int members, Consumer<String> progress) {
        var layout = new ExternalEtcdTopology(suite, new CertificateAuthority("etcd-ca"), false);
        return start(layout, generateNodeNames("etcd", members), List.of(), progress);
    }

    /** Starts an etcd cluster under systemd that supports {@link #reset}. */
    static TestCluster startResettable(DebianSuite suite, int members) {
        var layout = new ExternalEtcdTopology(suite, new CertificateAuthority("etcd-ca"), true);
        return start(layout, generateNodeNames("etcd", members), List.of(), line -> {});
    }

    /** Starts a kubeadm cluster of the default version, with the given number of control-plane nodes and one worker. */
    public static TestCluster startWithStackedEtcd(int members) {
        return startWithStackedEtcd(members, line -> {});
    }

    public static TestCluster startWithStackedEtcd(int members, Consumer<String> progress) {
        return startWithStackedEtcd(KubernetesVersion.DEFAULT, DebianSuite.TRIXIE, members, progress);
    }

    /** Starts a kubeadm cluster. Kubernetes 1.31 and later need etcd 3.5. */
    public static TestCluster startWithStackedEtcd(
            KubernetesVersion kubernetes, DebianSuite etcd, int members, Consumer<String> progress) {
        var layout = new StackedEtcdTopology(kubernetes, etcd, members, KubeadmJoinCredentials.generate());
        return start(layout, generateNodeNames("cp", members), List.of("worker1"), progress);
    }

    /** Starts test hosts that have a container runtime, images, kubelet and kubeadm, but no cluster yet. */
    public static TestCluster startUnconfiguredHosts(int hosts) {
        return startUnconfiguredHosts(KubernetesVersion.DEFAULT, DebianSuite.TRIXIE, hosts, line -> {});
    }

    public static TestCluster startUnconfiguredHosts(
            KubernetesVersion kubernetes, DebianSuite etcd, int hosts, Consumer<String> progress) {
        var layout = new StackedEtcdTopology(kubernetes, etcd, 0, KubeadmJoinCredentials.generate());
        return start(layout, generateNodeNames("new", hosts), List.of(), progress);
    }

    /** Starts one host whose member is a static pod in the given runtime. The host has no API server. */
    public static TestCluster startStaticPod(RuntimeKind kind) {
        return start(new StaticPodTopology(kind), generateNodeNames("pod", 1), List.of(), line -> {});
    }

    /** Starts Debian hosts that have etcd and HAProxy only in a local repository. The inventory has them in the group etcd. */
    public static TestCluster startBareHosts(int hosts) {
        return start(new BareHostsTopology(), generateNodeNames("host", hosts), List.of(), line -> {});
    }

    private static List<String> generateNodeNames(String prefix, int members) {
        if (members < 1 || members > 9) {
            throw new IllegalArgumentException("a test cluster must have 1 to 9 members, but got " + members);
        }
        return IntStream.rangeClosed(1, members)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    private static TestCluster start(
            ControlPlaneTopology controlPlane,
            List<String> memberNames,
            List<String> workerNames,
            Consumer<String> progress) {
        String image = controlPlane.ensureImage(progress);
        recordStart(image);
        ContainerOwnershipTracker.removeOrphanedContainersAndNetworks();
        TestCluster fleet = new TestCluster(
                HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()), controlPlane);
        Runtime.getRuntime().addShutdownHook(fleet.shutdownHook);
        try {
            fleet.bootHosts(image, memberNames, workerNames, progress);
            return fleet;
        } catch (RuntimeException failed) {
            try {
                fleet.close();
            } catch (RuntimeException alsoFailed) {
                failed.addSuppressed(alsoFailed);
            }
            throw failed;
        }
    }

    /** Appends a line to the file in {@code FLEET_START_LOG}, from which {@code ./test} counts the clusters. */
    private static void recordStart(String image) {
        String log = System.getenv("FLEET_START_LOG");
        if (log == null) {
            return;
        }
        try {
            Files.writeString(Path.of(log), image + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException failed) {
            throw new TestClusterException("cannot append to " + log + ", which FLEET_START_LOG names", failed);
        }
    }

    private void bootHosts(
            String image, List<String> memberNames, List<String> workerNames, Consumer<String> progress) {
        Map<String, String> labels = ContainerOwnershipTracker.buildLabels(id);
        TestClusterNetwork network = TestClusterNetwork.create("runbook-" + id, labels);
        List<String> names =
                Stream.concat(memberNames.stream(), workerNames.stream()).toList();
        List<TestNodeSpec> plans = controlPlane.configureNodeSpecs(directory.createNodeSpecs(names, network), id);
        List<TestClusterNode> booted = ParallelTasks.mapInParallel(plans, plan -> {
            NodeContainer container = new NodeContainer(image, plan, network, labels, controlPlane.privileges());
            container.start();
            TestClusterNode node = new TestClusterNode(plan, network, container.getContainerId());
            node.awaitSsh(START_TIMEOUT);
            return node;
        });
        nodes = List.copyOf(booted.subList(0, memberNames.size()));
        workers = List.copyOf(booted.subList(memberNames.size(), booted.size()));
        controlPlane.start(nodes, workers, progress);
        directory.write(nodes, workers, controlPlane);
    }

    /** Returns a view of this cluster that runs the given action when it is closed for the first time. */
    TestCluster lend(Runnable returnToPool) {
        return new TestCluster(this, returnToPool);
    }

    /**
     * Returns the hosts and the directory to their state before the first boot. The hosts then use no CPU time until
     * {@link #boot}.
     *
     * @throws TestClusterException if a host is not running, or has a change that cannot be reverted
     */
    void reset() {
        ParallelTasks.mapInParallel(nodes, node -> {
            HostReset.restore(node);
            return node;
        });
        directory.clear();
        directory.write(nodes, workers, controlPlane);
    }

    /** Boots the hosts after {@link #reset}, and waits until the control plane is healthy. */
    void boot() {
        nodes.forEach(HostReset::boot);
        nodes.forEach(node -> node.awaitSsh(START_TIMEOUT));
        controlPlane.start(nodes, workers, line -> {});
    }

    /**
     * Returns the directory with the inventories, known_hosts, SSH key and client certificates. The directory is
     * removed when the test cluster is closed.
     */
    public Path directory() {
        return directory.path();
    }

    /** Returns the inventory file that uses root as the SSH user. */
    public Path inventory() {
        return inventory(LoginAccount.ROOT);
    }

    public Path inventory(LoginAccount login) {
        return directory.path().resolve(login.inventoryFile());
    }

    /** Returns the sudo password of the user {@code sre}. */
    public String sudoPassword() {
        return directory.sudoPassword();
    }

    /** Returns the control plane hosts, which are the hosts listed in the inventory files. */
    public List<TestClusterNode> nodes() {
        return nodes;
    }

    /** Returns the worker node of a kubeadm cluster. The inventory files do not list this node. */
    public TestClusterNode worker() {
        return node("worker1");
    }

    private Stream<TestClusterNode> allNodes() {
        return Stream.concat(nodes.stream(), workers.stream());
    }

    public TestClusterNode node(String name) {
        return allNodes()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new TestClusterException("the test cluster has no host named " + name));
    }

    /** Waits until all etcd members and any API servers are healthy. */
    public void awaitHealthy(Duration timeout) {
        controlPlane.awaitHealthy(nodes, timeout);
    }

    /** Pauses all test hosts, which use significant CPU time even when idle. */
    public void pause() {
        allNodes().forEach(TestClusterNode::pause);
    }

    /** Resumes the test hosts after {@link #pause}, and waits until etcd has a leader again. */
    public void resume() {
        allNodes().forEach(TestClusterNode::resume);
        awaitHealthy(START_TIMEOUT);
    }

    /** Runs etcdctl with client certificates against the etcd member on the given host. Waits up to 30 s. */
    public ExecResult runEtcdctl(TestClusterNode node, String... arguments) {
        return controlPlane.runEtcdctl(node, arguments);
    }

    /** Writes a key to etcd, retrying during leader election, which takes several seconds. */
    public void putKey(String key, String value) {
        putKey(nodes.getFirst(), key, value);
    }

    /** Writes a key through the etcd member on the given host, retrying during leader election. */
    public void putKey(TestClusterNode node, String key, String value) {
        Poller.pollUntil("key " + key + " to be written", ELECTION_TIMEOUT, () -> {
            ExecResult put = runEtcdctl(node, "put", "--", key, value);
            return put.succeeded() ? "" : put.stderr();
        });
    }

    public Optional<String> getValue(String key) {
        return getValue(nodes.getFirst(), key);
    }

    /** Reads a key from the etcd member on the given host. Returns empty if the key does not exist. */
    public Optional<String> getValue(TestClusterNode node, String key) {
        String output = runEtcdctl(node, "get", "--", key).requireSuccess("get " + key);
        if (output.isEmpty()) {
            return Optional.empty();
        }
        // etcdctl prints the key and the value, each followed by a newline.
        return Optional.of(output.substring(key.length() + 1, output.length() - 1));
    }

    /**
     * Sends a request as the cluster administrator to the given host's API server. Fails on HTTP status 400 or higher.
     */
    public ExecResult sendApiRequest(TestClusterNode node, String method, String path, String body) {
        return KubernetesClient.sendRequest(node, method, path, body);
    }

    /** Creates, replaces or deletes an object through the first host's API server, retrying during leader election. */
    public void changeObject(String method, String path, String body) {
        // A request that timed out may still have been applied.
        String applied = method.equals("DELETE") ? "\"NotFound\"" : "\"AlreadyExists\"";
        Poller.pollUntil(method + " " + path, ELECTION_TIMEOUT, () -> {
            ExecResult result = sendApiRequest(nodes.getFirst(), method, path, body);
            return result.succeeded() || result.stdout().contains(applied) ? "" : result.toString();
        });
    }

    /** Runs kubectl as the administrator on the first host of a kubeadm cluster, against that host's API server. */
    public ExecResult runKubectl(String... arguments) {
        return KubernetesClient.runKubectl(nodes.getFirst(), List.of(arguments));
    }

    @Override
    public void close() {
        if (returnToPool.isPresent()) {
            if (closed.compareAndSet(false, true)) {
                returnToPool.get().run();
            }
        } else if (remove()) {
            try {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
            } catch (IllegalStateException shuttingDown) {
                // The JVM is exiting. The shutdown hook is either already running or will find the test cluster closed.
                return;
            }
        }
    }

    /**
     * Removes the test cluster at JVM exit. Waits for the Testcontainers shutdown hook first, because that hook logs
     * errors for containers that were already removed.
     */
    private void removeAtExit() {
        try {
            if (!closed.get()) {
                ContainerOwnershipTracker.awaitTestClusterRemoval(id);
            }
        } finally {
            remove();
        }
    }

    private boolean remove() {
        if (!closed.compareAndSet(false, true)) {
            return false;
        }
        try {
            ContainerOwnershipTracker.removeTestCluster(id);
        } finally {
            directory.delete();
        }
        return true;
    }
}
