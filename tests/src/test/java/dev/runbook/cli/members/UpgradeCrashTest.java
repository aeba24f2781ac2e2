package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills the controller at 20 journal records during a minor version upgrade. Afterwards, either all members or none
 * must run the new version.
 */
@Tag("fleet")
@Tag("thorough")
class UpgradeCrashTest {
    private static final int POINTS = 20;

    @TempDir
    private Path directory;

    @Test
    void leavesAllMembersOnSameVersionAfterControllerCrash() throws IOException {
        var binaries = EtcdTestBinaries.extract(DebianSuite.TRIXIE, directory);
        var members = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.BOOKWORM, 3));
        try (var _ = members.fleet()) {
            members.mapNodes(node -> node.exec("mkdir /root/old; cp /usr/bin/etcd /usr/bin/etcdctl /root/old/")
                    .requireSuccess("save the old binaries"));
            var upgrade = members.applyArguments(
                    CliRunner.shippedRunbook("upgrade-etcd.yml"),
                    LoginAccount.ROOT,
                    "version=" + DebianSuite.TRIXIE.etcdVersion(),
                    "-e",
                    "binaries=" + binaries,
                    "--json");
            var uninterrupted = new CliRunner(directory.resolve("uninterrupted"))
                    .run(upgrade)
                    .expect(ExitCode.DONE);
            var points = CrashPoint.parseAll(uninterrupted.stdout()).stream()
                    .filter(CrashPoint::isAfterPlan)
                    .toList();
            var sample = CrashPoint.sample(points, POINTS);
            for (int number = 0; number < sample.size(); number++) {
                recreateCluster(members);
                var point = sample.get(number);
                var program = new CliRunner(directory.resolve("point-" + number));
                var run = program.runAndKillAfter(point.number(), upgrade).runId();
                boolean rollBack = number % 2 == 1 && !point.isAfterCommit(points);
                var result = program.run(members.argumentsForRun(rollBack ? "rollback" : "resume", run));
                if (rollBack && result.exitCode() == ExitCode.INTERRUPTED.number()) {
                    assertThat(result.stdout())
                            .contains("The run cannot be rolled back", "etcd 3.4 can no longer start");
                    result = program.run(members.argumentsForRun("resume", run));
                    rollBack = false;
                }
                result.expect(ExitCode.DONE);
                System.out.println((rollBack ? "rolled back" : "resumed") + " after " + point);
                assertThat(Set.copyOf(EtcdTestBinaries.readVersions(members).values()))
                        .as("after %s", point)
                        .isEqualTo(Set.of((rollBack ? DebianSuite.BOOKWORM : DebianSuite.TRIXIE).etcdVersion()));
                members.awaitHealthy();
            }
        }
    }

    /** Recreates the cluster with the old etcd version. */
    private static void recreateCluster(ControlPlane members) {
        for (var command : List.of(
                "systemctl stop etcd; rm -rf /var/lib/etcd/default /usr/bin/.runbook-*; cp /root/old/* /usr/bin/",
                "systemctl start --no-block etcd")) {
            members.mapNodes(node -> node.exec(command).requireSuccess(command));
        }
        members.awaitHealthy();
    }
}
