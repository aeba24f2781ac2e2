package dev.runbook.cli.testing;

import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Manages the clusters that the tests of a class share, and ends the leases of {@link ControlPlanes#external} after the
 * class. After a failed test, the clusters are checked. If one is unhealthy or still locked, the remaining tests of the
 * class fail with that reason, and the next class gets a reset or a new cluster.
 */
public final class FleetGuard implements InvocationInterceptor, BeforeAllCallback, AfterAllCallback {
    /** The leases of the class that the current thread runs. JUnit runs a class and its tests on one thread. */
    private static final ThreadLocal<Map<DebianSuite, ControlPlane>> LEASES = new ThreadLocal<>();

    /** For each broken test cluster, a description of the test that broke it and how. */
    private static final Map<TestCluster, String> BROKEN = new ConcurrentHashMap<>();

    /** The kubeadm clusters that are paused between classes, because an idle one uses a third of a core. */
    private static final Set<TestCluster> PAUSED = ConcurrentHashMap.newKeySet();

    /** Returns the reason why a test cluster must no longer be used, or empty if it is usable. */
    static Optional<String> findBrokenReason(ControlPlane controlPlane) {
        return Optional.ofNullable(BROKEN.get(controlPlane.fleet()));
    }

    /** Resumes the control plane's test cluster if it is paused, and returns the control plane. */
    static ControlPlane resumeIfPaused(ControlPlane controlPlane) {
        if (PAUSED.remove(controlPlane.fleet())) {
            controlPlane.fleet().resume();
        }
        return controlPlane;
    }

    static Map<DebianSuite, ControlPlane> currentLeases() {
        return Objects.requireNonNull(
                LEASES.get(), "a shared cluster needs @ExtendWith(FleetGuard.class), and the thread of the test");
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        LEASES.set(new EnumMap<>(DebianSuite.class));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        var leases = currentLeases();
        LEASES.remove();
        for (var leased : leases.values()) {
            leased.fleet().close();
        }
        for (var locked : lockedControlPlanes(context)) {
            if (findBrokenReason(locked).isEmpty() && PAUSED.add(locked.fleet())) {
                locked.fleet().pause();
            }
        }
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        invokeGuarded(invocation, context);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        invokeGuarded(invocation, context);
    }

    @Override
    public void interceptDynamicTest(
            Invocation<@Nullable Void> invocation, DynamicTestInvocationContext test, ExtensionContext context)
            throws Throwable {
        invokeGuarded(invocation, context);
    }

    private static void invokeGuarded(Invocation<@Nullable Void> invocation, ExtensionContext context)
            throws Throwable {
        for (var controlPlane : sharedControlPlanes(context)) {
            var reason = findBrokenReason(controlPlane);
            if (reason.isPresent()) {
                invocation.skip();
                throw new AssertionError("not run: " + reason.get());
            }
        }
        try {
            invocation.proceed();
        } catch (Throwable e) {
            sharedControlPlanes(context)
                    .forEach(controlPlane -> checkFleetAfterFailure(controlPlane, context.getDisplayName(), e));
            throw e;
        }
    }

    private static List<ControlPlane> sharedControlPlanes(ExtensionContext context) {
        var shared = new ArrayList<>(currentLeases().values());
        shared.addAll(lockedControlPlanes(context));
        return shared;
    }

    /** Returns the control planes that the test class's resource locks protect. */
    private static List<ControlPlane> lockedControlPlanes(ExtensionContext context) {
        var testClass = context.getTestClass();
        if (testClass.isEmpty()) {
            // A dynamic test has no test class, so use the parent context of its factory.
            return context.getParent().map(FleetGuard::lockedControlPlanes).orElse(List.of());
        }
        return Arrays.stream(testClass.get().getAnnotationsByType(ResourceLock.class))
                .flatMap(lock -> ControlPlanes.protectedBy(lock.value()).stream())
                .toList();
    }

    private static void checkFleetAfterFailure(ControlPlane controlPlane, String test, Throwable failure) {
        // The failed test did not use a cluster that is still paused, and such a cluster cannot respond.
        if (PAUSED.contains(controlPlane.fleet())) {
            return;
        }
        try {
            controlPlane.awaitHealthy();
            var locks = ControlPlaneState.readLocks(controlPlane);
            if (!locks.equals(controlPlane.sameForAllNodes(""))) {
                throw new AssertionError("the nodes are still locked: " + locks);
            }
        } catch (RuntimeException | AssertionError e) {
            var reason = "the test " + test + " failed and left the fleet broken: " + e.getMessage();
            BROKEN.put(controlPlane.fleet(), reason);
            failure.addSuppressed(new AssertionError(reason));
        }
    }
}
