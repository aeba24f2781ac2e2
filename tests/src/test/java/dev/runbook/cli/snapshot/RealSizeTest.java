package dev.runbook.cli.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.ExpectedRestoreState;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.LoginAccount;
import dev.runbook.fleet.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restores production-sized databases on real members with a 128 MiB heap. {@code fleet/database} generates the
 * database of each size once.
 */
@Tag("fleet")
@Tag("thorough")
class RealSizeTest {
    private static final Path RESTORE = CliRunner.shippedRunbook("restore.yml");

    /** Three members share one disk and two cores, so the restore of 8 GB alone can take a quarter of an hour. */
    private static final Duration TIMEOUT = Duration.ofMinutes(45);

    private final Map<String, String> environment = new HashMap<>(Map.of("JDK_JAVA_OPTIONS", "-Xmx128m"));

    @TempDir
    private Path directory;

    @Test
    void restoresHalfGigabyteDatabaseFromFileAndFromStore() throws Exception {
        var members = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3));
        try (var fleet = members.fleet();
                var storage = ObjectStorage.start(directory.resolve("s3"), gateway(fleet))) {
            restore(members, "500M");
            environment.putAll(storage.environment());
            var store = storage.url("prod");
            var before = members.writeUniqueObject("before");
            run(
                    members.applyArguments(CliRunner.shippedRunbook("backup.yml"), LoginAccount.ROOT, "to=" + store),
                    ExitCode.DONE);
            var after = members.writeUniqueObject("after");
            assertThat(run(
                                    members.applyArguments(
                                            CliRunner.shippedRunbook("drill.yml"),
                                            LoginAccount.ROOT,
                                            "snapshot=" + store,
                                            "--no-download"),
                                    ExitCode.BAD_INPUT)
                            .stderr())
                    .contains("[not-downloaded]");

            var restored = run(
                    members.applyArguments(RESTORE, LoginAccount.OPS, "snapshot=" + store, "--no-download", "-v"),
                    ExitCode.DONE);

            assertThat(restored.toString())
                    .contains("[snapshot-not-read]", "3 members agree on the cluster ID, leader and KV hash");
            ExpectedRestoreState.parse(restored.stdout()).assertMatches(members);
            assertThat(members.objectPresence(before)).isEqualTo(members.sameForAllNodes(true));
            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(false));
            try (var files = Files.walk(directory.resolve("state"))) {
                assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                        .isLessThan(5_000_000);
            }
            assertThat(restored.stderr()).contains("no snapshot is saved on the controller");

            run(members.argumentsForRun("revert", restored.runId()), ExitCode.DONE);

            assertThat(members.objectPresence(after)).isEqualTo(members.sameForAllNodes(true));
        }
    }

    /** This test requires 64 GB of disk space. */
    @Test
    void restoresEightGigabyteDatabase() throws Exception {
        var members = ControlPlane.external(ControlPlanes.leaseExternal(DebianSuite.TRIXIE, 3));
        try (var fleet = members.fleet()) {
            fleet.nodes()
                    .forEach(node -> node.exec(
                                    "echo ETCD_QUOTA_BACKEND_BYTES=16000000000 >>/etc/default/etcd; systemctl restart"
                                            + " etcd")
                            .requireSuccess("raise the quota"));
            restore(members, "8G");
        }
    }

    private void restore(ControlPlane members, String size) throws IOException, InterruptedException {
        var snapshot = Path.of(
                runAndCaptureOutput(CliRunner.home().resolve("fleet/database").toString(), size));
        var etcdutl = snapshot.resolveSibling("etcd/etcdutl").toString();
        // etcdutl prints the hash, the revision and the key count, which runbook must report too.
        var status = runAndCaptureOutput(etcdutl, "snapshot", "status", snapshot.toString())
                .split(", ", -1);
        assertThat(run(List.of("snapshot", "status", snapshot.toString()), ExitCode.DONE)
                        .stdout())
                .containsPattern("hash +" + status[0])
                .containsPattern("revision +" + status[1])
                .containsPattern("total keys +" + status[2])
                .containsPattern("trailing SHA-256 +matches");

        // Install zstd, which most servers have. The image includes only gzip.
        var zstd = runAndCaptureOutput("sh", "-c", "command -v zstd");
        for (var node : members.fleet().nodes()) {
            runAndCaptureOutput("docker", "cp", zstd, node.containerId() + ":/usr/bin/");
        }
        members.awaitHealthy();
        var restored = run(
                        members.applyArguments(
                                RESTORE,
                                LoginAccount.ROOT,
                                "snapshot=" + snapshot,
                                "-e",
                                "allow=snapshot-member-mismatch",
                                "-v"),
                        ExitCode.DONE)
                .stdout();
        assertThat(restored).contains("revision " + status[1] + ", newest object created at 2026-01-01T00:00:09Z");
        ExpectedRestoreState.parse(restored).assertMatches(members);
    }

    /** Returns the address at which the hosts reach the controller. */
    private static String gateway(TestCluster fleet) {
        return fleet.nodes().getFirst().address().replaceFirst("\\d+$", "1");
    }

    private CliResult run(List<String> arguments, ExitCode expected) {
        return new CliRunner(directory.resolve("state"))
                .start(directory, environment, arguments)
                .awaitResult(TIMEOUT)
                .expect(expected);
    }

    private static String runAndCaptureOutput(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(process.waitFor()).as(String.join(" ", command)).isZero();
        return output;
    }
}
