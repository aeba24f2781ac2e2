package dev.runbook.cli.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.RestoreProof;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlane;
import dev.runbook.cli.testing.FleetGuard;
import dev.runbook.cli.testing.ObjectStorage;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.ProgramResult;
import dev.runbook.fleet.DebianSuite;
import dev.runbook.fleet.Fleet;
import dev.runbook.fleet.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Real members with a database as large as production's, and a heap of 128 MiB. {@code fleet/database} makes each size once. */
@Tag("fleet")
@ExtendWith(FleetGuard.class)
class RealSizeTest {
    private static final Path RESTORE = Program.shipped("restore-external.yml");

    private final Map<String, String> environment = new HashMap<>(Map.of("JDK_JAVA_OPTIONS", "-Xmx128m"));

    @TempDir
    private Path folder;

    @Test
    void halfAGigabyteIsRestoredFromAFileAndThenFromAStoreBesideTheHosts() throws Exception {
        var members = new ControlPlane(Fleet.external(DebianSuite.TRIXIE, 3), "restore-external.yml");
        try (var fleet = members.fleet();
                var storage = ObjectStorage.start(folder.resolve("s3"), gateway(fleet))) {
            restore(members, "500M");
            environment.putAll(storage.environment());
            var store = storage.url("prod");
            var before = members.writeNew("before");
            run(members.apply(Program.shipped("backup.yml"), Login.ROOT, "to=" + store), ExitCode.DONE);
            var after = members.writeNew("after");
            assertThat(run(
                                    members.apply(
                                            Program.shipped("drill.yml"),
                                            Login.ROOT,
                                            "snapshot=" + store,
                                            "--no-download"),
                                    ExitCode.BAD_INPUT)
                            .stderr())
                    .contains("[not-downloaded]");

            var restored = run(members.apply(RESTORE, Login.OPS, "snapshot=" + store, "--no-download"), ExitCode.DONE);

            assertThat(restored.toString())
                    .contains("[snapshot-not-read]", "3 members agree on cluster, leader and HashKV");
            RestoreProof.predictedIn(restored.stdout()).holdsOn(members);
            assertThat(members.have(before)).isEqualTo(members.all(true));
            assertThat(members.have(after)).isEqualTo(members.all(false));
            try (var files = Files.walk(folder.resolve("state"))) {
                assertThat(files.mapToLong(file -> file.toFile().length()).sum())
                        .isLessThan(5_000_000);
            }
            assertThat(run(members.onRun("revert", restored.run()), ExitCode.BAD_INPUT)
                            .stderr())
                    .containsPattern("copy etcd\\d:/var/lib/etcd/\\S+/saved.db");
        }
    }

    /** Needs 64 GB on the disk. */
    @Test
    @Tag("thorough")
    void eightGigabytesAreRestored() throws Exception {
        var members = new ControlPlane(Fleet.external(DebianSuite.TRIXIE, 3), "restore-external.yml");
        try (var fleet = members.fleet()) {
            fleet.nodes()
                    .forEach(node -> node.exec(
                                    "echo ETCD_QUOTA_BACKEND_BYTES=16000000000 >>/etc/default/etcd; systemctl restart"
                                            + " etcd")
                            .require("raise the quota"));
            restore(members, "8G");
        }
    }

    private void restore(ControlPlane members, String size) throws IOException, InterruptedException {
        var snapshot = Path.of(output(Program.home().resolve("fleet/database").toString(), size));
        var etcdutl = snapshot.resolveSibling("etcd/etcdutl").toString();
        // Hash, revision and keys, as runbook prints them too.
        var status = output(etcdutl, "snapshot", "status", snapshot.toString()).split(", ", -1);
        assertThat(run(List.of("snapshot", "status", snapshot.toString()), ExitCode.DONE)
                        .stdout())
                .containsPattern("hash +" + status[0])
                .containsPattern("revision +" + status[1])
                .containsPattern("total keys +" + status[2])
                .containsPattern("trailing SHA-256 +matches");

        // As most servers have it. The image has gzip alone.
        var zstd = output("sh", "-c", "command -v zstd");
        for (var node : members.fleet().nodes()) {
            output("docker", "cp", zstd, node.containerId() + ":/usr/bin/");
        }
        members.awaitHealthy();
        var restored = run(
                        members.apply(
                                RESTORE, Login.ROOT, "snapshot=" + snapshot, "-e", "allow=snapshot-of-other-members"),
                        ExitCode.DONE)
                .stdout();
        assertThat(restored).contains("revision " + status[1] + ", taken after 2026-01-01T00:00:09Z");
        RestoreProof.predictedIn(restored).holdsOn(members);
    }

    /** This machine, as the nodes reach it. */
    private static String gateway(Fleet fleet) {
        return fleet.nodes().getFirst().address().replaceFirst("\\d+$", "1");
    }

    private ProgramResult run(List<String> arguments, ExitCode expected) {
        return new Program(folder.resolve("state"))
                .run(folder, environment, arguments)
                .expect(expected);
    }

    private static String output(String... command) throws IOException, InterruptedException {
        var process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        var output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(process.waitFor()).as(String.join(" ", command)).isZero();
        return output;
    }
}
