package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliProcess;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends signals to the process group of a run on a local host, as a terminal or a CI system does. */
@Tag("slow")
@Tag("smoke")
class RollbackUnderSignalsTest {
    /** The undo command waits for the test, so every signal arrives while the rollback is in progress. */
    private static final String RUNBOOK = """
        hosts: all
        steps:
          - copy: {dest: /var/lib/conf, content: new}
          - command:
              argv: ['true']
              undo: [sh, -c, 'echo >/var/lib/undoing; read line </var/lib/proceed']
          - wait-for: {path: /var/lib/never}
            timeout: 15m
        """;

    @TempDir
    private Path directory;

    @Test
    void finishesRollbackDespiteCtrlCAndAnyNumberOfOtherSignals() throws Exception {
        var inventory = LocalHostInventory.create(directory);
        var runbook = Files.writeString(directory.resolve("site.yml"), RUNBOOK);
        var conf = Files.writeString(directory.resolve("disk/conf"), "old");
        var undoing = createPipe("undoing");
        var proceed = createPipe("proceed");
        CliProcess running = new CliRunner(directory.resolve("state"))
                .startInOwnProcessGroup(
                        List.of("apply", runbook.toString(), "-i", inventory.toString(), "-y", "--json"))
                .awaitStep("wait-for");

        running.signalGroup("TERM");
        assertThat(Files.readString(undoing)).isEqualTo("\n");
        running.signalGroup("HUP").signalGroup("TERM");
        running.awaitLine(CliRunner.TIMEOUT, "The rollback will continue", "Ctrl-C twice");
        running.signalGroup("INT").awaitLine(CliRunner.TIMEOUT, "The rollback will continue", "Ctrl-C again");
        running.signalGroup("TERM");
        Files.writeString(proceed, "\n");

        assertThat(running.awaitResult(CliRunner.TIMEOUT)
                        .expect(ExitCode.ROLLED_BACK)
                        .stderr())
                .doesNotContain("Stopping immediately");
        assertThat(conf).hasContent("old");
    }

    private Path createPipe(String name) throws IOException, InterruptedException {
        var pipe = directory.resolve("disk").resolve(name);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }
}
