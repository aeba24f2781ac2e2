package dev.runbook.cli.testing;

import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterPool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The real control planes of the tests. Clusters under systemd come from a pool, which resets them after each lease.
 * The kubeadm cluster is shared, so every test must leave it healthy and verify that. Shutdown hooks remove them all.
 */
public final class ControlPlanes {
    /**
     * The resource lock that gives a test class exclusive use of the kubeadm cluster. Put it on the class. A method
     * that has waited for the lock keeps it while it waits for a free worker, which stalls all other kubeadm tests.
     */
    public static final String STACKED_FLEET = "stacked";

    private static final TestClusterPool POOL = new TestClusterPool();
    private static final Object STACKED_LOCK = new Object();
    private static Optional<ControlPlane> stacked = Optional.empty();
    private static Map<String, List<String>> kernelParametersBeforeStacked = Map.of();

    private ControlPlanes() {}

    /** Leases an etcd cluster under systemd. The caller may leave it in any state, and must close it. */
    public static TestCluster leaseExternal(DebianSuite suite, int members) {
        return POOL.lease(suite, members);
    }

    /**
     * Turns the members of a leased cluster into ordinary servers, so that runs do not gather the facts of a control
     * plane. Returns a new inventory in the given directory, which has the hosts in the group {@code servers}.
     */
    public static Path removeEtcd(TestCluster fleet, LoginAccount login, Path directory) throws IOException {
        for (var node : fleet.nodes()) {
            node.exec("""
                set -e
                systemctl stop etcd
                find /etc/systemd/system /usr/lib/systemd/system -name 'etcd*' -prune -exec rm -r {} +
                rm -f /etc/init.d/etcd
                systemctl daemon-reload
                """).requireSuccess("remove etcd from " + node.name());
        }
        var inventory = Files.readString(fleet.inventory(login)).replace(" etcd:\n", " servers:\n");
        return Files.writeString(directory.resolve("servers.yml"), inventory);
    }

    /**
     * Returns the three members under systemd that the tests of the current class share. {@link FleetGuard} keeps the
     * lease until the class ends. Each test must leave the cluster healthy for the next test of the class.
     */
    public static ControlPlane external(DebianSuite suite) {
        return FleetGuard.currentLeases().computeIfAbsent(suite, _ -> ControlPlane.external(leaseExternal(suite, 3)));
    }

    /**
     * Returns the control plane if it is still usable. A test cluster broken by a failed test is removed, so that the
     * next class gets a new one.
     */
    private static Optional<ControlPlane> discardIfBroken(Optional<ControlPlane> running) {
        if (running.isEmpty() || FleetGuard.findBrokenReason(running.get()).isEmpty()) {
            return running;
        }
        System.out.println(
                "new fleet: " + FleetGuard.findBrokenReason(running.get()).get());
        running.get().fleet().close();
        return Optional.empty();
    }

    /** Returns the running control planes that the given resource lock protects. */
    static List<ControlPlane> protectedBy(String lock) {
        return lock.equals(STACKED_FLEET) ? stacked.stream().toList() : List.of();
    }

    private static ControlPlane startStacked() {
        kernelParametersBeforeStacked = KernelParameters.read();
        return ControlPlane.stacked(TestCluster.startWithStackedEtcd(3));
    }

    /** Returns the kernel parameters that this machine had just before {@link #stacked} started its cluster. */
    public static Map<String, List<String>> kernelParametersBeforeStacked() {
        synchronized (STACKED_LOCK) {
            return kernelParametersBeforeStacked;
        }
    }

    public static ControlPlane stacked() {
        synchronized (STACKED_LOCK) {
            var running = discardIfBroken(stacked).orElseGet(ControlPlanes::startStacked);
            stacked = Optional.of(running);
            return FleetGuard.resumeIfPaused(running);
        }
    }
}
