package dev.runbook.cli.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots as large as production's, with a heap of 128 MiB. {@code fleet/database} makes them once. */
@Tag("fleet")
class RealSizeTest {
    @TempDir
    private Path folder;

    @Test
    void aPlanWithHalfAGigabyte() throws Exception {
        planned("500M");
    }

    @Test
    @Tag("thorough")
    void aPlanWithEightGigabytes() throws Exception {
        planned("8G");
    }

    private void planned(String size) throws IOException, InterruptedException {
        var snapshot = Path.of(output(Program.home().resolve("fleet/database").toString(), size));
        var etcdutl = snapshot.resolveSibling("etcd/etcdutl").toString();
        // Hash, revision and keys, as runbook prints them too.
        var status = output(etcdutl, "snapshot", "status", snapshot.toString()).split(", ", -1);

        var read = run("snapshot", "status", snapshot.toString());
        assertThat(read).containsPattern("hash +" + status[0]).containsPattern("revision +" + status[1]);
        assertThat(read).containsPattern("total keys +" + status[2]).containsPattern("trailing SHA-256 +matches");
        assertThat(run(
                        "plan",
                        Program.shipped("restore.yml").toString(),
                        "-i",
                        Program.home().resolve("inventory/simulated.yml").toString(),
                        "-e",
                        "snapshot=" + snapshot,
                        "-e",
                        "allow=snapshot-of-other-members,quota-too-small"))
                .contains("revision " + status[1] + ", taken after 2026-01-01T00:00:09Z")
                .satisfies(plan -> assertThat(plan.lines()).hasSizeLessThanOrEqualTo(60));
    }

    private String run(String... arguments) {
        return new Program(folder)
                .run(folder, Map.of("JDK_JAVA_OPTIONS", "-Xmx128m"), List.of(arguments))
                .expect(ExitCode.DONE)
                .stdout();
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
