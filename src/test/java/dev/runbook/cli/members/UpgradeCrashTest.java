package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.CrashPoint;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.Login;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** An upgrade by a MINOR whose controller is killed, at 20 records: every member has the new release at the end, or none. */
@Tag("fleet")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
class UpgradeCrashTest {
    private static final int POINTS = 20;

    @TempDir
    private Path folder;

    @Test
    void allMembersHaveOneRelease() throws IOException {
        var programs = EtcdPrograms.of(DebianSuite.TRIXIE, folder);
        var members = new ControlPlane(Fleet.external(DebianSuite.BOOKWORM, 3), "restore-external.yml");
        try (var _ = members.fleet()) {
            members.onEach(node -> node.exec("mkdir /root/old; cp /usr/bin/etcd /usr/bin/etcdctl /root/old/")
                    .require("keep the old release"));
            var upgrade = members.apply(
                    Program.shipped("upgrade-etcd.yml"),
                    Login.ROOT,
                    "version=" + DebianSuite.TRIXIE.etcdVersion(),
                    "-e",
                    "programs=" + programs,
                    "--json");
            var whole = new Program(folder.resolve("whole")).run(upgrade).expect(ExitCode.DONE);
            var points = CrashPoint.of(whole.stdout()).stream()
                    .filter(CrashPoint::isAfterPlan)
                    .toList();
            var sample = CrashPoint.sample(points, POINTS);
            for (int number = 0; number < sample.size(); number++) {
                anew(members);
                var point = sample.get(number);
                var program = new Program(folder.resolve("point-" + number));
                var run = program.killedAfter(point.number(), upgrade).run();
                boolean back = number % 2 == 1 && !point.isAfterCommit(points);
                var ended = program.run(members.onRun(back ? "rollback" : "resume", run));
                if (back && ended.exitCode() == ExitCode.INTERRUPTED.number()) {
                    assertThat(ended.stdout()).contains("It cannot be rolled back", "etcd 3.4 can no longer start");
                    ended = program.run(members.onRun("resume", run));
                    back = false;
                }
                ended.expect(ExitCode.DONE);
                System.out.println((back ? "rolled back" : "resumed") + " after " + point);
                assertThat(Set.copyOf(EtcdPrograms.versions(members).values()))
                        .as("after %s", point)
                        .isEqualTo(Set.of((back ? DebianSuite.BOOKWORM : DebianSuite.TRIXIE).etcdVersion()));
                members.awaitHealthy();
            }
        }
    }

    /** A new cluster with the old release. */
    private static void anew(ControlPlane members) {
        for (var command : List.of(
                "systemctl stop etcd; rm -rf /var/lib/etcd/default /usr/bin/.runbook-*; cp /root/old/* /usr/bin/",
                "systemctl start --no-block etcd")) {
            members.onEach(node -> node.exec(command).require(command));
        }
        members.awaitHealthy();
    }
}
