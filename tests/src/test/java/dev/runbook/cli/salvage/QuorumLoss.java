package dev.runbook.cli.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestClusterNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A loss of quorum under systemd. Members are killed right after acknowledging writes that are not yet in any database,
 * and two of the three lack the latest data.
 */
public final class QuorumLoss {
    /**
     * The path of a systemd drop-in that makes etcd write only to the WAL, not to the database. The drop-in also
     * prevents a restart after the member is killed.
     */
    private static final String DROP_IN = "/run/systemd/system/etcd.service.d/lost-quorum.conf";

    private static final String KEEPS_WRITES_IN_LOG = "mkdir -p ${f%/*}; printf '[Service]\\nRestart=no\\nEnvironment="
            + "ETCD_BACKEND_BATCH_INTERVAL=1h ETCD_BACKEND_BATCH_LIMIT=1000000\\n' >$f; systemctl daemon-reload";

    private QuorumLoss() {}

    /** Causes the loss of quorum, and recovers with the runbooks {@code salvage} and {@code restore-lost-quorum}. */
    public static void assertAcknowledgedWritesAreRestored(ControlPlane members, CliRunner program, Path directory) {
        members.awaitHealthy();
        var nodes = members.fleet().nodes();
        var committed = writeKeys(members, nodes.getFirst(), "committed");
        nodes.forEach(node -> runOn(node, KEEPS_WRITES_IN_LOG + "; systemctl restart --no-block etcd"));
        members.awaitHealthy();

        var lost = nodes.get(0);
        var upToDate = nodes.get(1);
        var lagging = nodes.get(2);
        var acknowledged = new ArrayList<>(committed);
        acknowledged.addAll(writeKeys(members, upToDate, "early"));
        kill(lagging);
        acknowledged.addAll(writeKeys(members, upToDate, "late"));
        kill(lost);
        kill(upToDate);
        runOn(lost, "rm -rf /var/lib/etcd/default/member");
        nodes.forEach(node -> runOn(node, "rm $f; systemctl daemon-reload"));
        // Without pre-vote, an isolated member increases its Raft term in every failed election, so a high term does
        // not
        // indicate newer data.
        runOn(lagging, """
            systemctl set-environment ETCD_PRE_VOTE=false
            systemctl start --no-block etcd
            until [ "$(journalctl -o cat "_PID=$(systemctl show -P MainPID etcd)" | grep -c 'became candidate')" -ge 3 ]; do
                sleep 0.5
            done
            systemctl unset-environment ETCD_PRE_VOTE
            """);

        var databaseOnlySnapshot = directory.resolve("alone.db");
        var plan = program.run(members.applyArguments(
                        CliRunner.shippedRunbook("salvage.yml"),
                        LoginAccount.ROOT,
                        "to=" + databaseOnlySnapshot,
                        "-e",
                        "database_only=true",
                        "-e",
                        "survivor=" + upToDate.name()))
                .expect(ExitCode.DONE);
        System.out.println(plan.stdout());
        var inDatabase = program.run("snapshot", "ls", databaseOnlySnapshot.toString())
                .expect(ExitCode.DONE)
                .stdout();
        var missingKeys =
                acknowledged.stream().filter(key -> !inDatabase.contains(key)).toList();
        System.out.println("the database alone lacks " + missingKeys.size() + " of " + acknowledged.size()
                + " acknowledged writes");
        assertThat(missingKeys).isNotEmpty();
        assertThat(inDatabase).contains(committed);

        var arguments = new ArrayList<>(List.of(
                "apply", CliRunner.shippedRunbook("restore-lost-quorum.yml").toString(), "-y", "-v"));
        arguments.addAll(members.connectionArguments(LoginAccount.ROOT));
        var restored = program.run(arguments).expect(ExitCode.DONE);
        System.out.println(restored.stdout());
        assertThat(restored.stdout())
                .contains("copy the member data", "3 members agree on the cluster ID, leader and KV hash")
                .containsPattern(upToDate.name() + " .* 0, selected\n")
                .containsPattern(lagging.name() + " .* [1-9]\\d*\n");
        for (var node : nodes) {
            var keys = members.fleet()
                    .runEtcdctl(node, "get", "--prefix", "lost-quorum/", "--keys-only")
                    .requireSuccess("read the keys of " + node.name());
            assertThat(keys.lines().filter(key -> !key.isEmpty())).containsExactlyInAnyOrderElementsOf(acknowledged);
        }
        members.fleet()
                .runEtcdctl(nodes.getFirst(), "del", "--prefix", "lost-quorum/")
                .requireSuccess("delete the keys");
    }

    /** Writes 20 keys sequentially, waiting for each write to be acknowledged. */
    private static List<String> writeKeys(ControlPlane members, TestClusterNode node, String name) {
        var keys = IntStream.range(0, 20)
                .mapToObj(number -> "lost-quorum/" + name + number)
                .toList();
        keys.forEach(key -> members.fleet().putKey(node, key, "right"));
        return keys;
    }

    private static void kill(TestClusterNode node) {
        runOn(node, "systemctl kill -s KILL etcd; while systemctl is-active -q etcd; do sleep 0.1; done");
    }

    private static void runOn(TestClusterNode node, String sh) {
        node.exec("set -eu; f=" + DROP_IN + "; " + sh).requireSuccess(sh + " on " + node.name());
    }
}
