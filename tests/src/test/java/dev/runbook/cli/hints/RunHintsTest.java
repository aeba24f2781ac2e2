package dev.runbook.cli.hints;

import static dev.runbook.cli.testing.OperatorShell.findCommand;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliProcess;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.cli.testing.OperatorShell;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the hints about unfinished runs, locks and retained files, on a local host. */
@Tag("thorough")
class RunHintsTest {
    private static final String APPLY = "runbook apply test.yml -i INVENTORY";
    private static final String CREATE = "command: {argv: [mkdir, /var/lib/one], undo: [rmdir, /var/lib/one]}";

    @TempDir
    private Path directory;

    private OperatorShell shell;

    @BeforeEach
    void createHost() throws IOException {
        shell = new OperatorShell(directory);
        shell.define("INVENTORY", LocalHostInventory.create(directory));
    }

    private void writeRunbook(String... steps) throws IOException {
        shell.writeFile(
                "test.yml",
                "name: Test\nhosts: all\ninputs: {token: {type: secret, required: false}}\nsteps:\n  - "
                        + String.join("\n  - ", steps) + "\n");
    }

    /** Starts a run that waits between two steps until the file {@code proceed} exists. */
    private CliProcess startRun(String before, String after) throws IOException {
        writeRunbook(before, "wait-for: {path: " + directory.resolve("proceed") + "}", after);
        var running = shell.start(APPLY + " --json").awaitStep("wait-for");
        shell.define("RUN", running.runId());
        return running;
    }

    private void killRun(String before, String after) throws IOException {
        startRun(before, after).signal("KILL").awaitResult(CliRunner.TIMEOUT);
        shell.run("touch proceed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        true                       | runbook revert RUN
        echo >>test.yml            | runbook resume RUN
        rm upload                  | runbook resume RUN
        true                       | runbook runs clean RUN
        true                       | runbook apply test.yml -i INVENTORY
        rm -r state                | runbook runs --from-node a -i INVENTORY >&2; exit 2
        """)
    void rollsBackKilledRun(String change, String commandLine) throws IOException {
        shell.writeFile("upload", "content");
        killRun(CREATE, "copy: {src: upload, dest: /var/lib/upload}");
        assertThat(directory.resolve("disk/one")).exists();
        shell.run(change);

        shell.follow(shell.runFailing(commandLine), "runbook rollback");

        assertThat(directory.resolve("disk/one")).doesNotExist();
        assertThat(directory.resolve("disk/runbook/lock")).doesNotExist();
    }

    @Test
    void rollsBackRunWithCorruptJournal() throws IOException {
        killRun(CREATE, "commit:");
        shell.run("sed -i '4s/^......../00000000/' state/runs/RUN/journal.jsonl");
        var refused = shell.runFailing("runbook rollback RUN");
        shell.run(findCommand(refused, "runbook resume")
                .replace("resume", findCommand(refused, "rollback").split(" ", 2)[1]));
        assertThat(directory.resolve("disk/one")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {APPLY, "runbook rollback RUN", "runbook runs --from-node a -i INVENTORY >&2; exit 2"})
    void resumesKilledRunAfterCommit(String commandLine) throws IOException {
        killRun("commit:", CREATE);
        var refused = shell.runFailing(commandLine);
        assertThat(refused.toString()).doesNotContain("runbook rollback");
        shell.follow(refused, "runbook resume");
        assertThat(directory.resolve("disk/one")).exists();
    }

    @Test
    void resumesRunWhoseLockWasReleased() throws IOException {
        var running = startRun("commit:", CREATE);
        shell.run("runbook unlock a -i INVENTORY --force; touch proceed");
        shell.follow(running.awaitResult(CliRunner.TIMEOUT), "runbook resume");
        assertThat(directory.resolve("disk/one")).exists();
    }

    @Test
    void releasesLockThatRunLeftBehind() throws IOException {
        // Bind-mount the lock directory so that the run cannot remove it and leaves the host locked. The mount
        // disappears when the run ends, so `runbook unlock` can then release the lock.
        writeRunbook(
                "command: {argv: [mount, --bind, /var/lib/runbook/lock, /var/lib/runbook/lock], read_only: true}",
                CREATE);
        shell.follow(shell.run(APPLY), "runbook unlock");
        assertThat(directory.resolve("disk/runbook/lock")).doesNotExist();
    }

    @Test
    void changesFileAfterImmutableAttributeIsRemoved() throws IOException {
        writeRunbook("copy: {dest: /var/lib/fixed, content: changed}");
        shell.run("echo old >disk/fixed; chattr +i disk/fixed");
        try {
            var hint = findCommand(shell.runRejected(APPLY, "fixed-path"), "chattr -i");

            shell.run(hint.replace("/var/lib/", "disk/"));

            shell.run(APPLY);
            assertThat(directory.resolve("disk/fixed")).hasContent("changed");
        } finally {
            shell.run("chattr -i disk/fixed");
        }
    }

    @Test
    void releasesLockOfRunThatStoredNoPlan() throws IOException {
        killRun(CREATE, "commit:");
        shell.run("rm -r state; find disk/runbook -name 'plan*' -delete");
        var refused = shell.runFailing("runbook resume RUN --from-node a -i INVENTORY");
        shell.follow(refused, "runbook runs");
        shell.follow(refused, "runbook unlock");
        assertThat(directory.resolve("disk/runbook/lock")).doesNotExist();
    }

    @Test
    void cleansUpRetainedFilesIncludingThoseWithSecrets() throws IOException {
        shell.run("echo planted >disk/removed; echo 'token: planted' >secret.yml");
        writeRunbook(
                "file: {path: /var/lib/removed, state: absent}",
                "copy: {dest: /var/lib/token, content: '{{ inputs.token }}', mode: '0600'}",
                "copy: {dest: /var/lib/token, content: replaced, mode: '0600'}",
                // A file cannot be deleted while it is a mount point.
                "command: {argv: [sh, -c, 'for f in $(grep -rlx plante. /var/lib); do mount --bind $f $f; done'],"
                        + " read_only: true}");
        var finished = shell.run(APPLY + " -e @secret.yml");
        assertThat(shell.run("grep -rlx planted disk").stdout()).hasLineCount(2);
        shell.follow(finished, "runs clean");
        shell.runFailing("grep -rlx planted disk");
    }
}
