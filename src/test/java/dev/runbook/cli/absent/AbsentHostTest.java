package dev.runbook.cli.absent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.Login;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * A host loses its power in the middle of a restore, and the next one does without it. When it is up again, it stays outside
 * the new cluster with its old data, until a run restores all of them.
 */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.EXTERNAL_FLEET)
class AbsentHostTest {
    @TempDir
    private Path folder;

    @Test
    void aMemberUnderSystemd() {
        restoresWithoutADeadHost(ControlPlanes.external(DebianSuite.TRIXIE));
    }

    @Test
    @Tag("thorough")
    @Tag("kubernetes")
    @ResourceLock(ControlPlanes.STACKED_FLEET)
    void aStackedControlPlane() {
        restoresWithoutADeadHost(ControlPlanes.stacked());
    }

    private void restoresWithoutADeadHost(ControlPlane members) {
        var program = new Program(folder.resolve("state"));
        var snapshot = "snapshot=" + members.backUp(program, folder.resolve("before.db"), Login.ROOT);
        var written = members.writeNew("after-the-snapshot");
        var dead = members.fleet().nodes().getLast();
        var runbook = Program.shipped(members.restoreRunbook());

        var interrupted = program.start(members.apply(runbook, Login.ROOT, snapshot, "--lost-node-timeout", "5"))
                .awaitLine(Program.LIMIT, "[ 7/", "Switch every member");
        dead.kill();
        var stuck = interrupted.end(Program.LIMIT).expect(ExitCode.STUCK);
        assertThat(stuck.stdout()).contains("runbook apply ... --unreachable " + dead.name());

        var restored = program.run(members.apply(runbook, Login.ROOT, snapshot, "--unreachable", dead.name()))
                .expect(ExitCode.DONE);
        assertThat(restored.stdout())
                .contains(
                        "2 members agree",
                        "runbook rollback " + stuck.run(),
                        "runbook apply rejoin",
                        "member=" + dead.name());

        dead.start();
        program.run(members.onRun("rollback", stuck.run())).expect(ExitCode.DONE);
        staysOutside(members, dead, written);

        program.run(members.apply(runbook, Login.ROOT, snapshot)).expect(ExitCode.DONE);
        assertThat(members.have(written)).isEqualTo(members.all(false));
        assertThat(members.clusterIds().values())
                .containsOnly(members.clusterIds().get(dead.name()));
    }

    /** It has its old data and no leader, so it opens its client port and answers no client. */
    private static void staysOutside(ControlPlane members, FleetNode dead, String written) {
        if (!members.isStacked()) {
            dead.exec("systemctl start --no-block etcd").require("start etcd");
        }
        dead.exec("until ss -ltn | grep -q 127.0.0.1:2379; do sleep 0.2; done").require("wait for the old member");
        var asked = members.fleet().etcdctl(dead, "get", "--consistency=s", "--command-timeout=2s", written);
        assertThat(asked.succeeded()).as("the old member answers %s", asked).isFalse();
        members.fleet().nodes().stream()
                .filter(node -> node != dead)
                .forEach(node -> assertThat(members.fleet().get(node, written))
                        .as("%s", node)
                        .isEmpty());
    }
}
