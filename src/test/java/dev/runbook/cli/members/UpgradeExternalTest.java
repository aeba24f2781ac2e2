package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.Login;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is upgraded by a MINOR while a client writes, at first in vain; then to a later patch release, and back. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class UpgradeExternalTest {
    private static final Path RUNBOOK = Program.shipped("upgrade-etcd.yml");

    @TempDir
    private Path folder;

    @Test
    void everyMemberRunsTheNewReleaseOrTheOldOne() throws IOException {
        var programs = EtcdPrograms.of(DebianSuite.TRIXIE, folder);
        var members = new ControlPlane(Fleet.external(DebianSuite.BOOKWORM, 3), "restore-external.yml");
        try (var fleet = members.fleet()) {
            members.awaitHealthy();
            var program = new Program(folder.resolve("state"));
            var nodes = fleet.nodes();
            var writes = NumberedWrites.on(nodes.getFirst(), nodes.get(1), nodes.getLast());
            var upgrade = members.apply(
                    RUNBOOK, Login.OPS, "version=" + DebianSuite.TRIXIE.etcdVersion(), "-e", "programs=" + programs);

            // The last one does not start with it.
            nodes.getLast()
                    .exec("""
                        mkdir -p /run/systemd/system/etcd.service.d
                        cat >/run/systemd/system/etcd.service.d/refuses.conf <<'END'
                        [Service]
                        ExecStartPre=/bin/sh -c '! /usr/bin/etcd --version | grep -qF %s'
                        END
                        systemctl daemon-reload
                        """.formatted(DebianSuite.TRIXIE.etcdVersion()))
                    .require("refuse the new release");
            program.run(upgrade).expect(ExitCode.ROLLED_BACK);
            assertThat(EtcdPrograms.versions(members)).isEqualTo(members.all(DebianSuite.BOOKWORM.etcdVersion()));

            nodes.getLast()
                    .exec("rm /run/systemd/system/etcd.service.d/refuses.conf; systemctl daemon-reload")
                    .require("accept the new release");
            var done = program.run(upgrade).expect(ExitCode.DONE);

            assertThat(program.run(members.onRun("revert", done.run()))
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("[no-downgrade]", "-e version=3.4.23 -e retained_by=" + done.run());

            var patched = program.run(members.apply(
                            RUNBOOK,
                            Login.OPS,
                            "version=" + DebianSuite.FORKY.etcdVersion(),
                            "-e",
                            "programs=" + EtcdPrograms.of(DebianSuite.FORKY, folder)))
                    .expect(ExitCode.DONE);
            assertThat(EtcdPrograms.versions(members)).isEqualTo(members.all(DebianSuite.FORKY.etcdVersion()));
            program.run(members.onRun("revert", patched.run())).expect(ExitCode.DONE);
            assertThat(writes.stop()).isPositive();
            System.out.println("longest pause of writes: " + writes.longestPause() + " s");
            assertThat(EtcdPrograms.versions(members)).isEqualTo(members.all(DebianSuite.TRIXIE.etcdVersion()));
            assertThat(done.stdout()).contains("runs etcd 3.5.16 in a cluster of version 3.5");
            assertThat(program.run(upgrade).expect(ExitCode.DONE).stdout()).contains("the member runs 3.5.16 already");
        }
    }
}
