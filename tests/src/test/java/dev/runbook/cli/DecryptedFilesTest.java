package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliProcess;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.SimulatedBackup;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.crypto.AgeRecipients;
import dev.runbook.engine.crypto.EncodingStreams;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that decrypted snapshots and keys remain on the controller only while a process, a saved plan or an unfinished
 * run needs them.
 */
@Tag("slow")
class DecryptedFilesTest {
    @TempDir
    private Path directory;

    private Path state = Path.of("");

    @BeforeEach
    void writeCompressedSnapshot() throws IOException {
        state = directory.resolve("state");
        var plain = SimulatedBackup.writeTo(directory.resolve("plain.db"));
        try (var out = EncodingStreams.open(
                Files.newOutputStream(directory.resolve("backup.db.zst")), AgeRecipients.of(List.of()))) {
            Files.copy(plain, out);
        }
    }

    @Test
    void removesDecryptedFilesWhenInterruptedAtConfirmationPrompt() throws Exception {
        var apply = applyUntilConfirmation();

        signal(apply, "INT");

        assertThat(decryptedFiles()).isEmpty();
    }

    @Test
    void removesFilesOfKilledProcessOnNextStart() throws Exception {
        var apply = applyUntilConfirmation();
        run("runs");
        assertThat(decryptedFiles()).as("while the process is running").isNotEmpty();

        signal(apply, "KILL");
        var next = run("runs");

        assertThat(decryptedFiles()).isEmpty();
        assertThat(next.stderr()).contains("removed temporary files");
    }

    @Test
    void listsAndRemovesDecryptedFilesOfSavedPlan() throws Exception {
        var plan = new CliRunner(state)
                .run(restoreArguments(
                        "plan", "-o", directory.resolve("saved.plan").toString()));

        assertThat(run("runs").stderr()).contains("for the saved plan of run " + plan.runId());
        assertThat(decryptedFiles()).isNotEmpty();

        run("runs", "clean", plan.runId(), "--yes");
        assertThat(decryptedFiles()).isEmpty();
    }

    @Test
    void keepsFilesThatUnfinishedRunStillNeeds() throws Exception {
        var run = new CliRunner(state)
                .runAndKillAfter(5, restoreArguments("apply", "--yes", "--json"))
                .runId();
        // Make the simulated run look like a run on real hosts, because only those can be resumed.
        Files.move(state.resolve("runs/" + run + "-sim"), state.resolve("runs/" + run));

        assertThat(run("runs").stderr()).contains("`runbook resume " + run + "`");
        assertThat(decryptedFiles()).isNotEmpty();
    }

    @Test
    void keepsFilesThatSecondRunOfCommandStillNeeds() throws Exception {
        var runbooks = CliRunner.copyShippedRunbooks(directory);
        Files.writeString(runbooks.resolve("first.yml"), """
            name: First
            hosts: cp1
            inputs: {to: {type: string}}
            steps:
              - {name: Begin, copy: {dest: /etc/begun, content: text}}
            """);
        var second = runbooks.resolve("restore.yml");
        Files.writeString(
                second,
                Files.readString(second)
                        .replace("\ninputs:\n", "\ninputs:\n  created: {type: path, from: first.yml}\n"));
        var arguments = new ArrayList<>(restoreArguments("apply", "--yes", "--json"));
        arguments.set(1, second.toString());
        // The first run has six records.
        new CliRunner(state).runAndKillAfter(10, arguments);
        var store = RunStore.forDirectory(state);
        for (var run : store.listRuns()) {
            Files.move(store.runDirectory(run), store.runDirectory(run.replace("-sim", "")));
        }
        assertThat(store.listRuns()).hasSize(2);

        var notes = run("runs").stderr();

        assertThat(notes).contains("still needs to upload them");
        assertThat(decryptedFiles()).isNotEmpty();
        store.markAbandoned(notes.replaceFirst("(?s).*because `runbook resume (\\S+)`.*", "$1"), "later");
        run("runs");
        assertThat(decryptedFiles()).isEmpty();
    }

    @Test
    void removesFilesOfSavedPlanAfterOneDay() throws Exception {
        new CliRunner(state)
                .run(restoreArguments(
                        "plan", "-o", directory.resolve("saved.plan").toString()))
                .expect(ExitCode.DONE);
        assertThat(decryptedFiles()).isNotEmpty();

        new DecryptedFileCleaner(RunStore.forDirectory(state), Clock.offset(Clock.systemUTC(), Duration.ofHours(25)))
                .removeLeftoverFiles(_ -> {});

        assertThat(decryptedFiles()).isEmpty();
    }

    /** Starts a restore on a pseudo-terminal, and returns when the CLI waits for confirmation. */
    private CliProcess applyUntilConfirmation() throws IOException {
        var apply = new CliRunner(state)
                .startOnTerminal(directory.resolve("pid"), restoreArguments("apply"))
                .awaitLine(CliRunner.TIMEOUT, "Commit");
        assertThat(decryptedFiles()).isNotEmpty();
        return apply;
    }

    private void signal(CliProcess apply, String name) throws IOException, InterruptedException {
        var pid = Files.readString(directory.resolve("pid")).strip();
        assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor())
                .isZero();
        apply.awaitExitCode(CliRunner.TIMEOUT);
    }

    private List<String> restoreArguments(String command, String... extraArguments) {
        var inventory = CliRunner.home().resolve("inventory/simulated.yml").toString();
        var snapshot = "snapshot=" + directory.resolve("backup.db.zst");
        return Stream.concat(
                        Stream.of(
                                command,
                                CliRunner.shippedRunbook("restore.yml").toString(),
                                "-i",
                                inventory,
                                "-e",
                                snapshot),
                        Stream.of(extraArguments))
                .toList();
    }

    private CliResult run(String... arguments) {
        return new CliRunner(state).run(arguments).expect(ExitCode.DONE);
    }

    private List<Path> decryptedFiles() throws IOException {
        try (var files = Files.walk(state)) {
            return files.filter(file -> file.endsWith("backup.db")).toList();
        }
    }
}
