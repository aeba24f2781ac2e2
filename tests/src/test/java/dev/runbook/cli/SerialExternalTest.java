package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.exception.DockerException;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterException;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests serial blocks with checkpoints and real reboots. A container that is started again stands in for a reboot. */
@Tag("fleet")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the tests
class SerialExternalTest {
    private static final String RUNBOOK = """
        name: Patch and reboot
        hosts: etcd
        steps:
          - serial: 1
            block:
              - name: Announce
                delegate_to: localhost
                command:
                  argv: [touch, "DIRECTORY/{{ inventory_hostname }}"]
                  undo: [rm, -f, "DIRECTORY/{{ inventory_hostname }}"]
              - name: Patch
                command:
                  argv: [sh, -c, "echo patch >>/var/lib/history"]
                  undo: [sh, -c, "echo undo >>/var/lib/history"]
              - reboot: {pre_reboot_delay: 1, post_reboot_delay: 1, test_command: "echo try >>/run/tries; sed 1d /run/tries | grep try"}
              - name: Check
                command: {argv: [test, "!", -e, /var/lib/broken], read_only: true}
              - checkpoint:
        """;

    private TestCluster fleet;
    private ControlPlane controlPlane;
    private Path directory;
    private List<String> apply;

    @BeforeAll
    void startFleet() {
        fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3);
        controlPlane = ControlPlane.external(fleet);
        for (var node : fleet.nodes()) {
            node.enableContainerRestartOnReboot();
            node.exec("""
                cat >/etc/systemd/system/record-boot.service <<'E'
                [Unit]
                Before=ssh.service
                [Service]
                Type=oneshot
                ExecStart=/bin/sh -c 'echo boot >>/var/lib/history'
                [Install]
                WantedBy=multi-user.target
                E
                systemctl enable record-boot
                """).requireSuccess("install the unit that records boots");
            // The order of the batches depends on the leader, so a short stall must not cause an election.
            node.exec("echo ETCD_ELECTION_TIMEOUT=5000 >>/etc/default/etcd && systemctl restart etcd")
                    .requireSuccess("raise the election timeout");
        }
        controlPlane.awaitHealthy();
    }

    @AfterAll
    void removeFleet() {
        fleet.close();
    }

    @BeforeEach
    void writeRunbook(@TempDir Path temporary) throws IOException {
        directory = temporary;
        var runbook =
                Files.writeString(directory.resolve("patch.yml"), RUNBOOK.replace("DIRECTORY", directory.toString()));
        apply = List.of("apply", runbook.toString(), "--yes");
        fleet.nodes()
                .forEach(node ->
                        node.exec("rm -f /var/lib/broken; : >/var/lib/history").requireSuccess("reset"));
    }

    @Test
    void pausesAtTheCheckpointAndRetriesTheBatchFromAnotherMachine() {
        // The leader's host is in the last batch of hosts. When that host fails, the first batch has already passed its
        // checkpoint.
        var leader = findLeader();
        leader.exec("touch /var/lib/broken").requireSuccess("break the host");

        var paused = runAs("first", withConnection(apply)).expect(ExitCode.INTERRUPTED);

        assertThat(paused.stdout())
                .contains(
                        "Paused.",
                        "the changes up to the checkpoint at step 10 remain on",
                        leader.name() + " was rebooted");
        assertThat(readHistory(leader)).containsExactly("patch", "boot", "undo");
        assertThat(directory.resolve(leader.name())).doesNotExist();

        leader.exec("rm /var/lib/broken").requireSuccess("repair the host");
        var resumed = runAs(
                        "second", controlPlane.argumentsForRun("resume", paused.runId(), "--from-node", leader.name()))
                .expect(ExitCode.DONE);

        for (var node : fleet.nodes()) {
            assertThat(readHistory(node))
                    .isEqualTo(
                            node.equals(leader)
                                    ? List.of("patch", "boot", "undo", "patch", "boot")
                                    : List.of("patch", "boot"));
            assertThat(node.exec("cat /run/tries").stdout())
                    .as("calls of test_command since the last boot")
                    .startsWith("try\ntry\n");
            assertThat(Files.exists(directory.resolve(node.name())))
                    .as("announced")
                    .isEqualTo(!node.equals(leader));
        }
        assertThat(resumed.toString()).contains("step 11 (Announce", "was omitted on the controller");
        controlPlane.awaitHealthy();
    }

    @Test
    @Tag("thorough")
    void rebootsOnceIfTheControllerDiesDuringTheReboot() throws InterruptedException {
        var leader = findLeader();
        var second = fleet.nodes().stream()
                .filter(node -> !node.equals(leader))
                .toList()
                .getLast();
        leader.exec("touch /var/lib/broken").requireSuccess("break the host");
        var controller = new CliRunner(directory.resolve("first"))
                .start(withConnection(apply))
                .awaitLine(CliRunner.TIMEOUT, "8/15]", "reboot");
        second.exec(Duration.ofMinutes(1), "until [ -e /var/lib/runbook/lock/reboot ]; do sleep 0.05; done")
                .requireSuccess("wait for the reboot request");
        controller.signal("KILL");
        var run = controller.runId();
        awaitBoot(second);

        runAs("second", controlPlane.argumentsForRun("resume", run, "--from-node", leader.name()))
                .expect(ExitCode.INTERRUPTED);
        var ended = runAs("third", controlPlane.argumentsForRun("rollback", run, "--from-node", second.name()))
                .expect(ExitCode.DONE);

        assertThat(ended.stdout()).contains("Partly applied.", second.name());
        for (var node : fleet.nodes()) {
            assertThat(readHistory(node))
                    .isEqualTo(node.equals(leader) ? List.of("patch", "boot", "undo") : List.of("patch", "boot"));
            assertThat(node.exec("test -e /var/lib/runbook/lock").succeeded())
                    .as("locked")
                    .isFalse();
        }
        controlPlane.awaitHealthy();
    }

    /**
     * Kills the controller after a journal record, and resumes the run from another machine. The property
     * {@code crash.serial} selects the records, as described for {@link CrashPoint#selectByProperty}.
     */
    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> repeatsNoRebootOrCommandAfterTakeover() throws IOException {
        var runbook = Files.writeString(directory.resolve("reboot.yml"), """
            hosts: etcd
            steps:
              - serial: 1
                block:
                  - command:
                      argv: [sh, -c, "echo patch >>/var/lib/history"]
                      undo: [sh, -c, "echo undo >>/var/lib/history"]
                  - reboot:
                  - checkpoint:
            """);
        var arguments = withConnection(List.of("apply", runbook.toString(), "--yes", "--json"));
        var uninterrupted = new CliRunner(directory.resolve("uninterrupted")).run(arguments);
        var points = CrashPoint.parseAll(uninterrupted.expect(ExitCode.DONE).stdout()).stream()
                .filter(CrashPoint::isAfterPlan)
                .toList();
        var hosts = fleet.nodes();
        return CrashPoint.selectByProperty(points, "crash.serial", 8).stream()
                .map(point -> DynamicTest.dynamicTest("resume after " + point, () -> {
                    hosts.forEach(node -> node.exec(": >/var/lib/history").requireSuccess("reset"));
                    var run = new CliRunner(directory.resolve("first-" + point.number()))
                            .runAndKillAfter(point.number(), arguments)
                            .runId();

                    var source = hosts.get(point.number() % hosts.size()).name();
                    runAs(
                                    "second-" + point.number(),
                                    controlPlane.argumentsForRun("resume", run, "--from-node", source))
                            .expect(ExitCode.DONE);

                    assertThat(hosts).map(SerialExternalTest::readHistory).containsOnly(List.of("patch", "boot"));
                }));
    }

    private static void awaitBoot(TestClusterNode node) throws InterruptedException {
        var deadline = Instant.now().plus(Duration.ofMinutes(2));
        while (!hasBooted(node)) {
            assertThat(Instant.now()).as("%s has rebooted", node.name()).isBefore(deadline);
            Thread.sleep(500);
        }
    }

    private static boolean hasBooted(TestClusterNode node) {
        try {
            return node.exec("grep -q boot /var/lib/history && systemctl is-active ssh")
                    .succeeded();
        } catch (TestClusterException | DockerException restarting) {
            // Commands fail while the container restarts.
            return false;
        }
    }

    private TestClusterNode findLeader() {
        return fleet.nodes().stream()
                .filter(node ->
                        fleet.runEtcdctl(node, "endpoint", "status").stdout().contains(", true, false,"))
                .findFirst()
                .orElseThrow();
    }

    private List<String> withConnection(List<String> command) {
        return Stream.concat(command.stream(), controlPlane.connectionArguments(LoginAccount.ROOT).stream())
                .toList();
    }

    /** Runs the CLI with a state directory of its own, as on a separate machine. */
    private CliResult runAs(String machine, List<String> arguments) {
        var result = new CliRunner(directory.resolve(machine)).runTrustingStoredPlan(arguments);
        System.out.println(result);
        return result;
    }

    private static List<String> readHistory(TestClusterNode node) {
        return node.exec("cat /var/lib/history").stdout().lines().toList();
    }
}
