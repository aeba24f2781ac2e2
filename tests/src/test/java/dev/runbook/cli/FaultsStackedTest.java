package dev.runbook.cli;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a failure in each restore step during the API downtime of a kubeadm cluster. {@code KubeadmOperationsTest} covers
 * a failed verification. The full suite has the counterparts {@link FaultsExternalTest} and {@link DisruptionExternalTest} under
 * systemd, and {@code KubeletRestartTest} on simulated kubeadm hosts.
 */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
public class FaultsStackedTest {
    static final String STOP_API = "Stop every API server, controller-manager and scheduler";
    static final String STOP = "Stop every member";
    static final String START = "Start every member";
    static final String VERIFY = "Verify the restored cluster";
    private static final String EDIT = "Write the full member list into every member's configuration";
    private static final String SWITCH = "Switch every member to the restored data";
    private static final String PARKED = "/etc/kubernetes/runbook-{{ run.id }}/manifests/etcd.yaml";
    private static final String MANIFESTS = "/etc/kubernetes/manifests/";

    private FaultTestHarness harness;

    @BeforeAll
    void start(@TempDir Path directory) {
        harness = FaultTestHarness.create(ControlPlanes.stacked(), directory);
    }

    public static Stream<InjectedFault> faults() {
        return Stream.concat(
                Stream.concat(faultsWhileStopping(), faultsAfterStopping()),
                Stream.of(takenPathForOldData("cp2", "/var/lib/etcd")));
    }

    /** This fault does not depend on how etcd runs, so the full suite injects it on the cheaper cluster under systemd. */
    static InjectedFault takenPathForOldData(String host, String dataDirectory) {
        return InjectedFault.inStep(
                "the path for the old data is taken",
                host,
                SWITCH,
                "mkdir " + dataDirectory + ".runbook-{{ run.id }}/old/member",
                SWITCH,
                "both " + dataDirectory + "/member and " + dataDirectory + ".runbook-");
    }

    private static Stream<InjectedFault> faultsWhileStopping() {
        return Stream.of(
                immovableManifest("cp2", STOP_API, "kube-scheduler.yaml"), immovableManifest("cp3", STOP, "etcd.yaml"));
    }

    private static Stream<InjectedFault> faultsAfterStopping() {
        return Stream.of(
                InjectedFault.inStep(
                                "an operator edits the manifest of a stopped member",
                                "cp1",
                                EDIT,
                                "cp -p " + PARKED + " /root/etcd.yaml && echo '# mine' >>" + PARKED,
                                EDIT,
                                "has changed since the plan was created")
                        .withRepairScript("f=" + MANIFESTS
                                + "etcd.yaml; tail -n 1 $f | grep -qx '# mine'; cp -p /root/etcd.yaml $f"),
                InjectedFault.inStep(
                                "the kubelet rejects a manifest",
                                "cp1",
                                START,
                                "printf '\\t[' >>" + PARKED,
                                START,
                                "gave up waiting until container etcd is running")
                        .withTimeout(START, "40s"));
    }

    /**
     * Returns a fault that prevents a manifest from being moved. The manifest is bind-mounted onto itself, and a mount
     * point cannot be renamed.
     */
    static InjectedFault immovableManifest(String host, String step, String manifest) {
        var path = MANIFESTS + manifest;
        return InjectedFault.inStep(
                        manifest + " cannot be moved",
                        host,
                        step,
                        "mount --bind " + path + " " + path,
                        step,
                        "are on different file systems or mounts")
                .withRepairScript("umount " + path);
    }

    @ParameterizedTest
    @MethodSource("faultsWhileStopping")
    @Tag("thorough")
    void rollsBackEveryHostWhenComponentCannotBeStopped(InjectedFault fault, @TempDir Path directory) {
        harness.assertFailsAndRollsBack(fault, directory);
    }

    @ParameterizedTest
    @MethodSource("faultsAfterStopping")
    @Tag("thorough")
    void rollsBackEveryHostWhenRestoreStepFails(InjectedFault fault, @TempDir Path directory) {
        harness.assertFailsAndRollsBack(fault, directory);
    }

    @Test
    @Tag("thorough")
    void rollsBackEveryHostWhenDataCannotBeSwitched(@TempDir Path directory) {
        harness.assertFailsAndRollsBack(takenPathForOldData("cp2", "/var/lib/etcd"), directory);
    }
}
