package dev.runbook.cli.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Resizes a cluster from five members to three, back to five, then to one, and finally to three different members. A
 * client writes while the cluster is up, and every acknowledged write must be present at each stage.
 */
@Tag("fleet")
@Tag("thorough")
class ClusterSizesExternalTest {
    @TempDir
    private Path directory;

    @Test
    void preservesWritesWhileClusterShrinksAndGrows() throws IOException {
        try (var fleet = ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 5)) {
            var members = ControlPlane.external(fleet);
            var nodes = fleet.nodes();
            members.awaitHealthy();
            var writes = NumberedKeyWriter.startOn(nodes.getFirst());

            run(members, nodes, "remove-member.yml", "member=" + nodes.get(4).name());
            run(
                    members,
                    nodes.subList(0, 4),
                    "remove-member.yml",
                    "member=" + nodes.get(3).name());
            assertThat(listMembers(members)).hasSize(3);

            nodes.subList(3, 5).forEach(ClusterSizesExternalTest::deleteData);
            run(
                    members,
                    nodes.subList(0, 4),
                    "add-member.yml",
                    "member=" + nodes.get(3).name());
            run(members, nodes, "add-member.yml", "member=" + nodes.get(4).name());
            assertThat(listMembers(members)).hasSize(5).allMatch(line -> line.contains("started"));
            long acknowledged = writes.stop();
            assertThat(acknowledged).isPositive();

            var snapshot = "snapshot="
                    + members.backUp(new CliRunner(directory.resolve("state")), snapshotFile(), LoginAccount.ROOT);
            nodes.subList(1, 5).forEach(ClusterSizesExternalTest::deleteData);
            var allowSingleMember = "allow=[\"no-safety-snapshot\", \"member-not-in-inventory\"]";
            run(members, nodes.subList(0, 1), "restore.yml", snapshot, allowSingleMember);
            assertThat(listMembers(members)).hasSize(1);
            assertThat(writes.stop()).isEqualTo(acknowledged);

            deleteData(nodes.getFirst());
            run(members, nodes.subList(2, 5), "restore.yml", snapshot);
            for (var node : nodes.subList(2, 5)) {
                var keys = fleet.runEtcdctl(node, "get", "--prefix", "/numbered/", "--keys-only")
                        .requireSuccess("read the keys of " + node.name());
                assertThat(keys.lines().filter(key -> !key.isEmpty()).count()).isGreaterThanOrEqualTo(acknowledged);
            }
        }
    }

    private Path snapshotFile() {
        return directory.resolve("five.db");
    }

    private void run(ControlPlane members, List<TestClusterNode> nodes, String runbook, String... values)
            throws IOException {
        var arguments = new ArrayList<>(
                List.of("apply", CliRunner.shippedRunbook(runbook).toString(), "-y"));
        arguments.addAll(members.connectionArguments(LoginAccount.ROOT));
        arguments.set(
                arguments.indexOf("-i") + 1, writeInventory(members, nodes).toString());
        List.of(values).forEach(value -> arguments.addAll(List.of("-e", value)));
        new CliRunner(directory.resolve("state")).run(arguments).expect(ExitCode.DONE);
    }

    /** Writes a copy of the test cluster's inventory that contains only the given hosts. */
    private Path writeInventory(ControlPlane members, List<TestClusterNode> nodes) throws IOException {
        var text = Files.readString(members.fleet().inventory(LoginAccount.ROOT));
        for (var node : members.fleet().nodes()) {
            if (!nodes.contains(node)) {
                text = text.replaceAll("(?m)^ +" + node.name() + ":\\n( +(ansible_|etcd_)\\w+: .*\\n)+", "");
            }
        }
        return Files.writeString(directory.resolve("inventory.yml"), text);
    }

    private static List<String> listMembers(ControlPlane members) {
        return members.fleet()
                .runEtcdctl(members.fleet().nodes().getFirst(), "member", "list")
                .requireSuccess("list members")
                .lines()
                .toList();
    }

    private static void deleteData(TestClusterNode node) {
        node.exec("systemctl stop etcd; rm -rf /var/lib/etcd/default")
                .requireSuccess("delete the data of " + node.name());
    }
}
