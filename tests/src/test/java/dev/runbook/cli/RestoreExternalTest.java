package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests backup, restore and revert on systemd-managed members with the oldest and the newest of the three tested etcd
 * versions. Most other tests use the middle version.
 */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class RestoreExternalTest {
    /** Writes keys until the data directory is replaced, and records the last key that etcd has acknowledged. */
    private static final String START_WRITER = """
        cd /etc/etcd/pki
        data=$(stat -c %i /var/lib/etcd/default/member)
        : >/root/acknowledged
        while name=written-$(date +%s%N) &&
            etcdctl --endpoints https://127.0.0.1:2379 --cacert ca.crt --cert peer.crt --key peer.key put "/registry/configmaps/default/$name" x &&
            [ "$(stat -c %i /var/lib/etcd/default/member)" = "$data" ]; do
            echo "$name" >>/root/acknowledged
            sleep 0.1
        done </dev/null >/dev/null 2>&1 &
        """;

    @TempDir
    private Path directory;

    @Test
    @Tag("smoke")
    void restoresAndRevertsClusterOnOldestEtcdVersion() {
        assertRestoresAndReverts(DebianSuite.BOOKWORM, LoginAccount.SRE);
    }

    @Test
    @Tag("thorough")
    void restoresAndRevertsClusterOnNewestEtcdVersion() {
        assertRestoresAndReverts(DebianSuite.FORKY, LoginAccount.OPS);
    }

    @Test
    void backsUpClusterThatIsDiscoveredFromOneKnownHost() {
        var members = ControlPlanes.external(DebianSuite.BOOKWORM);
        members.awaitHealthy();
        var fleet = members.fleet();
        var program = new CliRunner(directory.resolve("state"));
        Function<Path, CliResult> backUp = knownHosts -> program.run(
                "apply",
                "backup",
                "-y",
                "ops@" + fleet.nodes().getLast().address(),
                "-e",
                "to=" + directory.resolve("backup.db"),
                "--private-key=" + fleet.directory().resolve("id_ed25519"),
                "--known-hosts=" + knownHosts);

        assertThat(backUp.apply(Path.of("/dev/null")).expect(ExitCode.PREFLIGHT).stderr())
                .contains("is not a known host");
        assertThat(directory.resolve("state/inventories")).doesNotExist();

        assertThat(backUp.apply(fleet.directory().resolve("known_hosts"))
                        .expect(ExitCode.DONE)
                        .stderr())
                .contains("etcd1: {ansible_host: ", "etcd2: {ansible_host: ", "etcd3: {ansible_host: ");
        assertThat(directory.resolve("state/inventories")).isDirectoryContaining("glob:**.yml");
        assertThat(directory.resolve("backup.db")).isNotEmptyFile();
    }

    private void assertRestoresAndReverts(DebianSuite suite, LoginAccount login) {
        var members = ControlPlanes.external(suite);
        assertThat(members.fleet()
                        .node("etcd2")
                        .exec("find /usr/bin /usr/local/bin -name 'python*'")
                        .requireSuccess("search for Python"))
                .as("a restore must work without Python")
                .isEmpty();
        var program = new CliRunner(directory.resolve("state"));
        members.awaitHealthy();
        var before = members.writeUniqueObject("before");
        var snapshot = directory.resolve("backup.db");
        var saved = program.run(members.applyArguments(CliRunner.shippedRunbook("backup.yml"), login, "to=" + snapshot))
                .expect(ExitCode.DONE);
        assertThat(saved.listSteadyLines())
                .hasSizeLessThanOrEqualTo(10)
                .anyMatch(line -> line.matches("  Saved .*backup.db: .*B, revision \\d+\\."));
        var after = members.writeUniqueObject("after");

        var writer = members.fleet().nodes().getFirst();
        writer.exec("(" + START_WRITER + ")").requireSuccess("start the writer");

        long startTime = Instant.now().getEpochSecond();
        // A new process shows that a restore depends on no state that an earlier command has left in memory.
        var restored = program.start(
                        members.applyArguments(CliRunner.shippedRunbook("restore.yml"), login, "snapshot=" + snapshot))
                .awaitResult(CliRunner.TIMEOUT)
                .expect(ExitCode.DONE);

        assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
        assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
        System.out.println(saved + "\n" + restored);
        assertThat(restored.listSteadyLines()).hasSizeLessThanOrEqualTo(CliResult.MAX_RESTORE_LINES);
        ExpectedRestoreState.read(program, restored).assertMatches(members);
        // The leader must not transfer leadership to a member that is also stopping, because it would wait up to 7 s.
        assertThat(members.mapNodes(node -> node.exec("journalctl -u etcd -o cat --no-pager --since @" + startTime)
                        .requireSuccess("log of " + node.name())))
                .allSatisfy((_, log) -> assertThat(log).doesNotContainPattern("transfer starting|starts leadership"));
        assertThat(program.run("runs").expect(ExitCode.DONE).stdout().lines())
                .anyMatch(line -> line.startsWith(restored.runId()) && line.contains("succeeded"));
        assertThat(program.run("runs", "show", restored.runId())
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("Switch every member to the restored data", "done", "etcd3");

        var rolledBack = program.run(
                        "revert",
                        restored.runId(),
                        "-y",
                        "-v",
                        "--known-hosts",
                        members.fleet().directory().resolve("known_hosts").toString())
                .expect(ExitCode.DONE);

        assertThat(rolledBack.stdout()).contains("All writes since the restore will be lost");
        assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(true));
        var lastWrite = writer.exec("tail -n 1 /root/acknowledged")
                .requireSuccess("read the last write")
                .strip();
        assertThat(members.objectPresence(lastWrite)).isEqualTo(members.sameForAllNodes(true));
        ExpectedRestoreState.parse(rolledBack.stdout()).assertMatches(members);

        // Each run holds the only copy of the data that it replaced, which is removed only if the run is named.
        var knownHosts = members.fleet().directory().resolve("known_hosts").toString();
        program.run("runs", "clean", "--keep", "0", "-y", "--known-hosts", knownHosts)
                .expect(ExitCode.DONE);
        for (var node : members.fleet().nodes()) {
            node.exec("cd /var/lib/etcd/default.runbook-%s && test -d ONLY-COPY && test -s old/member/snap/db"
                            .formatted(restored.runId()))
                    .requireSuccess("find the replaced data");
        }
        var restoreOfRevert = program.run("runs").stdout().split(" ", 2)[0];
        var cleaned = program.run("runs", "clean", restored.runId(), restoreOfRevert, "-y", "--known-hosts", knownHosts)
                .expect(ExitCode.DONE);
        assertThat(cleaned.stdout())
                .contains("/var/lib/etcd", "Removed the artifacts of run " + restored.runId() + ".");
        for (var node : members.fleet().nodes()) {
            assertThat(node.exec(
                                    "for run in %s %s; do find / -xdev -path \"*runbook-$run*\" ! -name '*.conf'; done; ls /var/lib/runbook/runs | grep -e %1$s -e %2$s || :"
                                            .formatted(restored.runId(), restoreOfRevert))
                            .requireSuccess("list leftovers")
                            .strip())
                    .isEmpty();
        }
        members.awaitHealthy();
        assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(true));
    }
}
