package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.MemberExitRecorder;
import dev.runbook.cli.testing.WatchedNamespace;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests one restore and one rollback on a kubeadm cluster from the perspective of clients and workloads. */
@Tag("smoke")
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class RestoreStackedTest {
    /** The worker's kubelet waits up to a minute between its attempts to reach an API server. */
    private static final Duration POD_TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    @Test
    void clientsAndKubeletObserveRestoredClusterState() throws IOException, GeneralSecurityException {
        var cluster = ControlPlanes.stacked();
        var fleet = cluster.fleet();
        cluster.awaitSettled();
        var program = new CliRunner(directory.resolve("state"));
        try (var namespace = WatchedNamespace.create(fleet)) {
            var oldContainer = runPod(namespace, "before-backup");
            var snapshot = cluster.backUp(program, directory.resolve("backup.db"), LoginAccount.OPS);
            namespace.change();
            runPod(namespace, "after-backup");
            var exits = MemberExitRecorder.startRecording(cluster);

            var restored = program.run(cluster.applyArguments(
                    CliRunner.shippedRunbook("restore.yml"), LoginAccount.SRE, "snapshot=" + snapshot));

            var exitStatuses = exits.stopRecording();
            assertThat(restored.expect(ExitCode.DONE).stdout())
                    .contains("cp1, cp2, cp3: https://<address>:6443/readyz returns HTTP 200");
            System.out.println(restored);
            assertThat(restored.listSteadyLines()).hasSizeLessThanOrEqualTo(CliResult.MAX_RESTORE_LINES);
            ExpectedRestoreState.read(program, restored).assertMatches(cluster);
            assertThat(exitStatuses.values())
                    .allSatisfy(status -> assertThat(status).hasSize(1).doesNotContain(MemberExitRecorder.KILLED));
            namespace.watcher().awaitContent(WatchedNamespace.AT_BACKUP, WatchedNamespace.WATCH_LIMIT);
            Poller.pollUntil(
                    "removal of the pod after-backup from the worker",
                    POD_TIMEOUT,
                    () -> findContainerId(fleet, "after-backup"));
            assertThat(findContainerId(fleet, "before-backup")).isEqualTo(oldContainer);
            runPod(namespace, "after-restore");
            fleet.runKubectl("delete", "namespace", namespace.name(), "--wait=false")
                    .requireSuccess("delete the namespace");
        }
    }

    /**
     * With etcd's own corruption check, a member would exit at once, and timing would decide which step notices that. The
     * fault is on the host that also compares the members, so no other host can fail first. The textbook restore has every
     * step of the shipped restore, and also changes the path of the data.
     */
    @Test
    void rollsBackEveryHostWhenRestoredValueIsWrong() {
        var patch = "    patch-manifest:\n";
        var fault = InjectedFault.inStep(
                        "a byte of a restored value is wrong",
                        "cp1",
                        "restart-kubelet",
                        "LC_ALL=C sed -i 's/%s/%s/' /var/lib/etcd-restored/member/snap/db"
                                .formatted(ControlPlane.VALUE, ControlPlane.VALUE.toUpperCase(Locale.ROOT)),
                        "verify",
                        "KV hash")
                .withRunbook(text ->
                        text.replace(patch, patch + "      flags: {experimental-initial-corrupt-check: \"false\"}\n"))
                .withTimeout("verify", "40s")
                .inTextbookRestore();

        FaultTestHarness.create(ControlPlanes.stacked(), directory).assertFailsAndRollsBack(fault, directory);
        ControlPlanes.stacked()
                .mapNodes(node -> node.exec("test ! -e /var/lib/etcd-restored")
                        .requireSuccess("check that the new data directory is gone"));
    }

    /** Runs a pod that can only be scheduled on the worker, and returns its container ID. */
    private static String runPod(WatchedNamespace namespace, String pod) {
        var fleet = namespace.fleet();
        var image =
                fleet.worker().exec("ctr -n k8s.io images ls -q | grep /pause:").requireSuccess("find the pause image");
        fleet.runKubectl(
                        "-n",
                        namespace.name(),
                        "run",
                        pod,
                        "--image",
                        image.strip(),
                        "--overrides",
                        "{\"spec\":{\"serviceAccountName\":\"watcher\"}}")
                .requireSuccess("create the pod " + pod);
        Poller.pollUntil(
                "the pod " + pod,
                POD_TIMEOUT,
                () -> findContainerId(fleet, pod).isEmpty() ? "the container is not running" : "");
        return findContainerId(fleet, pod);
    }

    private static String findContainerId(TestCluster fleet, String pod) {
        return fleet.worker()
                .exec("crictl --timeout 20s ps -q --label io.kubernetes.container.name=" + pod)
                .requireSuccess("list the worker's containers");
    }
}
