package dev.runbook.cli.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.Poller;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Tests that an inventory discovered from one host or from a snapshot works like a handwritten inventory. */
@Tag("fleet")
@Tag("kubernetes")
@ExtendWith(FleetGuard.class)
@ResourceLock(ControlPlanes.STACKED_FLEET)
@Tag("thorough")
class DiscoverStackedTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path directory;

    @Test
    void discoversCompleteInventoryFromHostOrSnapshot() throws IOException {
        var controlPlane = ControlPlanes.stacked();
        controlPlane.awaitHealthy();
        var program = new CliRunner(directory.resolve("state"));
        var snapshot = controlPlane.backUp(program, directory.resolve("backup.db"), LoginAccount.ROOT);
        var first = controlPlane.fleet().nodes().getFirst();
        var login = List.of(
                "--known-hosts",
                controlPlane.fleet().directory().resolve("known_hosts").toString(),
                "--private-key",
                controlPlane.fleet().directory().resolve("id_ed25519").toString());

        var fromHost = discover(program, login, "root@" + first.address());
        var fromSnapshot = discover(program, login, "--from", snapshot.toString(), "-e", "ansible_user=root");

        assertThat(program.run(concat(
                                List.of("doctor", "--json", "--duration", "0s", "-i", fromHost.toString()), login))
                        .stdout())
                .contains("Members with a leader: 3 of 3")
                .doesNotContain("inventory-mismatch");
        // The pre-flight checks reject an inventory that omits a member or an API server, or puts one in the wrong
        // group.
        for (var inventory : List.of(fromHost, fromSnapshot)) {
            var plan = List.of(
                    "plan",
                    CliRunner.shippedRunbook("restore.yml").toString(),
                    "-i",
                    inventory.toString(),
                    "-e",
                    "snapshot=" + snapshot);
            program.run(concat(plan, login)).expect(ExitCode.DONE);
            for (var node : controlPlane.fleet().nodes()) {
                assertThat(inventory).content().contains(node.name() + ":", node.address());
            }
        }
    }

    /**
     * The first host lists only itself, so without its data it forms a second cluster with the same cluster ID.
     * The shared cluster cannot be used, because a restore rewrites its --initial-cluster.
     */
    @Test
    void refusesRestoreFromFirstHostThatStartedAnew() {
        try (var fleet = TestCluster.startWithStackedEtcd(3)) {
            var controlPlane = ControlPlane.stacked(fleet);
            var first = fleet.node("cp1");
            var operator = new SingleHostOperator(fleet, directory.resolve("state"));
            var before = controlPlane.writeUniqueObject("before");
            var snapshot = controlPlane.backUp(
                    new CliRunner(operator.state()), directory.resolve("backup.db"), LoginAccount.ROOT);
            var after = controlPlane.writeUniqueObject("after");
            first.exec("mv /etc/kubernetes/manifests/etcd.yaml /root").requireSuccess("stop etcd");
            Poller.pollUntil(
                    "the exit of etcd",
                    TIMEOUT,
                    () -> first.exec("grep -lsx etcd /proc/[0-9]*/comm")
                            .stdout()
                            .strip());
            first.exec("rm -r /var/lib/etcd/member").requireSuccess("delete the data");

            assertThat(operator.run(first, "doctor", "--duration=0s")
                            .expect(ExitCode.CHANGES)
                            .stdout())
                    .contains("cp1", "etcd.yaml");

            first.exec("mv /root/etcd.yaml /etc/kubernetes/manifests").requireSuccess("start etcd");
            Poller.pollUntil(
                    "the new data",
                    TIMEOUT,
                    () -> first.exec("test -d /var/lib/etcd/member/wal || echo no log")
                            .stdout()
                            .strip());

            assertThat(operator.run(first, "doctor", "--duration=0s")
                            .expect(ExitCode.CHANGES)
                            .stdout())
                    .contains("cp2", "cp3");
            var refusal = operator.run(first, "apply", "restore", "-y", "-e", "snapshot=" + snapshot);
            assertThat(refusal.expect(ExitCode.PREFLIGHT).stderr())
                    .contains("member cp2 serves outside", "member cp3 serves outside");

            operator.follow(refusal, "belong to one cluster").expect(ExitCode.DONE);
            assertThat(controlPlane.objectPresence(before)).isEqualTo(controlPlane.sameForAllNodes(true));
            assertThat(controlPlane.objectPresence(after)).isEqualTo(controlPlane.sameForAllNodes(false));
        }
    }

    private Path discover(CliRunner program, List<String> login, String... source) throws IOException {
        var file = Files.createTempDirectory(directory, "found").resolve("inventory.yml");
        var arguments = new ArrayList<>(List.of("inventory", "discover", "--to", file.toString()));
        arguments.addAll(List.of(source));
        program.run(concat(arguments, login)).expect(ExitCode.DONE);
        return file;
    }

    private static List<String> concat(List<String> arguments, List<String> extraArguments) {
        var all = new ArrayList<>(arguments);
        all.addAll(extraArguments);
        return all;
    }
}
