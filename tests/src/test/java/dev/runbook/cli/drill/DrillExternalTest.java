package dev.runbook.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests restore drills that run next to live members. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.EXTERNAL_FLEET)
class DrillExternalTest {
    private static final Path RUNBOOK = CliRunner.shippedRunbook("drill.yml");

    /**
     * The number of journal records that a restore drill has written once it has created its directory, uploaded the
     * snapshot, restored three members and started two of them.
     */
    private static final int TWO_MEMBERS_STARTED = 3 + 1 + 1 + 3 + 2;

    @TempDir
    private Path directory;

    private static Map<String, String> etcdPids(ControlPlane members) {
        return members.mapNodes(
                node -> node.exec("systemctl show -P MainPID etcd").requireSuccess("etcd of " + node.name()));
    }

    @Test
    void runsRestoreDrillWithoutAffectingLiveCluster() throws IOException {
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        var program = new CliRunner(directory.resolve("state"));
        members.awaitHealthy();
        members.fleet().nodes().getFirst().exec(Duration.ofMinutes(3), """
            for key in $(seq 20); do
                head -c 750000 /dev/urandom | base64 -w0 | ETCDCTL_API=3 etcdctl --cacert=/etc/etcd/pki/ca.crt \\
                    --cert=/etc/etcd/pki/healthcheck-client.crt --key=/etc/etcd/pki/healthcheck-client.key \\
                    --command-timeout=30s put "/large/$key"
            done
            """).requireSuccess("write 20 MB");
        var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.OPS);
        var before = ControlPlaneState.of(members);
        var running = etcdPids(members);

        try (var writers = BackgroundWriters.startOn(members)) {
            var writesBefore = writers.collectResults(150);
            var drill = program.run(
                            members.applyArguments(RUNBOOK, LoginAccount.OPS, "snapshot=" + snapshot, "--timings"))
                    .expect(ExitCode.DONE);
            var writesDuring = writers.collectResults(1);

            System.out.println(drill.stdout().substring(drill.stdout().indexOf("Verified:")));
            System.out.println("writes before the drill: " + writesBefore);
            System.out.println("writes during the drill: " + writesDuring);
            assertThat(writesDuring)
                    .allSatisfy((_, written) -> assertThat(written.failed()).isEmpty());
            assertThat(drill.stdout())
                    .contains("3 members agree on the cluster ID, leader and KV hash", " keys at ")
                    .containsPattern(
                            "etcd\\d: recovered in \\d+\\.\\d s, measured from the start of the transfer to the end of"
                                    + " verification");
        }
        assertThat(DrillLeftovers.findOn(members)).isEqualTo(members.sameForAllNodes(DrillLeftovers.NONE));
        assertThat(etcdPids(members)).isEqualTo(running);
        before.assertUnchanged(members);
    }

    @Test
    @Tag("thorough")
    void rollsBackRestoreDrillAfterControllerIsKilled() {
        var members = ControlPlanes.external(DebianSuite.FORKY);
        var program = new CliRunner(directory.resolve("state"));
        members.awaitHealthy();
        var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
        var before = ControlPlaneState.of(members);

        var killed = program.runAndKillAfter(
                TWO_MEMBERS_STARTED,
                members.applyArguments(RUNBOOK, LoginAccount.ROOT, "snapshot=" + snapshot, "--json"));
        assertThat(DrillLeftovers.findOn(members)).isNotEqualTo(members.sameForAllNodes(DrillLeftovers.NONE));
        program.run(members.argumentsForRun("rollback", killed.runId())).expect(ExitCode.DONE);

        assertThat(DrillLeftovers.findOn(members)).isEqualTo(members.sameForAllNodes(DrillLeftovers.NONE));
        before.assertUnchanged(members);
    }
}
