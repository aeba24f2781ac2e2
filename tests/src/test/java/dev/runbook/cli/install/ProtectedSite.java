package dev.runbook.cli.install;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.runbook.fleet.ExecResult;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Three members with a client that keeps writing, the machine that protects them, and a heartbeat monitor. The last host of the
 * cluster has no member, and can replace another host. Restores go to a separate host, which knows nothing about the cluster.
 */
final class ProtectedSite implements AutoCloseable {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(3);

    private final TestCluster fleet;
    private final TestCluster restoreTarget;
    private final ProtectingMachine machine;
    private final HttpServer monitor;
    private final Map<String, Instant> heartbeats = new ConcurrentHashMap<>();
    private final NavigableMap<Instant, String> acknowledgedKeys = new ConcurrentSkipListMap<>();
    private final ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
    private final ReentrantLock writeLock = new ReentrantLock();
    private final ReentrantLock drillLock = new ReentrantLock(true);
    private final ReentrantLock restoreLock = new ReentrantLock(true);

    /** The protected cluster must have four hosts. The cluster for the restores must have one host. */
    ProtectedSite(TestCluster fleet, TestCluster restoreTarget, ProtectingMachine machine) throws IOException {
        this.fleet = fleet;
        this.restoreTarget = restoreTarget;
        this.machine = machine;
        machine.connectTo(restoreTarget);
        machine.run("mv .ssh/id_ecdsa restore-key; mv .ssh/known_hosts restore-host");
        machine.connectTo(fleet);
        // The old members are running, so a discovery from the empty host would be refused.
        machine.run("""
                cat restore-host >>.ssh/known_hosts
                printf '[etcd]\\ntarget ansible_host=%s ansible_user=root\\n[kube_control_plane]\\n' >restore.ini
                echo 'RUNBOOK_STATE=$(mktemp -d) runbook apply restore -i restore.ini --private-key restore-key --identity "$1" -e allow=snapshot-member-mismatch -y' >restore.sh
                """.formatted(restoreTarget.nodes().getFirst().address()));
        for (var host : fleet.nodes()) {
            run(host, "sed -i '/^ETCD_INITIAL_CLUSTER=/s/,etcd4=.*//' /etc/default/etcd");
        }
        eraseCluster();
        monitor = HttpServer.create(new InetSocketAddress(machine.findGateway(), 0), 0);
        monitor.createContext("/", exchange -> {
            heartbeats.put(exchange.getRequestURI().getPath(), Instant.now());
            exchange.sendResponseHeaders(200, -1);
        });
        monitor.start();
        var _ = client.scheduleWithFixedDelay(() -> runLocked(writeLock, this::writeKey), 0, 2, TimeUnit.SECONDS);
    }

    TestCluster fleet() {
        return fleet;
    }

    ProtectingMachine machine() {
        return machine;
    }

    List<TestClusterNode> listFirstMembers() {
        return fleet.nodes().subList(0, 3);
    }

    static String run(TestClusterNode host, String script) {
        return host.exec("set -eu\n" + script).requireSuccess(script);
    }

    /** Starts the members with empty data directories. The new cluster has the ID of the old one. */
    void eraseCluster() {
        fleet.nodes().forEach(host -> run(host, "systemctl stop etcd; rm -rf /var/lib/etcd/default"));
        startMembers();
    }

    void startMembers() {
        listFirstMembers().forEach(host -> run(host, "systemctl start --no-block etcd"));
        fleet.putKey("/started", "yes");
    }

    private void writeKey() {
        var key = "/acknowledged/" + UUID.randomUUID();
        if (fleet.runEtcdctl(fleet.nodes().getFirst(), "put", TestCluster.FAIL_FAST, key, "value")
                .succeeded()) {
            acknowledgedKeys.put(Instant.now(), key);
        }
    }

    void runWithoutWrites(Runnable work) {
        runLocked(writeLock, work);
    }

    /** Stops expecting the earlier writes, so that their loss fails only one case. */
    Map<Instant, String> takeAcknowledgedKeys() {
        var keys = Map.copyOf(acknowledgedKeys);
        acknowledgedKeys.clear();
        return keys;
    }

    /** Requires that the cluster has the given writes, and expects them in later restores. */
    void expectKeysAgain(Map<Instant, String> keys) {
        assertThat(listKeys(fleet)).as("the keys of the cluster").containsAll(keys.values());
        acknowledgedKeys.putAll(keys);
    }

    /** Runs work that may cause a drill. The drills of all services use one lock on the hosts, and {@code protect} locks its machine. */
    void runWithoutOtherDrills(Runnable work) {
        runLocked(drillLock, work);
    }

    private static void runLocked(ReentrantLock lock, Runnable work) {
        lock.lock();
        try {
            work.run();
        } finally {
            lock.unlock();
        }
    }

    String formatHeartbeatUrl(String service) {
        return "http://" + machine.findGateway() + ":" + monitor.getAddress().getPort() + "/" + service;
    }

    Instant findLastHeartbeat(String service) {
        return heartbeats.getOrDefault("/" + service, Instant.EPOCH);
    }

    /** Runs a script on the protecting machine, and prints its output. The machine's only shell stays free for other threads. */
    ExecResult execute(String label, String script) {
        var start = Instant.now();
        var file = "/tmp/" + UUID.randomUUID();
        machine.run("""
                cat >%1$s <<'SCRIPT'
                %2$s
                SCRIPT
                (set +e; timeout -k 10 %3$d sh -eu %1$s >%1$s.out; echo $? >%1$s.status) >/dev/null 2>&1 &
                """.formatted(file, "exec 2>&1\n" + script, COMMAND_TIMEOUT.toSeconds()));
        Poller.pollUntil(
                script,
                COMMAND_TIMEOUT.plusMinutes(1),
                () -> machine.execute("test -s " + file + ".status").succeeded() ? "" : "it is still running");
        var result = machine.execute("cat %1$s.out; exit \"$(cat %1$s.status)\"".formatted(file));
        System.out.printf(
                "%s [%s] $ %s%n%s(status %d after %d s)%n",
                start,
                label,
                script,
                result.stdout(),
                result.exitCode(),
                Duration.between(start, Instant.now()).toSeconds());
        return result;
    }

    /**
     * Restores an empty host with only a recovery file and its store.
     *
     * @param variables the assignments with the credentials of the store
     * @return the number of writes that were acknowledged before {@code until}, all of which the restored member must have
     */
    int restoreAndCompare(String service, String variables, Instant until) {
        var host = restoreTarget.nodes().getFirst();
        var expected = List.copyOf(acknowledgedKeys.headMap(until).values());
        assertThat(expected).as("the acknowledged writes").isNotEmpty();
        runLocked(restoreLock, () -> {
            run(
                    host,
                    "systemctl stop etcd; rm -rf /var/lib/etcd/default/member /var/lib/etcd/default.* /etc/runbook-etcd-clusters.json");
            execute(service, variables + " sh restore.sh " + service + "-recovery.txt")
                    .requireSuccess("restore from the store");
            assertThat(listKeys(restoreTarget)).as("the restored keys").containsAll(expected);
        });
        return expected.size();
    }

    private static List<String> listKeys(TestCluster cluster) {
        return cluster.runEtcdctl(cluster.nodes().getFirst(), "get", "--prefix", "--keys-only", "/acknowledged/")
                .requireSuccess("list the keys")
                .lines()
                .toList();
    }

    @Override
    public void close() {
        client.close();
        monitor.stop(0);
    }
}
