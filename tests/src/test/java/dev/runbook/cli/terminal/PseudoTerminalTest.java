package dev.runbook.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.ClosableTerminal;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the progress display and the confirmation on a pseudo-terminal created by script(1). */
@Timeout(60)
@Tag("slow")
class PseudoTerminalTest {
    @TempDir
    private Path directory;

    private String run(String before, String arguments, Map<String, String> variables)
            throws IOException, InterruptedException {
        assertThat(Files.isExecutable(Path.of("/usr/bin/script"))).isTrue();
        var java = Path.of(System.getProperty("java.home"), "bin", "java");
        // Reset SIGINT, because a build that runs as a background job of a script passes an ignored SIGINT to its
        // children.
        var command = "stty rows 20 cols 60; " + before + "exec env --default-signal=INT " + java
                + " -XX:TieredStopAtLevel=1 -cp '"
                + System.getProperty("java.class.path") + "' " + DisplayMain.class.getName() + " " + arguments;
        var script = Files.writeString(directory.resolve("command"), command);
        var builder = new ProcessBuilder(
                        "script",
                        "-qefc",
                        "sh " + script,
                        directory.resolve("log").toString())
                .redirectInput(Path.of("/dev/null").toFile())
                .redirectErrorStream(true);
        builder.environment().remove("NO_COLOR");
        builder.environment().put("TERM", "xterm-256color");
        builder.environment().put("TERMINAL_LOG", directory.resolve("log").toString());
        builder.environment().putAll(variables);
        var process = builder.start();
        try {
            var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            process.waitFor();
            // The terminal driver echoes input and converts each LF to CRLF.
            return output.replace("\r\n", "\n").replace("^D\b\b", "");
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
        }
    }

    private static EmulatedTerminal emulate(String output) {
        var terminal = new EmulatedTerminal(60, 20);
        terminal.write(output);
        return terminal;
    }

    @Test
    void redrawsProgressAndErasesItAtExit() throws Exception {
        var output = run("", "", Map.of());
        assertThat(output)
                .containsPattern("waiting for cp1, cp2 to respond, \\d s")
                .contains("waiting for cp2");
        var terminal = emulate(output);
        assertThat(terminal.text()).containsExactly("begin", "cp1 responded", "end", "");
        assertThat(terminal.isCursorVisible()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"no, BAD_INPUT", "yes, DONE"})
    @Timeout(600) // includes packaging the program
    void appliesPlanOnlyAfterYes(String answer, ExitCode expected) throws Exception {
        var file = directory.resolve("changed");
        var playbook = Files.writeString(directory.resolve("site.yml"), """
            - hosts: localhost
              gather_facts: false
              tasks:
                - copy: {content: text, dest: %s}
            """.formatted(file));
        var inventory = Files.writeString(directory.resolve("hosts.ini"), "localhost ansible_connection=local\n");
        var runner = new CliRunner(directory.resolve("state"));
        var arguments = List.of("apply", playbook.toString(), "-i", inventory.toString());

        try (var terminal = new ClosableTerminal(runner, directory, arguments, "; echo status=$?.")) {
            terminal.awaitText("[yes/no]");
            assertThat(file).doesNotExist();
            terminal.type(answer + "\n");
            terminal.awaitText("status=" + expected.number() + ".");
        }
        assertThat(Files.exists(file)).isEqualTo(expected == ExitCode.DONE);
    }

    @Test
    void clearsProgressOnInterrupt() throws Exception {
        var seen = "until grep -qs 'waiting for cp2' '" + directory.resolve("log") + "'; do sleep 0.2; done";
        var output = run("pid=$$; (" + seen + "; kill -INT $pid) & ", "for-ever", Map.of());
        assertThat(output).contains("waiting for cp2");
        assertThat(emulate(output).text())
                .startsWith("begin", "cp1 responded")
                .noneMatch(line -> line.contains("waiting"));
        assertThat(emulate(output).isCursorVisible()).isTrue();
    }

    @Test
    void printsPlainLinesOnDumbTerminal() throws Exception {
        assertThat(run("", "", Map.of("TERM", "dumb"))).isEqualTo("begin\ncp1 responded\nend\n");
    }

    @Test
    void showsLiveProgressWithoutColor() throws Exception {
        var output = run("", "", Map.of("NO_COLOR", "1"));
        assertThat(output).contains("waiting for cp2").doesNotContainPattern("\u001b\\[[0-9;]*m");
    }
}
