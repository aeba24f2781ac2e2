package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.apply.DecryptedFiles;
import dev.runbook.cli.apply.RunStore;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.ControlPlanes;
import dev.runbook.cli.testing.Program;
import dev.runbook.cli.testing.ProgramResult;
import dev.runbook.cli.testing.RunningProgram;
import dev.runbook.cli.testing.SimulatedBackup;
import dev.runbook.seal.Recipients;
import dev.runbook.seal.SealedOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Decrypted snapshots and keys stay on the controller only while a process, a saved plan or an unfinished run needs them. */
@ResourceLock(ControlPlanes.NO_FLEET)
@Tag("slow")
class DecryptedFilesTest {
    @TempDir
    private Path directory;

    private Path state = Path.of("");

    @BeforeEach
    void writeCompressedSnapshot() throws IOException {
        state = directory.resolve("state");
        var plain = SimulatedBackup.writeTo(directory.resolve("plain.db"));
        try (var out =
                SealedOutput.to(Files.newOutputStream(directory.resolve("backup.db.zst")), Recipients.of(List.of()))) {
            Files.copy(plain, out);
        }
    }

    @Test
    void removesThemOnCtrlCAtTheConfirmation() throws Exception {
        var apply = applyUntilConfirmation();

        signal(apply, "INT");

        assertThat(decryptedFiles()).isEmpty();
    }

    @Test
    void removesThoseOfAKilledProcessAtTheNextStart() throws Exception {
        var apply = applyUntilConfirmation();
        run("runs");
        assertThat(decryptedFiles()).as("while the process lives").isNotEmpty();

        signal(apply, "KILL");
        var next = run("runs");

        assertThat(decryptedFiles()).isEmpty();
        assertThat(next.stderr()).contains("removed temporary files");
    }

    @Test
    void listsAndCleansThoseOfASavedPlan() throws Exception {
        var plan = new Program(state)
                .run(restore("plan", "-o", directory.resolve("saved.plan").toString()));

        assertThat(run("runs").stderr()).contains("for the saved plan of run " + plan.run());
        assertThat(decryptedFiles()).isNotEmpty();

        run("runs", "clean", plan.run(), "--yes");
        assertThat(decryptedFiles()).isEmpty();
    }

    @Test
    void keepsThoseThatAnUnfinishedRunStillHasToSend() throws Exception {
        var run = new Program(state)
                .killedAfter(5, restore("apply", "--yes", "--json"))
                .run();
        // Only a run on real hosts can be resumed.
        Files.move(state.resolve("runs/" + run + "-sim"), state.resolve("runs/" + run));

        assertThat(run("runs").stderr()).contains("`runbook resume " + run + "`");
        assertThat(decryptedFiles()).isNotEmpty();
    }

    @Test
    void removesThoseOfASavedPlanAfterOneDay() throws Exception {
        new Program(state)
                .run(restore("plan", "-o", directory.resolve("saved.plan").toString()))
                .expect(ExitCode.DONE);
        assertThat(decryptedFiles()).isNotEmpty();

        new DecryptedFiles(RunStore.at(state), Clock.offset(Clock.systemUTC(), Duration.ofHours(25)))
                .removeLeftovers(_ -> {});

        assertThat(decryptedFiles()).isEmpty();
    }

    /** Starts a restore on a pseudo terminal, where it waits for the answer. */
    private RunningProgram applyUntilConfirmation() throws IOException {
        var apply = new Program(state)
                .startOnTerminal(directory.resolve("pid"), restore("apply"))
                .awaitLine(Program.LIMIT, "Commit");
        assertThat(decryptedFiles()).isNotEmpty();
        return apply;
    }

    private void signal(RunningProgram apply, String name) throws IOException, InterruptedException {
        var pid = Files.readString(directory.resolve("pid")).strip();
        assertThat(new ProcessBuilder("kill", "-" + name, pid).start().waitFor())
                .isZero();
        apply.exitCode(Program.LIMIT);
    }

    private List<String> restore(String command, String... more) {
        var inventory = Program.home().resolve("inventory/simulated.yml").toString();
        var snapshot = "snapshot=" + directory.resolve("backup.db.zst");
        return Stream.concat(
                        Stream.of(command, Program.shipped("restore.yml").toString(), "-i", inventory, "-e", snapshot),
                        Stream.of(more))
                .toList();
    }

    private ProgramResult run(String... arguments) {
        return new Program(state).run(arguments).expect(ExitCode.DONE);
    }

    private List<Path> decryptedFiles() throws IOException {
        try (var files = Files.walk(state)) {
            return files.filter(file -> file.endsWith("backup.db")).toList();
        }
    }
}
