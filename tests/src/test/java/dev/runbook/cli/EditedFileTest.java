package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import dev.runbook.cli.testing.LocalHostInventory;
import dev.runbook.engine.controller.store.RunStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests runs that are about to overwrite a file which the operator or a later run changed during a pause. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before every test
class EditedFileTest {
    private static final String WRITE = "  - {name: Write, copy: {dest: /var/lib/app.conf, content: planned}}\n";
    private static final String CHECK = "  - command: {argv: [test, -e, /var/lib/fixed], read_only: true}\n";
    private static final String REFUSAL = "/var/lib/app.conf was edited while the run was paused";

    @TempDir
    private Path directory;

    private String inventory;
    private Path file;

    @BeforeEach
    void createHost() throws IOException {
        inventory = LocalHostInventory.create(directory).toString();
        file = Files.writeString(directory.resolve("disk/app.conf"), "original");
    }

    @Test
    void refusesToRetryFromCheckpointUntilEditIsUndone() throws IOException {
        var run = apply("  - checkpoint:\n" + WRITE + CHECK)
                .expect(ExitCode.INTERRUPTED)
                .runId();
        Files.writeString(file, "edited");
        Files.createFile(directory.resolve("disk/fixed"));

        var refused = runner("first").run("resume", run, "--yes").expect(ExitCode.PREFLIGHT);
        var takeover = List.of("resume", run, "--yes", "--from-node", "a", "-i", inventory);
        var refusedElsewhere = runOnSecondMachine(takeover).expect(ExitCode.PREFLIGHT);

        assertThat(refused.stdout()).contains(REFUSAL);
        assertThat(refusedElsewhere.stdout()).contains(REFUSAL);
        assertThat(file).hasContent("edited");

        Files.writeString(file, "original");
        runOnSecondMachine(List.of("resume", run, "--yes")).expect(ExitCode.DONE);
        assertThat(file).hasContent("planned");
    }

    @Test
    void acceptsVersionsThatTheRunItselfWrote() throws IOException {
        var run = apply("""
              - copy: {dest: /var/lib/app.conf, content: first}
              - checkpoint:
              - command: {argv: [sh, -c, "echo by command >/var/lib/other.conf"], undo: ["true"]}
            """ + CHECK + WRITE + WRITE.replace("app.conf", "other.conf"))
                .expect(ExitCode.INTERRUPTED)
                .runId();
        Files.createFile(directory.resolve("disk/fixed"));

        runner("first").run("resume", run, "--yes").expect(ExitCode.DONE);

        assertThat(file).hasContent("planned");
    }

    @Test
    void resumeOfEndedRunSucceedsOnlyIfItsWorkIsInPlace() throws IOException {
        var cli = runner("first");
        var failed = apply(WRITE + CHECK).expect(ExitCode.ROLLED_BACK).runId();
        assertThat(cli.run("resume", failed, "--yes")
                        .expect(ExitCode.ROLLED_BACK)
                        .stdout())
                .contains("was rolled back");
        cli.run("rollback", failed, "--yes").expect(ExitCode.DONE);

        var succeeded = apply(WRITE).expect(ExitCode.DONE).runId();
        cli.run("resume", succeeded, "--yes").expect(ExitCode.DONE);
        cli.run("revert", succeeded, "--yes").expect(ExitCode.DONE);
        assertThat(cli.run("resume", succeeded, "--yes")
                        .expect(ExitCode.ROLLED_BACK)
                        .stdout())
                .contains("was reverted");

        var partial = apply(WRITE + "  - checkpoint:\n" + CHECK)
                .expect(ExitCode.INTERRUPTED)
                .runId();
        cli.run("rollback", partial, "--yes").expect(ExitCode.DONE);
        assertThat(cli.run("resume", partial, "--yes")
                        .expect(ExitCode.ROLLED_BACK)
                        .stdout())
                .contains("to its last checkpoint");
    }

    @Test
    void resumeOfSupersededRunReportsItsExitStatusInJson() throws IOException {
        var run = apply("  - command: {argv: ['true'], undo: [test, -e, /var/lib/fixed]}\n" + CHECK)
                .expect(ExitCode.STUCK)
                .runId();
        Files.createFile(directory.resolve("disk/fixed"));
        RunStore.forDirectory(directory.resolve("first")).markSuperseded(run, "later");

        var resumed = runner("first").run("resume", run, "--yes", "--json").expect(ExitCode.ROLLED_BACK);

        assertThat(resumed.stdout().lines().toList().getLast()).contains("\"exitCode\":1");
    }

    @Test
    void resumeFailsWhileRunIsRevertedOnAnyHost() throws IOException {
        var second = LocalHostInventory.create(Files.createDirectory(directory.resolve("b")));
        Files.writeString(second, Files.readString(second).replace(" a:", " b:"));
        var runbook = Files.writeString(directory.resolve("both.yml"), "hosts: all\nsteps:\n" + WRITE);
        var cli = runner("first");
        var run = cli.run("apply", runbook.toString(), "-i", inventory, "-i", second.toString(), "--yes")
                .expect(ExitCode.DONE)
                .runId();
        cli.run("revert", run, "--limit", "a", "--yes").expect(ExitCode.DONE);
        var earlier = RunStore.forDirectory(directory.resolve("first")).listRuns();
        cli.run("revert", run, "--limit", "b", "--yes").expect(ExitCode.DONE);
        var runs = new ArrayList<>(
                RunStore.forDirectory(directory.resolve("first")).listRuns());
        runs.removeAll(earlier);
        cli.run("revert", runs.getFirst(), "--yes").expect(ExitCode.DONE);

        cli.run("resume", run, "--yes").expect(ExitCode.ROLLED_BACK);
    }

    @Test
    void warnsThatResumeIgnoresAllow() throws IOException {
        var run =
                apply("  - checkpoint:\n" + CHECK).expect(ExitCode.INTERRUPTED).runId();
        Files.createFile(directory.resolve("disk/fixed"));

        var resumed = runner("first").run("resume", run, "--yes", "-e", "allow=login-closed");

        assertThat(resumed.expect(ExitCode.DONE).stderr()).contains("`allow` has no effect");
    }

    @Test
    void stopsIfFileIsCreatedDuringPromptAndKeepsItInRollback() throws Exception {
        Files.delete(file);
        var arguments = List.of("apply", writeRunbook("  - confirm: {question: Go?}\n" + WRITE), "-i", inventory);
        try (var terminal = new ClosableTerminal(runner("first"), directory, arguments, "")) {
            terminal.awaitText("Apply this plan");
            terminal.type("yes\n");
            terminal.awaitText("Continue?");
            Files.writeString(file, "edited");
            terminal.type("yes\n");
            terminal.await("the CLI exits", () -> !terminal.cli().isAlive());

            assertThat(file).hasContent("edited");
            terminal.awaitText(REFUSAL);
        }

        var run = RunStore.forDirectory(directory.resolve("first")).listRuns().getFirst();
        runner("first").run("rollback", run, "--yes").expect(ExitCode.DONE);
        assertThat(file).hasContent("edited");
    }

    @Test
    void rollbackListsItsStepsBeforeItAsks() throws IOException {
        var run = apply(WRITE + CHECK + "    on_failure: stop\n")
                .expect(ExitCode.INTERRUPTED)
                .runId();

        var result = runner("first").run("rollback", run).expect(ExitCode.BAD_INPUT);

        assertThat(result.stdout()).containsPattern("undoes these steps.*\n  step 1 .* on a\n$");
        assertThat(result.stderr())
                .containsSubsequence("Roll back run " + run + " on a?", "cannot ask for confirmation");
        assertThat(file).hasContent("planned");
    }

    @Test
    void rollbackNamesLocationOfEditThatItMovesAway() throws IOException {
        var run = apply(WRITE + CHECK + "    on_failure: stop\n")
                .expect(ExitCode.INTERRUPTED)
                .runId();
        Files.writeString(file, "edited");

        var result = runner("first").run("rollback", run, "--yes").expect(ExitCode.DONE);

        var copy = "runbook/runs/" + run + "/path-1.1.displaced-1.files/original";
        assertThat(result.stdout()).contains("That version is now in /var/lib/" + copy);
        assertThat(directory.resolve("disk").resolve(copy)).hasContent("edited");
        assertThat(file).hasContent("original");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollback", "resume"})
    void refusesToContinueUnlockedRunAfterLaterRunChangedSameFile(String command) throws IOException {
        var old = stopAfterWriteAndUnlock();
        var runbook = Files.writeString(
                directory.resolve("later.yml"), "hosts: a\nsteps:\n" + WRITE.replace("planned", "later"));
        var later = runner("second")
                .run("apply", runbook.toString(), "-i", inventory, "--yes")
                .expect(ExitCode.DONE)
                .runId();

        var refused = runner("first").run(command, old, "--yes").expect(ExitCode.PREFLIGHT);

        assertThat(refused.stdout()).contains("the later run " + later + " has changed /var/lib/app.conf");
        assertThat(file).hasContent("later");
        assertThat(runner("first").run("unlock", "-i", inventory).stdout()).contains("No host is locked");
    }

    @Test
    void rollsBackUnlockedRunIfLaterRunsLeftItsFilesUnchanged() throws IOException {
        var old = stopAfterWriteAndUnlock();
        apply(WRITE.replace("app.conf", "other.conf")).expect(ExitCode.DONE);
        apply(WRITE.replace("planned", "later") + CHECK).expect(ExitCode.ROLLED_BACK);

        runner("first").run("rollback", old, "--yes").expect(ExitCode.DONE);

        assertThat(file).hasContent("original");
    }

    @ParameterizedTest
    @ValueSource(strings = {"rollback", "resume"})
    void refusesToContinueRunThatAnotherControllerHasFinishedAndCleaned(String command) throws IOException {
        var run = apply(CHECK + "    on_failure: stop\n" + WRITE)
                .expect(ExitCode.INTERRUPTED)
                .runId();
        Files.createFile(directory.resolve("disk/fixed"));
        runner("second")
                .run("resume", run, "--yes", "--from-node", "a", "-i", inventory)
                .expect(ExitCode.DONE);
        runner("second").run("runs", "clean", run, "--yes", "-i", inventory).expect(ExitCode.DONE);
        Files.writeString(file, "edited");

        var refused = runner("first").run(command, run, "--yes").expect(ExitCode.PREFLIGHT);

        assertThat(refused.stdout()).contains("another controller has finished run " + run);
        assertThat(file).hasContent("edited");
        assertThat(directory.resolve("disk/runbook/lock")).doesNotExist();
    }

    private String stopAfterWriteAndUnlock() throws IOException {
        var run = apply(WRITE + CHECK + "    on_failure: stop\n")
                .expect(ExitCode.INTERRUPTED)
                .runId();
        runner("first").run("unlock", "-i", inventory, "--yes").expect(ExitCode.DONE);
        return run;
    }

    private CliResult apply(String steps) throws IOException {
        return runner("first").run("apply", writeRunbook(steps), "-i", inventory, "--yes");
    }

    private String writeRunbook(String steps) throws IOException {
        return Files.writeString(directory.resolve("runbook.yml"), "hosts: a\nsteps:\n" + steps)
                .toString();
    }

    /** Starts a process, because the lock of a host tells two controllers of one run apart by their process IDs. */
    private CliResult runOnSecondMachine(List<String> arguments) {
        return runner("second").runProcess(directory, Map.of(), arguments);
    }

    private CliRunner runner(String machine) {
        return new CliRunner(directory.resolve(machine));
    }
}
