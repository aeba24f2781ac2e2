package dev.runbook.cli.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.ExpectedRestoreState;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlaneState;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.RunbookText;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.KubernetesVersion;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import dev.runbook.fleet.TestClusterNode;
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
 * Tests four scenarios on every control plane topology with every etcd version: a backup, a restore, a restore that
 * fails after switching to the restored data, and quorum loss. {@code -Dversions=stacked-forky} selects one combination
 * of topology and version. With {@code FLEET_ETCD_BINARIES}, {@code -Detcd.version=3.6.14} names the expected version.
 */
@Tag("fleet")
@Tag("kubernetes")
@Tag("thorough")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
class EveryVersionTest {
    /** The last Kubernetes version whose etcd probes work with etcd 3.4. */
    private static final KubernetesVersion FOR_ETCD_3_4 = new KubernetesVersion(30, 3);

    enum Topology {
        EXTERNAL,
        STACKED;

        private ControlPlane start(DebianSuite etcd) {
            return switch (this) {
                case EXTERNAL -> ControlPlane.external(ControlPlanes.leaseExternal(etcd, 3));
                case STACKED ->
                    ControlPlane.stacked(TestCluster.startWithStackedEtcd(
                            etcd == DebianSuite.BOOKWORM ? FOR_ETCD_3_4 : KubernetesVersion.DEFAULT, etcd, 3, _ -> {}));
            };
        }

        /** Returns a command that deletes the member's data and prevents the member from restarting. */
        private String deleteMemberCommand() {
            return switch (this) {
                case EXTERNAL -> "systemctl stop etcd; rm -rf /var/lib/etcd/*/member";
                case STACKED -> "systemctl stop kubelet; pkill -KILL -x etcd; rm -rf /var/lib/etcd/member";
            };
        }
    }

    static Stream<Arguments> versions() {
        var filter = System.getProperty("versions", "");
        return Stream.of(Topology.values())
                .flatMap(kind -> Stream.of(DebianSuite.values()).map(etcd -> Arguments.of(kind, etcd)))
                .filter(each -> (each.get()[0] + "-" + each.get()[1])
                        .toLowerCase(Locale.ROOT)
                        .contains(filter));
    }

    @ParameterizedTest
    @MethodSource("versions")
    void supportsRestoreRollbackAndQuorumRecoveryOnEveryEtcdVersion(
            Topology kind, DebianSuite etcd, @TempDir Path directory) {
        var members = kind.start(etcd);
        try (var _ = members.fleet()) {
            members.awaitHealthy();
            for (var node : members.fleet().nodes()) {
                assertThat(members.fleet()
                                .runEtcdctl(node, "endpoint", "status")
                                .requireSuccess("read the version of " + node.name()))
                        .contains(", " + System.getProperty("etcd.version", etcd.etcdVersion()) + ", ");
            }
            var program = new CliRunner(directory.resolve("state"));
            var before = members.writeUniqueObject("before");
            var snapshot = members.backUp(program, directory.resolve("backup.db"), LoginAccount.OPS);
            var after = members.writeUniqueObject("after");

            assertFailedRestoreRollsBack(members, program, snapshot, directory.resolve("fails"));
            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(true));

            var restored = program.run(members.applyArguments(
                            CliRunner.shippedRunbook("restore.yml"), LoginAccount.OPS, "snapshot=" + snapshot))
                    .expect(ExitCode.DONE);
            assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
            ExpectedRestoreState.read(program, restored).assertMatches(members);

            assertSalvageRestoresWrites(kind, members, program);
        }
    }

    private static void assertFailedRestoreRollsBack(
            ControlPlane members, CliRunner program, Path snapshot, Path directory) {
        members.awaitSettled();
        var state = ControlPlaneState.of(members);
        var failingRunbook = RunbookText.shipped("restore.yml")
                .insertBefore("Verify the restored cluster", """
                    - name: Fail on one host
                      command: {argv: [sh, -c, 'test "$(hostname)" != %s'], read_only: true}
                    """.formatted(
                                members.fleet().nodes().getLast().name()))
                .writeTo(directory);
        program.run(members.applyArguments(failingRunbook, LoginAccount.OPS, "snapshot=" + snapshot))
                .expect(ExitCode.ROLLED_BACK);
        state.assertUnchanged(members);
    }

    /** Deletes the data of two of three members, and asserts that every write the third acknowledged is restored. */
    private static void assertSalvageRestoresWrites(Topology kind, ControlPlane members, CliRunner program) {
        members.awaitSettled();
        var written = Stream.generate(() -> members.writeUniqueObject("acknowledged"))
                .limit(5)
                .toList();
        List<TestClusterNode> lost =
                members.fleet().nodes().subList(1, members.fleet().nodes().size());
        lost.forEach(
                node -> node.exec(kind.deleteMemberCommand()).requireSuccess("delete the member on " + node.name()));

        var arguments = new ArrayList<>(List.of(
                "apply", CliRunner.shippedRunbook("restore-lost-quorum.yml").toString(), "-y"));
        arguments.addAll(members.connectionArguments(LoginAccount.ROOT));
        program.run(arguments).expect(ExitCode.DONE);

        members.awaitHealthy();
        written.forEach(name -> assertThat(members.objectPresence(name)).isEqualTo(members.sameForAllNodes(true)));
    }
}
