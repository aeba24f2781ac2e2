package dev.runbook.cli.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.RestoreProof;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.FleetNode;
import dev.runbook.fleet.KubernetesVersion;
import dev.runbook.fleet.Login;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Backup, restore, a restore that fails after its switch, and a lost quorum, on each kind of control plane with each version of
 * etcd. {@code -Dversions=stacked-forky} runs one of them.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class EveryVersionTest {
    /** The last version whose probes of etcd work with etcd 3.4. */
    private static final KubernetesVersion FOR_ETCD_3_4 = new KubernetesVersion(30, 3);

    enum Kind {
        EXTERNAL,
        STACKED;

        private ControlPlane start(DebianSuite etcd) {
            return switch (this) {
                case EXTERNAL -> new ControlPlane(Fleet.external(etcd, 3), "restore-external.yml");
                case STACKED ->
                    new ControlPlane(
                            Fleet.stacked(
                                    etcd == DebianSuite.BOOKWORM ? FOR_ETCD_3_4 : KubernetesVersion.DEFAULT,
                                    etcd,
                                    3,
                                    _ -> {}),
                            "restore.yml");
            };
        }

        /** Its disk is lost, and the member does not come back by itself. */
        private String loseMember() {
            return switch (this) {
                case EXTERNAL -> "systemctl stop etcd; rm -rf /var/lib/etcd/*/member";
                case STACKED -> "systemctl stop kubelet; pkill -KILL -x etcd; rm -rf /var/lib/etcd/member";
            };
        }
    }

    static Stream<Arguments> versions() {
        var wanted = System.getProperty("versions", "");
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(DebianSuite.values()).map(etcd -> Arguments.of(kind, etcd)))
                .filter(each -> (each.get()[0] + "-" + each.get()[1])
                        .toLowerCase(Locale.ROOT)
                        .contains(wanted));
    }

    @ParameterizedTest
    @MethodSource("versions")
    void restoresRollsBackAndSalvages(Kind kind, DebianSuite etcd, @TempDir Path folder) {
        var members = kind.start(etcd);
        try (var _ = members.fleet()) {
            members.awaitHealthy();
            var program = new Program(folder.resolve("state"));
            var before = members.writeNew("before");
            var snapshot = members.backUp(program, folder.resolve("backup.db"), Login.OPS);
            var after = members.writeNew("after");

            rollsBack(members, program, snapshot, folder.resolve("fails"));
            assertThat(members.have(after)).isEqualTo(members.all(true));

            var restored = program.run(
                            members.apply(Program.shipped(members.restoreRunbook()), Login.OPS, "snapshot=" + snapshot))
                    .expect(ExitCode.DONE);
            assertThat(members.have(before)).isEqualTo(members.all(true));
            assertThat(members.have(after)).isEqualTo(members.all(false));
            RestoreProof.predictedIn(restored.stdout()).holdsOn(members);

            salvages(kind, members, program);
        }
    }

    private static void rollsBack(ControlPlane members, Program program, Path snapshot, Path folder) {
        members.awaitSettled();
        var state = ControlPlaneState.of(members);
        var fails = RunbookText.shipped(members.restoreRunbook())
                .before("Verify the restored cluster", """
                    - name: Fail on one host
                      command: {argv: [sh, -c, 'test "$(hostname)" != %s'], read_only: true}
                    """.formatted(
                                members.fleet().nodes().getLast().name()))
                .writeTo(folder);
        program.run(members.apply(fails, Login.OPS, "snapshot=" + snapshot)).expect(ExitCode.ROLLED_BACK);
        state.assertUnchanged(members);
    }

    /** Two of three members have lost their data; what the third one acknowledged is there afterwards. */
    private static void salvages(Kind kind, ControlPlane members, Program program) {
        members.awaitSettled();
        var written =
                Stream.generate(() -> members.writeNew("acknowledged")).limit(5).toList();
        List<FleetNode> lost =
                members.fleet().nodes().subList(1, members.fleet().nodes().size());
        lost.forEach(node -> node.exec(kind.loseMember()).require("lose the member of " + node.name()));

        var arguments = new ArrayList<>(
                List.of("apply", Program.shipped("restore-lost-quorum.yml").toString(), "-y"));
        arguments.addAll(members.target(Login.ROOT));
        program.run(arguments).expect(ExitCode.DONE);

        members.awaitHealthy();
        written.forEach(name -> assertThat(members.have(name)).isEqualTo(members.all(true)));
    }
}
