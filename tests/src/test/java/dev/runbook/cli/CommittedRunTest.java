package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests committed runs on a local host that has a private {@code /var/lib} mount. */
@Tag("slow")
class CommittedRunTest {
    @TempDir
    private Path directory;

    @Test
    void leavesHostsUnlockedAfterRollbackIsRejected() throws IOException {
        var inventory = LocalHostInventory.create(directory).toString();
        var runbook = Files.writeString(directory.resolve("runbook.yml"), """
            name: Test
            hosts: all
            steps:
              - {name: Commit, commit: }
              - {name: after it, command: {argv: [mkdir, /var/lib/one], undo: [rmdir, /var/lib/one]}}
            """);
        var run = new CliRunner(directory.resolve("first"))
                .run("apply", runbook.toString(), "-i", inventory, "-y")
                .expect(ExitCode.DONE)
                .runId();
        assertThat(new CliRunner(directory.resolve("second"))
                        .run("rollback", run, "--from-node", "a", "-i", inventory, "-y")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("is committed");
        assertThat(directory.resolve("disk/runbook/lock")).doesNotExist();
    }

    @Test
    void reportsHostWhoseLockCannotBeReleased() throws IOException {
        // Releasing the lock renames the lock directory, which fails if that directory is a mount point.
        var runbook = Files.writeString(directory.resolve("runbook.yml"), """
            name: Test
            hosts: all
            steps:
              - command: {argv: [mount, --bind, /var/lib/runbook/lock, /var/lib/runbook/lock], read_only: true}
              - command: {argv: [mkdir, /var/lib/one], undo: [rmdir, /var/lib/one]}
            """);

        var result = new CliRunner(directory.resolve("first"))
                .run(
                        "apply",
                        runbook.toString(),
                        "-i",
                        LocalHostInventory.create(directory).toString(),
                        "-y",
                        "--json")
                .expect(ExitCode.DONE);

        assertThat(directory.resolve("disk/runbook/lock")).exists();
        assertThat(result.stdout()).contains("\"lockedHosts\":[\"a\"]");
        assertThat(result.stderr()).contains("The lock on a could not be released", "runbook unlock a");
    }

    /** Returns the arguments of a run whose last step waits until the file {@code proceed} exists. */
    private List<String> prepareWaitingRun(String firstStep) throws IOException {
        var runbook = Files.writeString(
                directory.resolve("runbook.yml"), """
                    name: Test
                    hosts: all
                    steps:
                      - %s
                      - name: Wait
                        wait-for: {path: %s}
                    """.formatted(firstStep, directory.resolve("proceed")));
        return List.of(
                "apply",
                runbook.toString(),
                "-i",
                LocalHostInventory.create(directory).toString(),
                "-y",
                "--json");
    }

    @Test
    void reportsCommitAndReleasedLocksWhenInterruptedAfterCommit() throws IOException {
        var program = new CliRunner(directory.resolve("first"));
        var running =
                program.start(prepareWaitingRun("{name: Commit, commit: }")).awaitStep("wait-for");
        var run = running.runId();

        // A rejected rollback must not stop the running controller, whether it uses --take-over or --from-node.
        program.run("rollback", run, "--take-over", "-y").expect(ExitCode.BAD_INPUT);
        new CliRunner(directory.resolve("second"))
                .run(
                        "rollback",
                        run,
                        "--from-node",
                        "a",
                        "-i",
                        directory.resolve("inventory.yml").toString(),
                        "-y")
                .expect(ExitCode.BAD_INPUT);

        running.interrupt().awaitLine(CliRunner.TIMEOUT, "Press Ctrl-C again").interrupt();
        var stopped = running.awaitResult(CliRunner.TIMEOUT).expect(ExitCode.INTERRUPTED);
        assertThat(stopped.stderr())
                .contains("stopped after the commit", "No hosts are locked.", "next: runbook resume " + run)
                .doesNotContain("runbook rollback", "rolling back the run");
        assertThat(stopped.stdout())
                .contains("\"committed\":true,\"lockedHosts\":[],\"next\":[\"runbook resume " + run + "\"]");
        assertThat(directory.resolve("disk/runbook/lock")).doesNotExist();

        Files.createFile(directory.resolve("proceed"));
        program.run("resume", run, "-y").expect(ExitCode.DONE);
    }

    @Test
    void rejectsRevertOfUncommittedRunAndRollbackOfSuccessfulRun() throws IOException {
        var program = new CliRunner(directory.resolve("first"));
        var running = program.startInBackground(
                        prepareWaitingRun("{command: {argv: [mkdir, /var/lib/one], undo: [rmdir, /var/lib/one]}}"))
                .awaitStep("wait-for");
        var run = running.runId();
        assertThat(program.run("revert", run, "-y").expect(ExitCode.BAD_INPUT).stderr())
                .contains("is not committed", "runbook rollback " + run);

        Files.createFile(directory.resolve("proceed"));
        assertThat(running.awaitResult(CliRunner.TIMEOUT).expect(ExitCode.DONE).stdout())
                .contains("\"committed\":false");
        assertThat(program.run("rollback", run, "-y").expect(ExitCode.BAD_INPUT).stderr())
                .contains("Its changes are still in place");
    }
}
