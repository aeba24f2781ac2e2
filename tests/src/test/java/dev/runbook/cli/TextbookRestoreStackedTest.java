package dev.runbook.cli;

import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a failure in each step of the textbook restore on three kubeadm hosts. In the full suite,
 * {@code KubeadmOperationsTest} covers a failed verification, a successful run and its revert.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class TextbookRestoreStackedTest {
    private static final String MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";

    @TempDir
    private Path directory;

    static Stream<InjectedFault> faults() {
        return Stream.of(
                FaultsStackedTest.immovableManifest("cp2", "stop-apiserver", "kube-scheduler.yaml"),
                InjectedFault.inStep(
                                "the snapshot's directory disappears",
                                "cp1",
                                "snapshot",
                                "rmdir /root/saved",
                                "snapshot",
                                "/root/saved")
                        .withSetupScript("mkdir /root/saved")
                        .withRunbook(text -> text.replace(
                                "snapshot: {if_possible: true,",
                                "hosts: cp1\n    snapshot: {via: node, to: /root/saved/snapshot.db,")),
                InjectedFault.inStep(
                                "data appears in the new directory",
                                "cp3",
                                "restore",
                                "mkdir -p /var/lib/etcd-restored/member",
                                "restore",
                                "and /var/lib/etcd-restored/member exist")
                        .withRepairScript("rmdir /var/lib/etcd-restored/member /var/lib/etcd-restored"),
                InjectedFault.inStep(
                                "an operator edits the manifest",
                                "cp1",
                                "patch-manifest",
                                "cp -p " + MANIFEST + " /root/etcd.yaml && echo '# mine' >>" + MANIFEST,
                                "patch-manifest",
                                "has changed since the plan was created")
                        .withRepairScript("cp -p /root/etcd.yaml " + MANIFEST),
                InjectedFault.inStep(
                                "the kubelet cannot mount a volume",
                                "cp1",
                                "restart-kubelet",
                                "rmdir /root/extra",
                                "restart-kubelet",
                                "gave up waiting until container etcd is running")
                        .withSetupScript("mkdir /root/extra")
                        .withRunbook(
                                text -> text.insertBefore(
                                        "patch-manifest",
                                        "- {hosts: cp1, patch-manifest: {volumes: {extra: {host_path: /root/extra, type: directory}}}}"))
                        .withTimeout("restart-kubelet", "40s"));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void rollsBackEveryHostWhenStepFails(InjectedFault fault) {
        FaultTestHarness.create(ControlPlanes.stacked(), directory)
                .assertFailsAndRollsBack(fault.inTextbookRestore(), directory);
    }
}
