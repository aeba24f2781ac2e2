package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the textbook restore on three kubeadm hosts. In the full suite, {@link RestoreStackedTest} covers a failed
 * verification, and {@code KubeadmLifeTest} a successful run.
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
                                "and /var/lib/etcd-restored exist")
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

    @Test
    void restoresIntoNewDirectoryAndRevertsToFormerDirectory() {
        var cluster = ControlPlanes.stacked();
        var harness = FaultTestHarness.create(cluster, directory);
        var lost = cluster.writeUniqueObject("lost");
        var program = new CliRunner(directory.resolve("state"));

        var restored = harness.assertTextbookRestoreCompletes(program);
        System.out.println(restored);
        assertThat(cluster.objectPresence(lost)).isEqualTo(cluster.sameForAllNodes(false));

        cluster.backUp(program, directory.resolve("later.db"), LoginAccount.ROOT);
        for (var command : List.of(List.of("runs", "clean", "--keep", "0", "-y"), List.of("doctor"))) {
            var arguments = new ArrayList<>(command);
            arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
            System.out.println(program.run(arguments).expect(ExitCode.DONE));
        }

        program.run(cluster.argumentsForRun("revert", restored.runId())).expect(ExitCode.DONE);
        cluster.awaitHealthy();
        assertThat(cluster.objectPresence(lost)).isEqualTo(cluster.sameForAllNodes(true));
        harness.assertKubeadmDataDirectory("/var/lib/etcd");
    }
}
