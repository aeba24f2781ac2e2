package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades a cluster by one minor version while a client writes, with a failed first attempt. Then upgrades to a later
 * patch version and reverts that upgrade.
 */
@Tag("fleet")
@Tag("thorough")
class UpgradeExternalTest {
    private static final Path RUNBOOK = CliRunner.shippedRunbook("upgrade-etcd.yml");

    @TempDir
    private Path directory;

    @Test
    void keepsAllMembersOnSameVersionThroughUpgradeAndRevert() throws IOException {
        var binaries = EtcdTestBinaries.extract(DebianSuite.TRIXIE, directory);
        var members = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.BOOKWORM, 3));
        try (var fleet = members.fleet()) {
            members.awaitHealthy();
            var program = new CliRunner(directory.resolve("state"));
            var nodes = fleet.nodes();
            var writes = NumberedKeyWriter.startOn(nodes.getFirst(), nodes.get(1), nodes.getLast());
            var upgrade = members.applyArguments(
                    RUNBOOK,
                    LoginAccount.OPS,
                    "version=" + DebianSuite.TRIXIE.etcdVersion(),
                    "-e",
                    "binaries=" + binaries);

            // Make the last member fail to start with the new version.
            nodes.getLast()
                    .exec("""
                        mkdir -p /run/systemd/system/etcd.service.d
                        cat >/run/systemd/system/etcd.service.d/refuses.conf <<'END'
                        [Service]
                        ExecStartPre=/bin/sh -c '! /usr/bin/etcd --version | grep -qF %s'
                        END
                        systemctl daemon-reload
                        """.formatted(DebianSuite.TRIXIE.etcdVersion()))
                    .requireSuccess("prevent the new version from starting");
            program.run(upgrade).expect(ExitCode.ROLLED_BACK);
            assertThat(EtcdTestBinaries.readVersions(members))
                    .isEqualTo(members.sameForAllNodes(DebianSuite.BOOKWORM.etcdVersion()));

            nodes.getLast()
                    .exec("rm /run/systemd/system/etcd.service.d/refuses.conf; systemctl daemon-reload")
                    .requireSuccess("allow the new version to start");
            var done = program.run(upgrade).expect(ExitCode.DONE);

            assertThat(program.run(members.argumentsForRun("revert", done.runId()))
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("[no-downgrade]", "-e version=3.4.23 -e retained_by=" + done.runId());

            var patched = program.run(members.applyArguments(
                            RUNBOOK,
                            LoginAccount.OPS,
                            "version=" + DebianSuite.FORKY.etcdVersion(),
                            "-e",
                            "binaries=" + EtcdTestBinaries.extract(DebianSuite.FORKY, directory)))
                    .expect(ExitCode.DONE);
            assertThat(EtcdTestBinaries.readVersions(members))
                    .isEqualTo(members.sameForAllNodes(DebianSuite.FORKY.etcdVersion()));
            program.run(members.argumentsForRun("revert", patched.runId())).expect(ExitCode.DONE);
            program.run(members.argumentsForRun("resume", patched.runId())).expect(ExitCode.ROLLED_BACK);
            assertThat(writes.stop()).isPositive();
            System.out.println("longest pause of writes: " + writes.longestPause() + " s");
            assertThat(EtcdTestBinaries.readVersions(members))
                    .isEqualTo(members.sameForAllNodes(DebianSuite.TRIXIE.etcdVersion()));
            assertThat(done.stdout()).contains("runs etcd 3.5.16 with cluster version 3.5");
            var again = new ArrayList<>(upgrade);
            again.add("-v");
            assertThat(program.run(again).expect(ExitCode.DONE).stdout()).contains("the member already runs 3.5.16");
        }
    }
}
