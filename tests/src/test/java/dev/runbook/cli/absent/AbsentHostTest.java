package dev.runbook.cli.absent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Tests a host that loses power during a restore. A second restore then proceeds without that host. When the host is up
 * again, it keeps its old data and stays outside the new cluster until a run restores all hosts.
 */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class AbsentHostTest {
    @TempDir
    private Path directory;

    @Test
    void restoresExternalEtcdWhileOneHostIsDown() {
        assertRestoresWithoutDeadHost(ControlPlanes.external(DebianSuite.TRIXIE));
    }

    @Test
    @Tag("thorough")
    @Tag("kubernetes")
    @ResourceLock(ControlPlanes.STACKED_FLEET)
    void restoresStackedControlPlaneWhileOneHostIsDown() {
        assertRestoresWithoutDeadHost(ControlPlanes.stacked());
    }

    private void assertRestoresWithoutDeadHost(ControlPlane members) {
        var program = new CliRunner(directory.resolve("state"));
        var snapshot = "snapshot=" + members.backUp(program, directory.resolve("before.db"), LoginAccount.ROOT);
        var written = members.writeUniqueObject("after-the-snapshot");
        var dead = members.fleet().nodes().getLast();
        var runbook = CliRunner.shippedRunbook("restore.yml");

        var interrupted = program.start(
                        members.applyArguments(runbook, LoginAccount.ROOT, snapshot, "--lost-node-timeout", "5"))
                .awaitLine(CliRunner.TIMEOUT, "[ 7/", "Switch every member");
        // Suspend the run, so that it cannot finish while Docker is slow to kill the host.
        interrupted.signal("STOP");
        try {
            dead.kill();
        } finally {
            interrupted.signal("CONT");
        }
        var stuck = interrupted.awaitResult(CliRunner.TIMEOUT).expect(ExitCode.STUCK);
        assertThat(stuck.stdout()).contains("runbook apply ... --unreachable " + dead.name());

        var restored = program.run(
                        members.applyArguments(runbook, LoginAccount.ROOT, snapshot, "--unreachable", dead.name()))
                .expect(ExitCode.DONE);
        assertThat(restored.stdout())
                .contains(
                        "2 members agree",
                        "runbook rollback " + stuck.runId(),
                        "runbook apply rejoin",
                        "member=" + dead.name());

        dead.start();
        program.run(members.argumentsForRun("rollback", stuck.runId())).expect(ExitCode.DONE);
        assertStaysOutsideCluster(members, dead, written);

        program.run(members.applyArguments(runbook, LoginAccount.ROOT, snapshot))
                .expect(ExitCode.DONE);
        assertThat(members.objectPresence(written)).isEqualTo(members.sameForAllNodes(false));
        assertThat(members.clusterIds().values())
                .containsOnly(members.clusterIds().get(dead.name()));
    }

    /** The old member has its old data and no leader, so it opens its client port but does not serve requests. */
    private static void assertStaysOutsideCluster(ControlPlane members, TestClusterNode dead, String written) {
        if (!members.isStacked()) {
            dead.exec("systemctl start --no-block etcd").requireSuccess("start etcd");
        }
        dead.exec("until ss -ltn | grep -q 127.0.0.1:2379; do sleep 0.2; done")
                .requireSuccess("wait for the old member");
        var response = members.fleet().runEtcdctl(dead, "get", "--consistency=s", "--command-timeout=2s", written);
        assertThat(response.succeeded())
                .as("a read from the old member succeeds: %s", response)
                .isFalse();
        members.fleet().nodes().stream()
                .filter(node -> node != dead)
                .forEach(node -> assertThat(members.fleet().getValue(node, written))
                        .as("%s", node)
                        .isEmpty());
    }
}
