package dev.runbook.cli.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Follows the commands that {@code history} and {@code doctor} print, on members under systemd. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class PointInTimeExternalTest {
    private static final String DATA = "/var/lib/etcd/default";

    /** Writes until the members die, and records each key only after its write was acknowledged. */
    private static final String WRITER = """
        cd /etc/etcd/pki; n=0; : >/run/acknowledged
        while n=$((n + 1)); etcdctl --cacert ca.crt --cert healthcheck-client.crt --key healthcheck-client.key \\
            --endpoints https://127.0.0.1:2379 --command-timeout 30s put point/$n value; do echo point/$n >>/run/acknowledged; done
        """;

    @TempDir
    private Path directory;

    @Test
    void recoversEveryAcknowledgedWriteAndThenAnEarlierPoint() throws IOException {
        recoverTwice(DebianSuite.TRIXIE);
    }

    @Test
    @Tag("thorough")
    void recoversOnEtcd34() throws IOException {
        recoverTwice(DebianSuite.BOOKWORM);
    }

    private void recoverTwice(DebianSuite suite) throws IOException {
        var cluster = ControlPlanes.external(suite);
        var fleet = cluster.fleet();
        var first = fleet.nodes().getFirst();
        cluster.awaitHealthy();
        var shell = new OperatorShell(directory);
        shell.define("HOSTS", String.join(" ", cluster.connectionArguments(LoginAccount.ROOT)));
        fleet.putKey("point/in-backup", "value");
        shell.writeFile(
                "store.yml",
                "hosts: etcd\nsteps:\n  - snapshot: {to: '"
                        + directory.resolve("store").toUri() + "', allow: [backup-not-encrypted]}\n");
        shell.run("runbook apply store.yml HOSTS");
        fleet.putKey("point/after-backup", "canary-value");
        long beforeDeletion = cluster.revision();
        var serving = shell.runRejected(
                "runbook apply restore HOSTS -e snapshot=store -e until=latest", "cluster-accepts-writes");
        assertThat(serving.toString()).contains("stop etcd on every member", "-e until=" + beforeDeletion);
        // The followers accept writes even if the leader cannot be queried. Rule 0 would deliver local packets first.
        var leader = fleet.nodes().stream()
                .filter(node -> fleet.runEtcdctl(node, "endpoint", "status")
                        .stdout()
                        .split(", ", -1)[4]
                        .equals("true"))
                .findFirst()
                .orElseThrow();
        leader.exec("ip rule add priority 10 lookup local && ip rule del priority 0"
                        + " && ip rule add priority 5 ipproto 6 dport 2379 prohibit")
                .requireSuccess("block the client port");
        try {
            shell.runRejected(
                    "runbook apply restore HOSTS -e snapshot=store -e until=latest", "cluster-accepts-writes");
        } finally {
            leader.exec("ip rule del priority 5 && ip rule add priority 0 lookup local && ip rule del priority 10")
                    .requireSuccess("open the client port");
        }
        fleet.runEtcdctl(first, "del", "--prefix", "point/").requireSuccess("delete the keys");

        first.exec("rm -f /run/acknowledged; (" + WRITER
                        + ") >/dev/null 2>&1 & until grep -qs point/10 /run/acknowledged; do sleep 0.1; done")
                .requireSuccess("start the writer");
        cluster.mapNodes(node -> node.exec("shred -n 0 -z " + DATA
                        + "/member/snap/db; systemctl kill -s KILL etcd; systemctl stop etcd; shred -n 0 -z " + DATA
                        + "/member/snap/db")
                .requireSuccess("destroy the database"));
        // A write that is still waiting must not reach the restored cluster.
        first.exec("pkill -x etcdctl || [ $? = 1 ]").requireSuccess("stop the writer");
        var diagnosis = shell.run("runbook doctor HOSTS --backups store", ExitCode.CHANGES);
        var acknowledged = first.exec("cat /run/acknowledged")
                .requireSuccess("read the acknowledged keys")
                .lines()
                .toList();
        assertThat(OperatorShell.findCommand(diagnosis, "runbook apply restore"))
                .endsWith("until=latest");
        var restored = shell.follow(diagnosis, "runbook apply restore");
        assertThat(listKeys(fleet)).containsAll(acknowledged).doesNotContain("point/in-backup");

        var refused =
                shell.runRejected("runbook apply restore HOSTS -e snapshot=store -e until=latest", "point-unreachable");
        assertThat(refused.toString())
                .contains("no member of the current cluster uses that log", "Reachable: revisions");
        var history = shell.run("runbook history HOSTS --from store");
        assertThat(history.stdout()).contains("point/after-backup and 1 other key deleted", "until=" + beforeDeletion);
        var corrected = shell.follow(history, "runbook apply restore");
        assertThat(corrected.toString())
                .contains(
                        "[log-was-replaced]",
                        "last change kept: point/after-backup written",
                        "first change dropped: point/after-backup deleted");
        assertThat(corrected.stdout()).containsOnlyOnce("Plan for run").containsOnlyOnce("Done.");
        assertThat(listKeys(fleet)).containsExactly("point/after-backup", "point/in-backup");

        assertThat(List.of(restored, history, corrected).toString()).doesNotContain("canary-value");
        assertThat(shell.run("find state -name '*.wal' -o -name '*.unverified'").stdout())
                .isEmpty();
        fleet.runEtcdctl(first, "del", "--prefix", "point/").requireSuccess("delete the keys");

        var withoutBackup = shell.run("runbook history HOSTS");
        assertThat(withoutBackup.stdout()).doesNotContain("snapshot=BACKUPS");
        assertThat(first.exec(OperatorShell.findCommand(withoutBackup, "get --rev="))
                        .requireSuccess("read the old values"))
                .contains("point/after-backup\ncanary-value", "point/in-backup\nvalue");
    }

    private static List<String> listKeys(TestCluster fleet) {
        return fleet.runEtcdctl(fleet.nodes().getLast(), "get", "--prefix", "point/", "--keys-only")
                .requireSuccess("list the keys")
                .lines()
                .filter(key -> !key.isEmpty())
                .toList();
    }
}
