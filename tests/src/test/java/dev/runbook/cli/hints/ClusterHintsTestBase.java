package dev.runbook.cli.hints;

import static dev.runbook.cli.testing.OperatorShell.findCommand;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.OperatorShell;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Leases an etcd cluster under systemd for each test, because following a hint often changes the cluster for good. */
@Tag("fleet")
@Tag("thorough")
@SuppressWarnings("NullAway.Init") // Each test calls startCluster first.
abstract class ClusterHintsTestBase {
    @TempDir
    Path directory;

    OperatorShell shell;
    TestCluster cluster;

    void startCluster(DebianSuite suite, int members) throws IOException {
        cluster = ControlPlanes.leaseExternal(suite, members);
        shell = new OperatorShell(directory);
        var knownHosts = "    ansible_ssh_common_args: -o UserKnownHostsFile="
                + cluster.directory().resolve("known_hosts");
        shell.writeFile(
                "inventory.yml", Files.readString(cluster.inventory()).replace("  vars:", "  vars:\n" + knownHosts));
        shell.define("INVENTORY", "inventory.yml");
        shell.export("ETCDCTL_ENDPOINTS", "https://" + cluster.node("etcd1").address() + ":2379");
        shell.export("ETCDCTL_CACERT", cluster.directory().resolve("etcd-ca.crt"));
        shell.export("ETCDCTL_CERT", cluster.directory().resolve("etcd-client.crt"));
        shell.export("ETCDCTL_KEY", cluster.directory().resolve("etcd-client.key"));
        cluster.putKey("/registry/configmaps/default/first", "{}");
    }

    @AfterEach
    void removeCluster() {
        cluster.close();
    }

    String runOn(String host, String script) {
        return cluster.node(host).exec(script).requireSuccess(script);
    }

    /** Runs a suggested etcdctl command on the host that the hint names, where no ETCDCTL variables are set. */
    String followOnNamedHost(CliResult printed, String text) {
        var command = findCommand(printed, text);
        var host = Pattern.compile(Pattern.quote(command) + "` on (\\w+)").matcher(printed.toString());
        assertThat(host.find()).as("the hint names a host in%n%s", printed).isTrue();
        return runOn(host.group(1), command);
    }

    /** Runs etcdctl with retries, because etcd rejects membership changes for 5 s after a member has connected. */
    String runEtcdctl(String arguments) {
        return shell.run("for i in $(seq 30); do etcdctl " + arguments + " && exit; sleep 1; done; exit 1")
                .stdout();
    }

    String findMemberId(String name) {
        return shell.run("etcdctl member list | grep ' " + name + ",' | cut -d, -f1")
                .stdout()
                .strip();
    }

    void assertVotingMembers(String... names) {
        assertThat(shell.run("etcdctl endpoint health --cluster >&2; etcdctl member list | awk -F ', ' '{print $3,"
                                + " $6}'")
                        .stdout()
                        .lines())
                .containsExactlyInAnyOrderElementsOf(
                        List.of(names).stream().map(name -> name + " false").toList());
        shell.run("etcdctl put written yes");
    }

    void raiseAlarm(String alarm, String member) {
        shell.run("""
            curl -fsS --noproxy '*' --cacert "$ETCDCTL_CACERT" --cert "$ETCDCTL_CERT" --key "$ETCDCTL_KEY" \\
                -d '{"action": "ACTIVATE", "alarm": "%s", "memberID": "%s"}' "$ETCDCTL_ENDPOINTS/v3/maintenance/alarm"
            """.formatted(alarm, Long.toUnsignedString(Long.parseUnsignedLong(findMemberId(member), 16))));
    }

    /** Writes {@code test.yml}, a runbook for the etcd group. */
    void writeRunbook(String... steps) throws IOException {
        shell.writeFile("test.yml", "name: Test\nhosts: etcd\nsteps:\n  - " + String.join("\n  - ", steps) + "\n");
    }
}
