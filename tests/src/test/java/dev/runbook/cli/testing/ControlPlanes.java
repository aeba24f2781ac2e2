package dev.runbook.cli.testing;

import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The real control planes that tests share. Each is started by the first test that needs it and is removed by a
 * shutdown hook. Every test must leave its control plane healthy and verify that.
 */
public final class ControlPlanes {
    /** The resource lock that gives a test class exclusive use of the external etcd test cluster. */
    public static final String EXTERNAL_FLEET = "external";

    /** The resource lock for a second external etcd test cluster, which long tests use. */
    public static final String SECOND_EXTERNAL_FLEET = "second-external";

    public static final String STACKED_FLEET = "stacked";

    /**
     * The JUnit resource lock for CPU-bound test classes that need no test cluster. These classes run one at a time, in
     * parallel with the tests that use a test cluster.
     */
    public static final String NO_FLEET = "none";

    /**
     * A second queue for the longest classes that need no test cluster. A single queue would outlast the tests on
     * clusters, and leave a CPU core idle.
     */
    public static final String SECOND_NO_FLEET = "second-none";

    private static final Map<DebianSuite, ControlPlane> EXTERNAL = new EnumMap<>(DebianSuite.class);
    private static final Object SECOND_LOCK = new Object();
    private static Optional<ControlPlane> second = Optional.empty();
    private static final Object STACKED_LOCK = new Object();
    private static Optional<ControlPlane> stacked = Optional.empty();

    private ControlPlanes() {}

    public static ControlPlane external(DebianSuite suite) {
        synchronized (EXTERNAL) {
            var running =
                    discardIfBroken(Optional.ofNullable(EXTERNAL.get(suite))).orElseGet(() -> startExternal(suite));
            EXTERNAL.put(suite, running);
            return FleetGuard.resumeIfPaused(running);
        }
    }

    public static ControlPlane secondExternal() {
        synchronized (SECOND_LOCK) {
            var running = discardIfBroken(second).orElseGet(() -> startExternal(DebianSuite.TRIXIE));
            second = Optional.of(running);
            return FleetGuard.resumeIfPaused(running);
        }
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
        return switch (lock) {
            case EXTERNAL_FLEET -> List.copyOf(EXTERNAL.values());
            case SECOND_EXTERNAL_FLEET -> second.stream().toList();
            case STACKED_FLEET -> stacked.stream().toList();
            default -> List.of();
        };
    }

    private static ControlPlane startExternal(DebianSuite suite) {
        return ControlPlane.external(TestCluster.startWithExternalEtcd(suite, 3));
    }

    public static ControlPlane stacked() {
        synchronized (STACKED_LOCK) {
            var running =
                    discardIfBroken(stacked).orElseGet(() -> ControlPlane.stacked(TestCluster.startWithStackedEtcd(3)));
            stacked = Optional.of(running);
            return FleetGuard.resumeIfPaused(running);
        }
    }
}
