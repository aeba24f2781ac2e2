package dev.runbook.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests runs that lose their terminal. The host is local, so its shell is a child process of the CLI. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before every test
class LostTerminalTest {
    private static final String FIRST = """
        hosts: a
        steps:
          - name: Wait for the test
            command:
              argv: [sh, -c, "touch /var/lib/first; until [ -e /var/lib/go ]; do sleep 0.1; done"]
              undo: [rm, /var/lib/first]
            timeout: 3m
        """;
    private static final String SECOND =
            "  - {name: Second, command: {argv: [touch, /var/lib/second], undo: [rm, -f, /var/lib/second]}}\n";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"", " 2>&1 | cat"})
    void finishesRunAfterTerminalIsClosed(String pipe) throws Exception {
        try (var terminal = apply(FIRST + SECOND, pipe, "--yes")) {
            terminal.await("the first step starts", () -> Files.exists(onHost("first")));
            var controller = terminal.cli();
            terminal.hangUp();
            for (int count = 0; count < 3; count++) {
                new ProcessBuilder("kill", "-HUP", Long.toString(controller.pid()))
                        .start()
                        .waitFor();
            }
            var watcher = runner().startInBackground(List.of("runs", "watch", findRun()))
                    .awaitLine(CliRunner.TIMEOUT, "[ 1/2]", "Wait for the test");
            Files.createFile(onHost("go"));

            assertThat(watcher.awaitResult(CliRunner.TIMEOUT)
                            .expect(ExitCode.DONE)
                            .stdout())
                    .contains("[ 2/2] Second", "succeeded");
            assertThat(onHost("second")).exists();
            // The controller still writes to the host after the result. As an orphan, it may remain a zombie.
            terminal.await(
                    "the controller exits", () -> controller.info().command().isEmpty());
        }
    }

    @Test
    void answersPromptWithNoAfterTerminalIsClosed() throws Exception {
        try (var terminal = apply(FIRST + "  - confirm: {question: Really?}\n" + SECOND, "")) {
            terminal.awaitText("Apply this plan");
            terminal.type("yes\n");
            Files.createFile(onHost("go"));
            terminal.awaitText("Continue?");
            terminal.hangUp();

            terminal.await("the run rolls back", () -> !Files.exists(onHost("first")));

            assertThat(watch().expect(ExitCode.ROLLED_BACK).stdout()).contains("was not confirmed", "Rolled back.");
            assertThat(onHost("second")).doesNotExist();
        }
    }

    /** Ctrl-S blocks every write to the terminal, as a dead SSH connection does once its buffers are full. */
    @Test
    void finishesRunWhileTerminalAcceptsNoOutput() throws Exception {
        try (var terminal = apply(FIRST + SECOND, "", "--yes")) {
            terminal.await("the first step starts", () -> Files.exists(onHost("first")));
            terminal.type("\u0013");
            Thread.sleep(300);
            Files.createFile(onHost("go"));

            terminal.await("the second step runs", () -> Files.exists(onHost("second")));

            terminal.type("\u0011");
            terminal.awaitText("succeeded");
        }
    }

    @Test
    void watchReportsThatControllerHasDied() throws Exception {
        try (var terminal = apply(FIRST + SECOND, "", "--yes")) {
            terminal.await("the first step starts", () -> Files.exists(onHost("first")));
            terminal.cli().destroyForcibly();
            // The command must end after the controller, so that the host cannot deliver its result.
            terminal.await("the controller exits", () -> !terminal.cli().isAlive());
            Files.createFile(onHost("go"));
            // A resume would terminate a command that is still running.
            var status = onHost("runbook/runs/" + findRun() + "/program-0.status");
            terminal.await("the host records the exit status", () -> Files.exists(status));

            assertThat(watch().expect(ExitCode.INTERRUPTED).stdout())
                    .contains("no process on this machine is executing it", "runbook resume " + findRun());

            runner().run("resume", findRun(), "--yes").expect(ExitCode.DONE);
            assertThat(onHost("second")).exists();
        }
    }

    private ClosableTerminal apply(String runbook, String suffix, String... options)
            throws IOException, InterruptedException {
        var arguments = new ArrayList<>(List.of(
                "apply",
                Files.writeString(directory.resolve("runbook.yml"), runbook).toString(),
                "-i",
                LocalHostInventory.create(directory).toString()));
        arguments.addAll(List.of(options));
        return new ClosableTerminal(runner(), directory, arguments, suffix);
    }

    private CliResult watch() throws IOException {
        return runner().run("runs", "watch", findRun());
    }

    private CliRunner runner() {
        return new CliRunner(directory.resolve("state"));
    }

    private String findRun() throws IOException {
        return RunStore.forDirectory(runner().state()).listRuns().getFirst();
    }

    private Path onHost(String name) {
        return directory.resolve("disk").resolve(name);
    }
}
