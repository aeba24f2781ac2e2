package dev.runbook.cli.life;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.ExpectedRestoreState;
import dev.runbook.cli.FaultTestHarness;
import dev.runbook.cli.InjectedFault;
import dev.runbook.cli.discovery.SingleHostOperator;
import dev.runbook.cli.members.EtcdTestBinaries;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.ExpiredCertificates;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.KernelParameters;
import dev.runbook.cli.testing.MemberExitRecorder;
import dev.runbook.cli.testing.WatchedNamespace;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Restores, repairs and upgrades the shared kubeadm cluster. Each test can also run alone.
 *
 * <p>The order matters only because the test of a second cluster needs the member lists that kubeadm wrote. A completed
 * restore replaces them, so no other class of the full suite may complete a restore on this cluster.
 */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Order(1)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubeadmOperationsTest {
    /** A kubelet waits up to a minute between its attempts to reach an API server. */
    private static final Duration POD_TIMEOUT = Duration.ofMinutes(3);

    private static final String ETCD_MANIFEST = "/etc/kubernetes/manifests/etcd.yaml";

    private final ControlPlane cluster = ControlPlanes.stacked();
    private final TestCluster fleet = cluster.fleet();
    private final Path directory;
    private final CliRunner program;

    KubeadmOperationsTest(@TempDir Path directory) {
        this.directory = directory;
        program = new CliRunner(directory.resolve("state"));
    }

    /**
     * With etcd's own corruption check, a member would exit at once, and timing would decide which step notices that. The
     * fault is on the host that also compares the members, so no other host can fail first. The textbook restore has every
     * step of the shipped restore, and also changes the path of the data.
     */
    @Test
    @Order(1)
    @Tag("smoke")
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

        FaultTestHarness.create(cluster, directory).assertFailsAndRollsBack(fault, directory);
        cluster.mapNodes(node -> node.exec("test ! -e /var/lib/etcd-restored")
                .requireSuccess("check that the new data directory is gone"));
    }

    /**
     * The first host lists only itself, so without its data it forms a second cluster with the same cluster ID. The
     * controller dies during the restore that the refusal suggests.
     */
    @Test
    @Order(2)
    void refusesSecondClusterAndResumesSuggestedRestoreFromAnotherMachine() throws InterruptedException {
        var first = fleet.node("cp1");
        assertThat(first.exec("cat " + ETCD_MANIFEST).requireSuccess("read the manifest"))
                .contains("--initial-cluster=cp1=https://" + first.address() + ":2380\n");
        var harness = FaultTestHarness.create(cluster, directory);
        var operator = new SingleHostOperator(fleet, program.state());
        startSecondCluster(first, operator);

        var refusal = operator.run(first, "apply", "restore", "-y", "-e", "snapshot=" + harness.snapshot());

        assertThat(refusal.expect(ExitCode.PREFLIGHT).stderr())
                .contains("member cp2 serves outside", "member cp3 serves outside");

        var run = killControllerDuringDowntime(SingleHostOperator.findSuggestion(refusal, "belong to one cluster"));
        // Without an API server, restarted kubelets start pods but remove none.
        cluster.mapNodes(
                node -> node.exec("systemctl restart kubelet").requireSuccess("restart the kubelet of " + node.name()));

        var colleague = new SingleHostOperator(fleet, directory.resolve("other-machine"));
        var backup = colleague.run(first, "apply", "backup", "-y", "-e", "to=" + directory.resolve("during.db"));
        assertThat(backup.expect(ExitCode.PREFLIGHT).stderr())
                .contains("error[unfinished-run]", "runbook rollback " + run)
                .containsOnlyOnce("error[");
        var resume = colleague.askDoctor(fleet.node("cp2"), "resume");
        resume.addAll(List.of("-y", "--file", harness.snapshot().toString()));
        new CliRunner(colleague.state()).run(resume).expect(ExitCode.DONE);

        harness.assertRestored();
    }

    /** One restore serves both checks, because starting three API servers is expensive. */
    @Test
    @Order(3)
    @Tag("smoke")
    void clientsObserveRestoreIntoNewDirectoryThatIsThenReverted() throws IOException, GeneralSecurityException {
        var observed = assertClientsObserveRestore("examples/textbook-restore.yml", LoginAccount.ROOT);

        var restored = observed.result();
        assertThat(restored.stdout())
                .containsOnlyOnce("change the data directory from /var/lib/etcd to /var/lib/etcd-restored")
                .contains("Test the snapshot with a trial API server")
                .doesNotContain("mountPath:", "dataDir:");
        // A trial that has not passed ends with a warning.
        assertThat(restored.stderr()).doesNotContain("[trial-");
        assertDataDirectory("/var/lib/etcd-restored");

        // Routine commands must work with the new directory, and must keep the data that the revert needs.
        cluster.backUp(program, directory.resolve("later.db"), LoginAccount.ROOT);
        runOnHosts("runs", "clean", "--keep", "0", "-y").expect(ExitCode.DONE);
        awaitHealthyDiagnosis();

        program.run(cluster.argumentsForRun("revert", restored.runId())).expect(ExitCode.DONE);

        cluster.awaitHealthy();
        assertThat(cluster.objectPresence(observed.lostObject())).isEqualTo(cluster.sameForAllNodes(true));
        assertDataDirectory("/var/lib/etcd");
        deleteNamespace(observed.namespace());
    }

    /** The full suite runs this runbook after a second cluster and after a lost quorum. */
    @Test
    @Order(4)
    @Tag("thorough")
    void clientsObserveShippedRestoreThatFitsOnOneScreen() throws IOException, GeneralSecurityException {
        var observed = assertClientsObserveRestore("restore.yml", LoginAccount.SRE);

        assertThat(observed.result().listSteadyLines()).hasSizeLessThanOrEqualTo(CliResult.MAX_RESTORE_LINES);
        deleteNamespace(observed.namespace());
    }

    /** The runbook first runs salvage.yml to extract a snapshot from the surviving member. */
    @Test
    @Order(5)
    void restoresEveryAcknowledgedWriteAfterQuorumLoss() {
        cluster.awaitHealthy();
        var written = Stream.generate(() -> cluster.writeUniqueObject("acknowledged"))
                .limit(3)
                .toList();
        // A follower may not have the last write yet, unless it has served a linearizable read since.
        assertThat(cluster.objectPresence(written.getLast())).isEqualTo(cluster.sameForAllNodes(true));
        deleteData(fleet.node("cp2"));
        deleteData(fleet.node("cp3"));

        fleet.node("cp1")
                .exec("until curl -s 127.0.0.1:2381/metrics | grep -qx 'etcd_server_has_leader 0'; do sleep 0.2; done")
                .requireSuccess("wait until the member has no leader");

        assertThat(runOnHosts("doctor", "--duration=0s")
                        .expect(ExitCode.CHANGES)
                        .stdout())
                .contains("etcd has no quorum", "API servers ready: 0 of 3", "apply restore-lost-quorum");
        var restored = program.run(cluster.applyArguments(
                        CliRunner.shippedRunbook("restore-lost-quorum.yml"), LoginAccount.ROOT, "{}", "-v"))
                .expect(ExitCode.DONE);

        assertThat(restored.stdout()).contains("kill container etcd if the member");

        cluster.awaitHealthy();
        for (var name : written) {
            assertThat(cluster.objectPresence(name)).isEqualTo(cluster.sameForAllNodes(true));
        }
    }

    /** The full suite rejoins a member under systemd and on simulated kubeadm hosts, and adds a member on kubeadm. */
    @Test
    @Order(6)
    @Tag("thorough")
    void rejoinsMemberThatLostItsData() {
        cluster.awaitHealthy();
        var written = cluster.writeUniqueObject("written");
        var oldId = cluster.memberIds().get("cp3");
        deleteData(fleet.node("cp3"));

        program.run(cluster.applyArguments(CliRunner.shippedRunbook("rejoin.yml"), LoginAccount.OPS, "member=cp3"))
                .expect(ExitCode.DONE);

        cluster.awaitHealthy();
        assertThat(cluster.objectPresence(written)).isEqualTo(cluster.sameForAllNodes(true));
        assertThat(cluster.memberIds()).doesNotContainValue(oldId);
    }

    /** The full suite upgrades under systemd and on simulated kubeadm hosts, and changes the manifests on kubeadm. */
    @Test
    @Order(7)
    @Tag("thorough")
    void upgradesEtcdWithoutLosingWrites() throws IOException {
        var version = EtcdTestBinaries.NEXT_PATCH_VERSION;
        EtcdTestBinaries.importImage(
                EtcdTestBinaries.buildImageOfNextPatchVersion(directory), fleet.nodes(), directory);
        cluster.awaitHealthy();
        var ledger = WriteLedger.startOnApiServers(fleet.nodes());
        try {
            ledger.awaitWrite();

            program.run(cluster.applyArguments(
                            CliRunner.shippedRunbook("upgrade-etcd.yml"), LoginAccount.OPS, "version=" + version))
                    .expect(ExitCode.DONE);

            ledger.assertMatches(fleet, fleet.nodes());
        } finally {
            ledger.stop();
        }
        for (var node : fleet.nodes()) {
            assertThat(fleet.runEtcdctl(node, "endpoint", "status").requireSuccess("query " + node.name()))
                    .contains(", " + version + ",");
        }
        cluster.awaitHealthy();
    }

    /** The full suite renews certificates under systemd and on simulated kubeadm hosts. */
    @Test
    @Order(8)
    @Tag("thorough")
    void renewsExpiredCertificates() throws IOException {
        cluster.awaitHealthy();
        var kept = cluster.writeUniqueObject("kept");
        cluster.mapNodes(node -> {
            ExpiredCertificates.installOn(node);
            // Connections that are already open would outlive the certificates.
            return node.exec("pkill -KILL '^(etcd|kube-)'").requireSuccess("restart the control plane");
        });
        for (var node : fleet.nodes()) {
            Poller.pollUntil(
                    "the restart of etcd on " + node.name(),
                    POD_TIMEOUT,
                    () -> node.exec("pgrep -x -r R,S etcd").succeeded() ? "" : "etcd is not running");
        }

        ExpiredCertificates.assertRenews(cluster, program);

        cluster.awaitHealthy();
        assertThat(cluster.objectPresence(kept)).isEqualTo(cluster.sameForAllNodes(true));
    }

    /** The comparison alone would pass on a machine that already has the values that a kubelet sets. */
    @Test
    @Order(9)
    @Tag("smoke")
    void leavesKernelParametersOfMachineUnchanged() {
        var before = ControlPlanes.kernelParametersBeforeStacked();
        assertThat(before).containsKeys("kernel/panic", "kernel/panic_on_oops", "vm/overcommit_memory");
        assertThat(KernelParameters.read()).containsExactlyInAnyOrderEntriesOf(before);

        var host = fleet.worker();
        var writable = host.exec("find /proc/sys -path /proc/sys/net -prune -o -type f -writable -printf '%P\\n'")
                .requireSuccess("list the writable parameters")
                .lines()
                .toList();
        assertThat(writable).contains("kernel/panic");
        for (var name : writable) {
            assertThat(host.exec("stat -f -c %T /proc/sys/" + name).requireSuccess("find the file system"))
                    .as("the file system of the writable parameter %s", name)
                    .isEqualTo("tmpfs\n");
        }

        var original = host.exec("cat /proc/sys/kernel/panic")
                .requireSuccess("read the parameter")
                .strip();
        try {
            host.exec("echo 12345 >/proc/sys/kernel/panic").requireSuccess("set the parameter");

            assertThat(KernelParameters.read()).containsExactlyInAnyOrderEntriesOf(before);
        } finally {
            host.exec("echo " + original + " >/proc/sys/kernel/panic").requireSuccess("reset the parameter");
        }
    }

    /** A finished restore, the namespace that its clients use, and an object that the restore has removed. */
    private record ObservedRestore(CliResult result, String namespace, String lostObject) {}

    /** Restores a new backup, and asserts that a watching client and the worker's kubelet follow the restored state. */
    private ObservedRestore assertClientsObserveRestore(String runbook, LoginAccount login)
            throws IOException, GeneralSecurityException {
        cluster.awaitSettled();
        try (var namespace = WatchedNamespace.create(fleet)) {
            var oldContainer = runPod(namespace, "before-backup");
            var saved = cluster.writeUniqueObject("saved");
            var snapshot = cluster.backUp(program, directory.resolve("backup.db"), LoginAccount.OPS);
            var lost = cluster.writeUniqueObject("lost");
            namespace.change();
            runPod(namespace, "after-backup");
            var exits = MemberExitRecorder.startRecording(cluster);

            var restored = program.run(
                    cluster.applyArguments(CliRunner.shippedRunbook(runbook), login, "snapshot=" + snapshot));

            var exitStatuses = exits.stopRecording();
            assertThat(restored.expect(ExitCode.DONE).stdout())
                    .contains("This restore deletes ", " It recreates ", " It reverts ")
                    .contains("cp1, cp2, cp3: https://<address>:6443/readyz returns HTTP 200");
            System.out.println(restored);
            ExpectedRestoreState.read(program, restored).assertMatches(cluster);
            assertThat(exitStatuses.values())
                    .allSatisfy(status -> assertThat(status).hasSize(1).doesNotContain(MemberExitRecorder.KILLED));
            cluster.awaitHealthy();
            assertThat(cluster.objectPresence(saved)).isEqualTo(cluster.sameForAllNodes(true));
            assertThat(cluster.objectPresence(lost)).isEqualTo(cluster.sameForAllNodes(false));
            assertThat(ControlPlaneState.readLocks(cluster)).isEqualTo(cluster.sameForAllNodes(""));

            namespace.watcher().awaitContent(WatchedNamespace.AT_BACKUP, WatchedNamespace.WATCH_LIMIT);
            Poller.pollUntil(
                    "removal of the pod after-backup from the worker",
                    POD_TIMEOUT,
                    () -> findContainerId(fleet, "after-backup"));
            assertThat(findContainerId(fleet, "before-backup")).isEqualTo(oldContainer);
            runPod(namespace, "after-restore");
            return new ObservedRestore(restored, namespace.name(), lost);
        }
    }

    private void deleteNamespace(String name) {
        fleet.changeObject("DELETE", "/api/v1/namespaces/" + name, "");
    }

    /** Starts a member again without its data, and asserts that doctor notices the stopped member and then the others. */
    private static void startSecondCluster(TestClusterNode host, SingleHostOperator operator) {
        host.exec("mv " + ETCD_MANIFEST + " /root").requireSuccess("stop etcd");
        Poller.pollUntil(
                "the exit of etcd",
                POD_TIMEOUT,
                () -> host.exec("pgrep -x etcd").stdout());
        host.exec("rm -r /var/lib/etcd/member").requireSuccess("delete the data");
        assertThat(operator.run(host, "doctor", "--duration=0s")
                        .expect(ExitCode.CHANGES)
                        .stdout())
                .contains("cp1", "etcd.yaml");

        host.exec("mv /root/etcd.yaml " + ETCD_MANIFEST).requireSuccess("start etcd");
        Poller.pollUntil(
                "the new data",
                POD_TIMEOUT,
                () -> host.exec("ls /var/lib/etcd/member/wal").stderr());
        assertThat(operator.run(host, "doctor", "--duration=0s")
                        .expect(ExitCode.CHANGES)
                        .stdout())
                .contains("cp2", "cp3");
    }

    /** Starts a restore, kills the controller while the members stop, and returns the ID of the run. */
    private String killControllerDuringDowntime(List<String> restore) throws InterruptedException {
        var arguments = new ArrayList<>(restore);
        arguments.add("--json");
        var running = program.start(arguments).awaitStep("stop-etcd");
        var run = running.runId();
        running.signal("KILL").awaitExitCode(CliRunner.TIMEOUT);
        assertThat(cluster.readiness()).doesNotContainValue("ok");
        return run;
    }

    /** Retries, because doctor reports a timed-out leader election request for 10 s, and a busy machine can cause one. */
    private void awaitHealthyDiagnosis() {
        Poller.pollUntil("a diagnosis without findings", POD_TIMEOUT, () -> {
            var diagnosis = runOnHosts("doctor", "--duration=0s");
            return diagnosis.exitCode() == ExitCode.DONE.number() ? "" : diagnosis.toString();
        });
    }

    private CliResult runOnHosts(String... command) {
        var arguments = new ArrayList<>(List.of(command));
        arguments.addAll(cluster.connectionArguments(LoginAccount.ROOT));
        return program.run(arguments);
    }

    /** Asserts that every member has locked the database in the directory, and that kubeadm would keep the directory. */
    private void assertDataDirectory(String path) {
        cluster.mapNodes(node -> node.exec("cd " + path + "/member/snap && ! flock -n db true")
                .requireSuccess("check that etcd uses " + path));
        assertThat(fleet.runKubectl("-n", "kube-system", "get", "configmap", "kubeadm-config", "-o", "yaml")
                        .requireSuccess("read kubeadm-config"))
                .containsPattern("dataDir: \"?" + path + "\"?\n");
    }

    /**
     * Deletes the member's data. Also stops the kubelet, so that the member stays down and the plan does not depend on
     * restart timing.
     */
    private static void deleteData(TestClusterNode node) {
        node.exec("systemctl stop kubelet && pkill -KILL -x etcd && rm -rf /var/lib/etcd/member")
                .requireSuccess("remove the data of " + node.name());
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
