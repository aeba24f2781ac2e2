package dev.runbook.cli.examples;

import static dev.runbook.cli.examples.ExampleRunner.runOn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.fleet.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Installs etcd on bare hosts, with the certificates that the commands in the README create. */
@Tag("fleet")
class InstallEtcdExampleTest {
    private static final String ETCDCTL =
            "cd /etc/etcd/pki; etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=member.crt"
                    + " --key=member.key --command-timeout=30s ";
    private static final String PROCESS = "systemctl is-enabled etcd; pgrep -x etcd";
    private static final String HOST =
            "dpkg-query -W; cat /etc/passwd /etc/group; find /etc /var/lib/etcd 2>&1 | sort; pgrep -x etcd || :";

    @TempDir
    private Path directory;

    @Test
    void installsClusterThatCanBeBackedUpAndRestored() throws Exception {
        try (var fleet = TestCluster.startBareHosts(3)) {
            createCertificates(fleet);
            install(fleet).expect(ExitCode.DONE);
            var processes = runOnAll(fleet, PROCESS);

            assertThat(install(fleet).expect(ExitCode.DONE).stdout()).contains("0 changed");
            assertThat(runOnAll(fleet, PROCESS)).isEqualTo(processes);

            var snapshot = directory.resolve("backup.db");
            runOn(fleet.node("host1"), ETCDCTL + "put color green");
            apply(fleet, CliRunner.shippedRunbook("backup.yml"), "to=" + snapshot)
                    .expect(ExitCode.DONE);
            runOn(fleet.node("host1"), ETCDCTL + "put color red");
            apply(fleet, CliRunner.shippedRunbook("restore.yml"), "snapshot=" + snapshot)
                    .expect(ExitCode.DONE);

            assertThat(runOnAll(fleet, ETCDCTL + "get color")).containsOnly("color\ngreen\n");
        }
    }

    @Tag("thorough")
    @Test
    void leavesHostsBareWhenSecondMemberFailsToStart() throws Exception {
        try (var fleet = TestCluster.startBareHosts(3)) {
            createCertificates(fleet);
            Files.writeString(directory.resolve("pki/host2.key"), "not a key");
            var before = runOnAll(fleet, HOST);

            assertThat(install(fleet).expect(ExitCode.ROLLED_BACK).stdout())
                    .contains("failed on host2", "(Restart etcd)");

            assertThat(runOnAll(fleet, HOST)).isEqualTo(before);
        }
    }

    private void createCertificates(TestCluster fleet) throws Exception {
        var readme = Files.readString(CliRunner.shippedRunbook("examples/README.md"));
        int start = readme.indexOf("mkdir -m 700 pki");
        var members = fleet.nodes().stream()
                .map(node -> node.name() + "=" + node.address())
                .collect(Collectors.joining(" "));
        var script = readme.substring(start, readme.indexOf("```", start)).replaceFirst("etcd1=[^;]*", members);
        var process = new ProcessBuilder("sh", "-euc", script)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }

    private CliResult install(TestCluster fleet) {
        return apply(fleet, ExampleRunner.resolveExample("install-etcd"), "pki=" + directory.resolve("pki"));
    }

    private CliResult apply(TestCluster fleet, Path runbook, String input) {
        return new CliRunner(directory.resolve("state"))
                .run(
                        "apply",
                        runbook.toString(),
                        "-y",
                        "-e",
                        input,
                        "-i",
                        fleet.inventory().toString(),
                        "--known-hosts",
                        fleet.directory().resolve("known_hosts").toString());
    }

    private static List<String> runOnAll(TestCluster fleet, String script) {
        return fleet.nodes().stream().map(node -> runOn(node, script)).toList();
    }
}
