package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that commands in one JVM are as independent as processes. Most other tests of this module rely on that. */
class ConcurrentCommandsTest {
    /** The first step waits for the other command, so that both commands run at the same time. */
    private static final String RUNBOOK = """
        hosts: localhost
        steps:
          - command:
              argv: [sh, -c, 'touch "$OWN/started"; until [ -e "$OTHER/started" ]; do sleep 0.05; done']
              read_only: true
          - commit:
          - command: {argv: [sh, -c, 'echo "saw $OWN" >&2; false'], read_only: true}
        """;

    @TempDir
    private Path directory;

    @Test
    void givesEachCommandItsOwnVariablesDirectoryOutputAndHints() throws IOException {
        for (var name : List.of("first", "second")) {
            var own = Files.createDirectory(directory.resolve(name));
            Files.writeString(own.resolve("runbook.yml"), RUNBOOK);
            Files.writeString(own.resolve("hosts.ini"), "");
        }

        var background = NodeSet.startAsync(() -> apply("first", "second"));
        var second = apply("second", "first");
        var first = background.get();

        assertBelongsTo(first, "first", "second");
        assertBelongsTo(second, "second", "first");
    }

    @Test
    void takesOverRunOfAnotherThread() {
        var cli = new CliRunner(directory.resolve("state"));
        var first = cli.startAndPauseAfter(
                3,
                List.of(
                        "apply",
                        "backup",
                        "-i",
                        "simulated",
                        "-e",
                        "to=" + directory.resolve("backup.db"),
                        "-y",
                        "--json"));
        var run = first.runId() + "-sim";
        assertThat(cli.run("resume", run, "-y").expect(ExitCode.PREFLIGHT).stderr())
                .contains("run-is-active");

        var second = cli.startInBackground(List.of("resume", run, "--take-over", "-y"));
        first.awaitLine(CliRunner.TIMEOUT, "is taking over this run").proceed();

        assertThat(first.awaitResult(CliRunner.TIMEOUT).stderr()).contains("Taken over.");
        // The second command has the lock, but the simulated hosts belonged to the first command.
        assertThat(second.awaitResult(CliRunner.TIMEOUT).stderr()).contains("was simulated");
    }

    private CliResult apply(String name, String other) {
        var own = directory.resolve(name);
        var variables =
                Map.of("OWN", own.toString(), "OTHER", directory.resolve(other).toString());
        return new CliRunner(own.resolve("state"))
                .run(
                        own,
                        variables,
                        List.of(
                                "apply",
                                "runbook.yml",
                                "-i",
                                "hosts.ini",
                                "--user",
                                name,
                                "--summary",
                                "summary.md",
                                "-y"));
    }

    private void assertBelongsTo(CliResult result, String name, String other) {
        assertThat(result.expect(ExitCode.STUCK).toString())
                .contains("saw " + directory.resolve(name), "runbook resume " + result.runId() + " --user " + name)
                .doesNotContain("saw " + directory.resolve(other), "--user " + other);
        assertThat(directory.resolve(name).resolve("summary.md")).content().contains(result.runId());
    }
}
