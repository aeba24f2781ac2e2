package dev.runbook.fleet;

import java.nio.file.Path;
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

/** A running control plane of several nodes; closing it removes all its containers, networks and files. */
public final class Fleet implements AutoCloseable {
    private static final Duration START_LIMIT = Duration.ofMinutes(2);
    private static final Duration ELECTION_LIMIT = Duration.ofSeconds(20);

    private final String id;
    private final ControlPlaneLayout controlPlane;
    private final FleetDirectory directory;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Thread hook = new Thread(this::removeAtExit, "fleet-close");
    private List<FleetNode> nodes = List.of();
    private List<FleetNode> workers = List.of();

    private Fleet(String id, ControlPlaneLayout controlPlane) {
        this.id = id;
        this.controlPlane = controlPlane;
        this.directory = FleetDirectory.create();
    }

    /** Whether a container engine answers; a fleet needs one. */
    public static boolean engineAnswers() {
        return Docker.answers();
    }

    /** Starts members that run under systemd; there are no API servers. */
    public static Fleet external(DebianSuite suite, int members) {
        return external(suite, members, line -> {});
    }

    public static Fleet external(DebianSuite suite, int members, Consumer<String> progress) {
        return start(
                new ExternalEtcd(suite, new CertificateAuthority("etcd-ca")),
                names("etcd", members),
                List.of(),
                progress);
    }

    /** Starts a kubeadm cluster of the default version, with that many control plane nodes and one worker. */
    public static Fleet stacked(int members) {
        return stacked(members, line -> {});
    }

    public static Fleet stacked(int members, Consumer<String> progress) {
        return stacked(KubernetesVersion.DEFAULT, DebianSuite.TRIXIE, members, progress);
    }

    /** Starts a kubeadm cluster with the etcd of another Debian release. */
    public static Fleet stacked(DebianSuite etcd, int members) {
        return stacked(KubernetesVersion.DEFAULT, etcd, members, line -> {});
    }

    /** Starts a kubeadm cluster. Kubernetes 1.31 and later need etcd 3.5. */
    public static Fleet stacked(
            KubernetesVersion kubernetes, DebianSuite etcd, int members, Consumer<String> progress) {
        var layout = new StackedControlPlane(kubernetes, etcd, members, JoinSecrets.generate());
        return start(layout, names("cp", members), List.of("worker1"), progress);
    }

    /** Starts nodes of another site: they have a container runtime with images, kubelet and kubeadm, and no configuration. */
    public static Fleet bare(int hosts) {
        return bare(KubernetesVersion.DEFAULT, DebianSuite.TRIXIE, hosts, line -> {});
    }

    public static Fleet bare(KubernetesVersion kubernetes, DebianSuite etcd, int hosts, Consumer<String> progress) {
        var layout = new StackedControlPlane(kubernetes, etcd, 0, JoinSecrets.generate());
        return start(layout, names("new", hosts), List.of(), progress);
    }

    private static List<String> names(String prefix, int members) {
        if (members < 1 || members > 9) {
            throw new IllegalArgumentException("a fleet has 1 to 9 members, not " + members);
        }
        return IntStream.rangeClosed(1, members)
                .mapToObj(number -> prefix + number)
                .toList();
    }

    private static Fleet start(
            ControlPlaneLayout controlPlane,
            List<String> memberNames,
            List<String> workerNames,
            Consumer<String> progress) {
        String image = controlPlane.image(progress);
        Ownership.removeOrphans();
        Fleet fleet =
                new Fleet(HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()), controlPlane);
        Runtime.getRuntime().addShutdownHook(fleet.hook);
        try {
            fleet.boot(image, memberNames, workerNames, progress);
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

    private void boot(String image, List<String> memberNames, List<String> workerNames, Consumer<String> progress) {
        Map<String, String> labels = Ownership.labels(id);
        FleetNetwork network = FleetNetwork.create("runbook-" + id, labels);
        List<String> names =
                Stream.concat(memberNames.stream(), workerNames.stream()).toList();
        List<NodePlan> plans = controlPlane.prepare(directory.planNodes(names, network), id);
        List<FleetNode> booted = Parallel.map(plans, plan -> {
            NodeContainer container = new NodeContainer(image, plan, network, labels, controlPlane.privileges());
            container.start();
            FleetNode node = new FleetNode(plan, network, container.getContainerId());
            node.awaitSsh(START_LIMIT);
            return node;
        });
        nodes = List.copyOf(booted.subList(0, memberNames.size()));
        workers = List.copyOf(booted.subList(memberNames.size(), booted.size()));
        controlPlane.start(nodes, workers, progress);
        directory.write(nodes, workers, controlPlane);
    }

    /** A folder with inventories, known_hosts, the SSH key and client certificates; removed with the fleet. */
    public Path directory() {
        return directory.path();
    }

    /** The inventory for the login as root. */
    public Path inventory() {
        return inventory(Login.ROOT);
    }

    public Path inventory(Login login) {
        return directory.path().resolve(login.inventoryFile());
    }

    /** The sudo password of the user {@code sre}. */
    public String sudoPassword() {
        return directory.sudoPassword();
    }

    /** Returns the nodes of the control plane, which are the hosts of the inventories. */
    public List<FleetNode> nodes() {
        return nodes;
    }

    /** Returns the worker of a kubeadm cluster. The inventories do not list it. */
    public FleetNode worker() {
        return node("worker1");
    }

    private Stream<FleetNode> allNodes() {
        return Stream.concat(nodes.stream(), workers.stream());
    }

    public FleetNode node(String name) {
        return allNodes()
                .filter(node -> node.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new FleetException("the fleet has no node " + name));
    }

    /** Waits until every member is healthy, and every API server where there are any. */
    public void awaitHealthy(Duration limit) {
        controlPlane.awaitHealthy(nodes, limit);
    }

    /** Stops the processor time of all nodes, which is much even when nothing happens. */
    public void pause() {
        allNodes().forEach(FleetNode::pause);
    }

    /** Ends {@link #pause}, and waits until the members have a leader again. */
    public void resume() {
        allNodes().forEach(FleetNode::resume);
        awaitHealthy(START_LIMIT);
    }

    /** Runs etcdctl with certificates against the node's own member. */
    public ExecResult etcdctl(FleetNode node, String... arguments) {
        return controlPlane.etcdctl(node, arguments);
    }

    /** Writes a key; retries while the members elect a leader, which takes seconds after the loss of one. */
    public void put(String key, String value) {
        Polling.until("put " + key, ELECTION_LIMIT, () -> {
            ExecResult put = etcdctl(nodes.getFirst(), "put", "--", key, value);
            return put.succeeded() ? "" : put.stderr();
        });
    }

    public Optional<String> get(String key) {
        return get(nodes.getFirst(), key);
    }

    /** Reads a key through one node's member; empty when the key does not exist. */
    public Optional<String> get(FleetNode node, String key) {
        String output = etcdctl(node, "get", "--", key).require("get " + key);
        if (output.isEmpty()) {
            return Optional.empty();
        }
        // etcdctl prints the key, a line end, the value and a line end.
        return Optional.of(output.substring(key.length() + 1, output.length() - 1));
    }

    /** Sends a request as the administrator to a kubeadm node's own API server. A status of 400 or higher is a failure. */
    public ExecResult api(FleetNode node, String method, String path, String body) {
        return KubernetesClient.request(node, method, path, body);
    }

    /** Runs kubectl as the administrator on the first node of a kubeadm cluster, against that node's API server. */
    public ExecResult kubectl(String... arguments) {
        return KubernetesClient.kubectl(nodes.getFirst(), List.of(arguments));
    }

    @Override
    public void close() {
        if (remove()) {
            try {
                Runtime.getRuntime().removeShutdownHook(hook);
            } catch (IllegalStateException shuttingDown) {
                // The hook runs already, or will run and find the fleet closed.
                return;
            }
        }
    }

    /** Waits for Testcontainers' own hook, because it logs errors for containers that another hook removed. */
    private void removeAtExit() {
        try {
            if (!closed.get()) {
                Ownership.awaitRemoval(id);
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
            Ownership.removeFleet(id);
        } finally {
            directory.delete();
        }
        return true;
    }
}
