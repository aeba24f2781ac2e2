package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.NodeFiles;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests restores of systemd-managed members with injected faults and external interference. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before every test
public class FaultsExternalTest {
    private static final String PREPARE = "Restore the snapshot to a new directory on every member";
    private static final String EDIT = "Write the full member list into every member's configuration";
    private static final String STOP_API = "Stop every API server, controller-manager and scheduler";
    private static final String START = "Start every member";
    private static final String VERIFY = "Verify the restored cluster";
    private static final String DATABASE = "/var/lib/etcd/default/member/snap/db";

    private FaultTestHarness harness;

    @BeforeAll
    void start(@TempDir Path directory) {
        harness = FaultTestHarness.create(ControlPlanes.external(DebianSuite.TRIXIE), directory);
    }

    public static Stream<InjectedFault> everyFault() {
        return Stream.concat(Stream.of(corruptDatabaseFault(), editedConfigurationFault()), moreFaults());
    }

    private static InjectedFault editedConfigurationFault() {
        return InjectedFault.inStep(
                        "an operator edits the configuration",
                        "etcd1",
                        EDIT,
                        "cp -p /etc/default/etcd /root/ && echo '# mine' >>/etc/default/etcd",
                        EDIT,
                        "has changed since the plan was created")
                .withRepairScript(
                        "tail -n 1 /etc/default/etcd | grep -qx '# mine'; cp -p /root/etcd /etc/default/etcd");
    }

    private static InjectedFault corruptDatabaseFault() {
        return InjectedFault.inStep(
                        "a restored database is corrupt",
                        "etcd3",
                        START,
                        "dd if=/dev/urandom of=" + DATABASE + " bs=4096 count=8 conv=notrunc",
                        START,
                        "gave up waiting until etcd.service is active")
                .withTimeout(START, "20s");
    }

    /**
     * Returns additional faults to inject during a restore, such as an etcdutl failure. Other tests already cover the
     * rollback paths that these faults exercise.
     */
    private static Stream<InjectedFault> moreFaults() {
        return Stream.of(
                InjectedFault.inStep(
                                "etcdutl fails halfway",
                                "etcd2",
                                PREPARE,
                                "true",
                                PREPARE,
                                "halfway",
                                "etcdutl",
                                "status:  9")
                        .withSetupScript("""
                            mv /usr/bin/etcdutl /usr/bin/etcdutl.real
                            cat >/usr/bin/etcdutl <<'E'
                            #!/bin/sh
                            [ "$1" = snapshot ] || exec etcdutl.real "$@"
                            for each; do case $each in --data-dir=*) mkdir -p "${each#*=}/member/snap" ;; esac; done
                            echo 'halfway' >&2
                            exit 9
                            E
                            chmod 755 /usr/bin/etcdutl\
                            """)
                        .withRepairScript("mv /usr/bin/etcdutl.real /usr/bin/etcdutl"),
                InjectedFault.inStep(
                                "a byte of a restored value is wrong",
                                // Inject the fault on the host that compares all members, so that no other host can
                                // report the mismatch first.
                                "etcd1",
                                START,
                                "LC_ALL=C sed -i 's/\"right\"/\"wrong\"/' " + DATABASE,
                                VERIFY,
                                "KV hash")
                        .withTimeout(VERIFY, "12s"));
    }

    @Test
    @Tag("smoke")
    void rollsBackRestoreWhenMemberFailsToStart(@TempDir Path directory) throws IOException {
        try (var hosts = HardenedHosts.create(harness.controlPlane().fleet(), directory)) {
            var options = new ArrayList<>(hosts.connectionArguments());
            options.addAll(List.of("-e", "allow=sudo-io-log"));
            var result = harness.assertFailsAndRollsBack(corruptDatabaseFault(), directory, options);
            assertThat(result.stderr()).contains("warning[sudo-command-timeout]");
            assertThat(hosts.countLoginsAtJumpHost()).isEqualTo(1);

            var program = new CliRunner(directory.resolve("state"));
            var plan = new ArrayList<>(List.of("plan", "restore", "-e", "snapshot=" + harness.snapshot()));
            plan.addAll(hosts.connectionArguments());
            assertThat(program.run(plan).expect(ExitCode.PREFLIGHT).stderr())
                    .contains("error[sudo-io-log]", "log_input");
            var doctor = new ArrayList<>(List.of("doctor", "--duration", "0s"));
            doctor.addAll(hosts.connectionArguments());
            assertThat(program.run(doctor).expect(ExitCode.CHANGES).stdout())
                    .contains("log_input", "restores are refused");

            assertDoctorKeepsKeysOutOfOutputLog(program, doctor);
        }
    }

    private void assertDoctorKeepsKeysOutOfOutputLog(CliRunner program, List<String> doctor) {
        var nodes = harness.controlPlane().fleet().nodes();
        var search = "find /var/log/sudo-io -name stdout -exec zcat -f {} + | grep -ac 'PRIVATE KEY-----' || :";
        nodes.forEach(
                node -> node.exec("rm -r /var/log/sudo-io; sed -i 's/log_input/!log_output/' /etc/sudoers.d/hardened")
                        .requireSuccess("record nothing"));
        for (var node : nodes) {
            node.exec("sed -i 's/!log_output/log_output/' /etc/sudoers.d/hardened")
                    .requireSuccess("record the output");

            // The first round has one such host among hosts that are examined completely.
            if (node.equals(nodes.getFirst()) || node.equals(nodes.getLast())) {
                var skipped = program.run(doctor).expect(ExitCode.CHANGES).stdout();

                assertThat(node.exec(search).stdout()).as("keys in the log").isEqualTo("0\n");
                assertThat(skipped)
                        .startsWith("Unknown: most checks were skipped on "
                                + nodes.getFirst().name())
                        .contains("Running: etcd.", "Not checked", "-e allow=sudo-io-log")
                        .doesNotContain("Cause 1", "Warning 2");
            }
        }
        var accepted = new ArrayList<>(doctor);
        accepted.addAll(List.of("-e", "allow=sudo-io-log"));

        assertThat(program.run(accepted).expect(ExitCode.DONE).stdout()).startsWith("Healthy");
        assertThat(nodes.getFirst().exec(search).stdout()).as("keys in the log").isNotEqualTo("0\n");
    }

    @Test
    void rollsBackRestoreAndKeepsEditOfOperator(@TempDir Path directory) {
        harness.assertFailsAndRollsBack(editedConfigurationFault(), directory);
    }

    @Test
    void rollsBackEveryHostWhenDataCannotBeSwitched(@TempDir Path directory) {
        harness.assertFailsAndRollsBack(
                FaultsStackedTest.takenPathForOldData("etcd2", "/var/lib/etcd/default"), directory);
    }

    @ParameterizedTest
    @MethodSource("moreFaults")
    @Tag("thorough")
    void rollsBackRestoreAfterEachInjectedFault(InjectedFault fault, @TempDir Path directory) {
        harness.assertFailsAndRollsBack(fault, directory);
    }

    /**
     * The pre-flight checks report the full disk and block the run. If the operator overrides the check, the run fails
     * on the same host and is rolled back.
     */
    @Test
    @Tag("thorough")
    void rollsBackRestoreWhenDiskIsFull(@TempDir Path directory) {
        var node = harness.controlPlane().fleet().node("etcd2");
        harness.controlPlane().awaitSettled();
        node.exec(moveToSmallDiskScript()).requireSuccess("move the data to a small disk");
        try {
            harness.controlPlane().awaitHealthy();
            var tree = NodeFiles.of(harness.controlPlane());
            var refused = new CliRunner(directory.resolve("refused"))
                    .run(harness.controlPlane()
                            .applyArguments(
                                    CliRunner.shippedRunbook("restore.yml"),
                                    LoginAccount.ROOT,
                                    "snapshot=" + harness.snapshot()))
                    .expect(ExitCode.PREFLIGHT);
            assertThat(refused.stderr())
                    .contains("etcd2", "[no-space]", "MiB free")
                    .doesNotContainPattern("etcd[13](, \\w+)*: error");
            tree.assertUnchanged(harness.controlPlane());

            harness.assertFailsAndRollsBack(noSpaceFault(), directory);
        } finally {
            node.exec(moveToOriginalDiskScript()).requireSuccess("move the data back");
        }
        harness.controlPlane().awaitHealthy();
    }

    private static InjectedFault noSpaceFault() {
        return InjectedFault.inStep("the disk is full", "etcd2", PREPARE, "true", PREPARE, "o space left on device")
                .withRunbook(text -> text.replace(
                        "snapshot: '{{ inputs.snapshot }}'\n      allow: '{{ inputs.allow }}'",
                        "snapshot: '{{ inputs.snapshot }}'\n      allow: [no-space]"));
    }

    /** Returns a fault that moves the data to a small disk before the run, and back to the original disk afterwards. */
    public static InjectedFault diskFull() {
        return noSpaceFault().withSetupScript(moveToSmallDiskScript()).withRepairScript(moveToOriginalDiskScript());
    }

    /**
     * Returns a script that moves the etcd data to a disk that has no room for a second copy. etcd preallocates 64 MB
     * for its WAL.
     */
    private static String moveToSmallDiskScript() {
        return """
            set -eu
            systemctl stop etcd
            mkdir -p /root/small
            mount -t tmpfs -o size=150m tmpfs /root/small
            cp -a /var/lib/etcd/default /root/small/
            chown --reference=/var/lib/etcd /root/small
            chmod --reference=/var/lib/etcd /root/small
            mount --move /root/small /var/lib/etcd
            systemctl start etcd
            """;
    }

    private static String moveToOriginalDiskScript() {
        return """
            set -eu
            systemctl stop etcd
            cp -a /var/lib/etcd/default /root/current
            umount /var/lib/etcd
            rm -rf /var/lib/etcd/default
            mv /root/current /var/lib/etcd/default
            systemctl start etcd
            """;
    }

    /** The SSH sessions are killed and sshd is down for a few seconds. The restore must continue automatically. */
    @Test
    @Tag("thorough")
    void continuesRestoreAfterTemporarySshOutage(@TempDir Path directory) {
        var node = harness.controlPlane().fleet().node("etcd3");
        harness.assertCompletes(harness.runbook(), directory, running -> {
            running.awaitStep("stop-etcd");
            node.exec("systemctl stop ssh; pkill -9 -f '^sshd(-session)?: '; systemd-run -q --on-active=8"
                            + " systemctl start ssh")
                    .requireSuccess("stop sshd");
        });
    }

    /**
     * A host that loses power while its member is stopped reboots with the member still stopped, and is rolled back
     * from that state.
     */
    @Test
    @Tag("thorough")
    void rollsBackRestoreWhenHostLosesPower(@TempDir Path directory) {
        var node = harness.controlPlane().fleet().node("etcd2");
        harness.assertRollsBack(harness.runbook(), directory, running -> {
            running.awaitStep("start-etcd");
            node.kill();
            node.start();
        });
    }

    /** A second run is rejected while the first run is active. The first run is then interrupted and rolled back. */
    @Test
    void rejectsConcurrentRunAndRollsBackFirstRunOnInterrupt(@TempDir Path directory) {
        var slow = harness.runbook().insertBefore(STOP_API, """
            - name: Keep the run active
              command: {argv: [sleep, "240"], read_only: true}
            """);
        harness.assertProcessRollsBack(slow, directory, running -> {
            running.awaitStep("command");
            var second = new CliRunner(directory.resolve("second"))
                    .run(harness.controlPlane()
                            .applyArguments(
                                    CliRunner.shippedRunbook("backup.yml"),
                                    LoginAccount.ROOT,
                                    "to=" + directory.resolve("second.db")))
                    .expect(ExitCode.PREFLIGHT);
            assertThat(second.stdout())
                    .contains("Not started.", "etcd1", "etcd2", "etcd3", "locked by run", "runbook rollback ");
            running.interrupt();
        });
    }

    @Test
    void stopsImmediatelyOnSecondInterruptAndRollsBackLater(@TempDir Path directory) {
        harness.controlPlane().awaitSettled();
        var before = ControlPlaneState.of(harness.controlPlane());

        var stopped = harness.runProcessWithInterference(
                harness.runbook(),
                running -> {
                    running.awaitStep("stop-etcd")
                            .interrupt()
                            .awaitLine(Duration.ofSeconds(15), "again to stop immediately");
                    running.interrupt();
                },
                ExitCode.INTERRUPTED,
                directory);

        assertThat(stopped.stderr()).contains("runbook rollback " + stopped.runId());
        assertThat(ControlPlaneState.readLocks(harness.controlPlane()).values())
                .allMatch(holder -> holder.contains(stopped.runId()));
        var rolledBack = new CliRunner(directory.resolve("state"))
                .run(
                        "rollback",
                        stopped.runId(),
                        "-y",
                        "--known-hosts",
                        harness.controlPlane()
                                .fleet()
                                .directory()
                                .resolve("known_hosts")
                                .toString())
                .expect(ExitCode.DONE);
        assertThat(rolledBack.stdout()).contains("All hosts were rolled back to their original state");
        before.assertUnchanged(harness.controlPlane());
    }
}
