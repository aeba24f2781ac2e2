package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the runs stored on one machine: one controller per run, corrupt journals, and runs from other inventories. */
@Tag("slow")
class RunLockTest {
    @TempDir
    private Path directory;

    private List<String> backupArguments(String file, String... extraArguments) {
        var arguments = new ArrayList<>(List.of(
                "apply",
                CliRunner.shippedRunbook("backup.yml").toString(),
                "-i",
                CliRunner.home().resolve("inventory/simulated.yml").toString(),
                "-e",
                "to=" + directory.resolve(file),
                "-y"));
        arguments.addAll(List.of(extraArguments));
        return arguments;
    }

    private CliRunner program() {
        return new CliRunner(directory);
    }

    @Test
    void reportsActiveControllerAndStopsItOnTakeover() {
        var first = program().startProcessAndPauseAfter(3, backupArguments("one.db", "--json"));
        var run = first.runId() + "-sim";
        for (var command : List.of("resume", "rollback")) {
            assertThat(program()
                            .run(command, run, "-y")
                            .expect(ExitCode.PREFLIGHT)
                            .stderr())
                    .contains("run-is-active", run + " is being executed by", ", process ", " since ", "at step 1")
                    .contains("runbook resume " + run + " --take-over");
        }
        assertThat(program().run("runs").stdout()).contains("being executed by");
        assertThat(program()
                        .run("runs", "clean", run, "-y")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("is being executed by");

        var second = program()
                .startInBackground(List.of("resume", run, "--take-over", "-y"))
                .awaitLine(CliRunner.TIMEOUT, "Waiting up to");
        first.awaitLine(CliRunner.TIMEOUT, "is taking over this run").proceed();
        assertThat(first.awaitResult(CliRunner.TIMEOUT)
                        .expect(ExitCode.INTERRUPTED)
                        .stderr())
                .contains("Taken over.", "which is taking over the run")
                .doesNotContain("or: runbook rollback");
        // The simulated hosts existed only in the first process, so the second controller cannot continue the run.
        assertThat(second.awaitResult(CliRunner.TIMEOUT)
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("was simulated");
        assertThat(program().run("runs").stdout()).doesNotContain("being executed by");
    }

    @Test
    void releasesRunLockWhenControllerIsKilled() {
        var run = program()
                        .runAndKillAfter(3, backupArguments("two.db", "--json"))
                        .runId() + "-sim";
        assertThat(program().run("resume", run, "-y").stderr())
                .contains("was simulated")
                .doesNotContain("run-is-active");
    }

    @Test
    void reportsCorruptJournalAndStillListsOtherRuns() throws IOException {
        var intactRun =
                program().run(backupArguments("three.db")).expect(ExitCode.DONE).runId() + "-sim";
        var damaged = "20260101-000000-abcd";
        var journal = directory.resolve("runs").resolve(damaged).resolve("journal.jsonl");
        Files.createDirectories(journal.getParent());
        var lines =
                Files.readAllLines(directory.resolve("runs").resolve(intactRun).resolve("journal.jsonl"));
        lines.set(3, "00000000" + lines.get(3).substring(8));
        Files.write(journal, lines, StandardOpenOption.CREATE);

        var runs = program().run("runs").expect(ExitCode.DONE);
        assertThat(runs.stdout()).contains(intactRun);
        assertThat(runs.stderr())
                .contains("unreadable-journal", damaged, "journal.jsonl:4", "checksum mismatch")
                .contains("runbook resume " + damaged + " --from-node cp1 -i ", "accepts any of cp1, cp2, cp3");
        var show = program().run("runs", "show", damaged).expect(ExitCode.BAD_INPUT);
        assertThat(show.stdout()).contains("unfinished", "Back up etcd");
        assertThat(show.stderr())
                .contains("the state recorded before the corrupt part of the journal", "--from-node cp1");
        assertThat(program()
                        .run("resume", damaged, "-y")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("--from-node cp1");
    }

    @Test
    void cleansSimulatedRunsAndSkipsRunsFromOtherInventories() throws IOException {
        var run =
                program().run(backupArguments("five.db")).expect(ExitCode.DONE).runId() + "-sim";
        var restore = program()
                .run(
                        "apply",
                        CliRunner.shippedRunbook("restore.yml").toString(),
                        "-i",
                        CliRunner.home().resolve("inventory/simulated.yml").toString(),
                        "-e",
                        "snapshot=" + directory.resolve("five.db"),
                        "-y")
                .expect(ExitCode.DONE)
                .runId();
        var real = copyAsRealRun(run);
        var restored = copyAsRealRun(restore + "-sim");
        var other = Files.writeString(directory.resolve("other.ini"), "[etcd]\nn1 ansible_host=192.0.2.1\n");

        var cleaned = program()
                .run("runs", "clean", "--keep", "0", "-i", other.toString(), "-y")
                .expect(ExitCode.DONE);
        assertThat(cleaned.stdout()).contains("Removed the artifacts of run " + run);
        // A backup creates no directory on its hosts, so the run can be cleaned up without connecting to them.
        assertThat(cleaned.stdout())
                .contains("Removed the artifacts of run " + real + ".")
                .doesNotContain("Removed the artifacts of run " + restored + ".");
        assertThat(cleaned.stdout()).contains("Kept run " + restored + " ");
        var named = program()
                .run("runs", "clean", restored, "-i", other.toString(), "-y")
                .expect(ExitCode.BAD_INPUT);
        assertThat(named.stderr())
                .contains("1 run was skipped because the inventory does not contain cp1, cp2, cp3", restored);
    }

    /**
     * Copies the journal of a simulated run so that it looks like a run on real hosts that are not in the test's
     * inventory.
     */
    private String copyAsRealRun(String simulated) throws IOException {
        var real = simulated.replace("-sim", "");
        var journal = directory.resolve("runs").resolve(real).resolve("journal.jsonl");
        Files.createDirectories(journal.getParent());
        Files.copy(directory.resolve("runs").resolve(simulated).resolve("journal.jsonl"), journal);
        return real;
    }

    @Test
    void reportsUnreadableSnapshotBeforeConnecting() throws IOException {
        try (var host = ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            host.configureBlocking(false);
            var inventory = Files.writeString(
                    directory.resolve("away.ini"),
                    "[etcd]\nm1 ansible_host=127.0.0.1 ansible_port=%d\n[kube_control_plane]\nm1\n"
                            .formatted(host.socket().getLocalPort()));
            var refused = program()
                    .run(
                            "plan",
                            CliRunner.shippedRunbook("restore.yml").toString(),
                            "-i",
                            inventory.toString(),
                            "-e",
                            "snapshot=/nowhere/backup.db",
                            "-e",
                            "alow=x")
                    .expect(ExitCode.BAD_INPUT);
            assertThat(refused.stderr()).contains("bad-snapshot", "/nowhere/backup.db", "unknown-input");
            assertThat(host.accept()).as("a connection to the host").isNull();
        }
    }

    @Test
    void reportsUnreachableHostOnceWithExitCodeFive() throws IOException {
        var inventory = Files.writeString(
                directory.resolve("closed.ini"), "[etcd]\nnode2 ansible_host=127.0.0.1 ansible_port=1\n");
        for (var call : List.of(
                List.of("resume", "20260101-000000-abcd", "--from-node", "node2"),
                List.of("rollback", "20260101-000000-abcd", "--from-node", "node2"),
                List.of("runs", "--from-node", "node2"))) {
            var arguments = new ArrayList<>(call);
            arguments.addAll(List.of("-i", inventory.toString()));
            var result = program().run(arguments).expect(ExitCode.PREFLIGHT);
            assertThat(result.stderr()).contains("unreachable", "node2").doesNotContain("node2: node2");
        }
        var unlock = program().run("unlock", "-i", inventory.toString()).expect(ExitCode.PREFLIGHT);
        assertThat(unlock.stdout())
                .contains("Could not determine whether any host is locked, because no lock could be read: node2.");
    }

    @Test
    void explainsHowToStopRunWhenSigintIsIgnored() {
        var script = "trap '' INT; exec \"$@\"";
        var result = program().runUnder(List.of("sh", "-c", script, "sh"), backupArguments("six.db"));
        assertThat(result.expect(ExitCode.DONE).stderr()).contains("SIGINT has no effect on this run", "kill -TERM ");
    }
}
