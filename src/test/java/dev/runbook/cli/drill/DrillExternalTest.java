package dev.runbook.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Login;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Rehearsals beside members that serve. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.EXTERNAL_FLEET)
class DrillExternalTest {
    private static final Path RUNBOOK = Program.shipped("drill.yml");

    /** One that has made the folder, sent the snapshot, restored three members and started two. */
    private static final int MEMBERS_RUN = 3 + 1 + 1 + 3 + 2;

    @TempDir
    private Path folder;

    private static Map<String, String> processes(ControlPlane members) {
        return members.onEach(
                node -> node.exec("systemctl show -P MainPID etcd").require("etcd of " + node.name()));
    }

    @Test
    void theLiveClusterNoticesNothing() throws IOException {
        var members = ControlPlanes.external(DebianSuite.TRIXIE);
        var program = new Program(folder.resolve("state"));
        members.awaitHealthy();
        members.fleet().nodes().getFirst().exec("""
            for key in $(seq 20); do
                head -c 750000 /dev/urandom | base64 -w0 | ETCDCTL_API=3 etcdctl --cacert=/etc/etcd/pki/ca.crt \\
                    --cert=/etc/etcd/pki/healthcheck-client.crt --key=/etc/etcd/pki/healthcheck-client.key \\
                    put "/large/$key"
            done
            """).require("write 20 MB");
        var snapshot = members.backUp(program, folder.resolve("backup.db"), Login.OPS);
        var before = ControlPlaneState.of(members);
        var running = processes(members);

        try (var writers = Writers.on(members)) {
            var alone = writers.take(150);
            var drill = program.run(members.apply(RUNBOOK, Login.OPS, "snapshot=" + snapshot, "--timings"))
                    .expect(ExitCode.DONE);
            var beside = writers.take(1);

            System.out.println(drill.stdout().substring(drill.stdout().indexOf("Proven:")));
            System.out.println("writes before the rehearsal: " + alone);
            System.out.println("writes while it ran:         " + beside);
            assertThat(beside)
                    .allSatisfy((_, written) -> assertThat(written.failed()).isEmpty());
            assertThat(drill.stdout())
                    .contains("3 members agree on cluster, leader and HashKV", " keys at ")
                    .containsPattern("etcd\\d: recovered in \\d+\\.\\d s, from the begin of the transfer to the proof");
        }
        assertThat(Leftovers.on(members)).isEqualTo(members.all(Leftovers.NONE));
        assertThat(processes(members)).isEqualTo(running);
        before.assertUnchanged(members);
    }

    @Test
    @Tag("thorough")
    void aRehearsalWhoseControllerIsLostIsRolledBack() {
        var members = ControlPlanes.external(DebianSuite.FORKY);
        var program = new Program(folder.resolve("state"));
        members.awaitHealthy();
        var snapshot = members.backUp(program, folder.resolve("backup.db"), Login.ROOT);
        var before = ControlPlaneState.of(members);

        var killed =
                program.killedAfter(MEMBERS_RUN, members.apply(RUNBOOK, Login.ROOT, "snapshot=" + snapshot, "--json"));
        assertThat(Leftovers.on(members)).isNotEqualTo(members.all(Leftovers.NONE));
        program.run(members.onRun("rollback", killed.run())).expect(ExitCode.DONE);

        assertThat(Leftovers.on(members)).isEqualTo(members.all(Leftovers.NONE));
        before.assertUnchanged(members);
    }
}
