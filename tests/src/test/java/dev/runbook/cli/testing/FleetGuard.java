package dev.runbook.cli.testing;

import dev.runbook.fleet.TestCluster;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Prevents a failed test from passing a broken test cluster to later tests. After a failure, the test cluster is
 * checked. If it is unhealthy or still locked, the remaining tests of the class fail with that reason, and the next
 * class gets a new test cluster.
 */
public final class FleetGuard implements InvocationInterceptor, BeforeAllCallback, AfterAllCallback {
    /**
     * Two CPU cores can run only two test clusters at a time. With a third cluster, etcd members respond too slowly for
     * the CLI's timeouts. At most one of the two is a kubeadm cluster, because those classes share a resource lock.
     */
    private static final Semaphore PERMITS = new Semaphore(2, true);

    /** For each broken test cluster, a description of the test that broke it and how. */
    private static final Map<TestCluster, String> BROKEN = new ConcurrentHashMap<>();

    /**
     * The test clusters that are paused because no test class is using them. Their idle members and kubelets would
     * otherwise use a third of the CPU time.
     */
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

    @Override
    public void beforeAll(ExtensionContext context) throws InterruptedException {
        PERMITS.acquire();
        // Packaging takes minutes on a busy machine. A cluster that waited for it would only slow it down.
        var _ = PackagedCli.command();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        try {
            lockedControlPlanes(context).stream()
                    .filter(controlPlane ->
                            findBrokenReason(controlPlane).isEmpty() && PAUSED.add(controlPlane.fleet()))
                    .forEach(controlPlane -> controlPlane.fleet().pause());
        } finally {
            PERMITS.release();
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
        for (var controlPlane : lockedControlPlanes(context)) {
            var reason = findBrokenReason(controlPlane);
            if (reason.isPresent()) {
                invocation.skip();
                throw new AssertionError("not run: " + reason.get());
            }
        }
        try {
            invocation.proceed();
        } catch (Throwable e) {
            lockedControlPlanes(context)
                    .forEach(controlPlane -> checkFleetAfterFailure(controlPlane, context.getDisplayName(), e));
            throw e;
        }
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
