package dev.runbook.engine.transport.shell.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the progress messages of waiting scripts. Reporting progress must never abort the wait, even if nothing reads
 * the messages.
 */
@Timeout(30)
class WaitProgressScriptTest {
    private static final String START =
            ShellLibrary.functionDefinitions() + "\nrb_nonce=N\nrb_run=\nrb_number=-\nexec 4>&1\nset -eu\n";

    @TempDir
    private Path directory;

    private Process start(String shell, String script) throws Exception {
        var file = Files.writeString(directory.resolve("script"), START + script);
        return new ProcessBuilder(shell, file.toString())
                .redirectError(directory.resolve("errors").toFile())
                .start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"dash", "bash"})
    void keepsWaitingAfterConnectionIsLost(String shell) throws Exception {
        var marker = directory.resolve("proof");
        var process =
                start(shell, "rb_report_progress one\nsleep 1\nrb_report_progress_now two\ntouch " + marker + "\n");
        // Close the script's output before the second progress message, to simulate a lost connection.
        process.getInputStream().close();
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).isZero();
        assertThat(marker).exists();
        assertThat(directory.resolve("errors")).isEmptyFile();
    }

    @Test
    void reportsProgressOnlyOnChangeAndAtMostEveryTwoSeconds() throws Exception {
        var process = start("sh", """
            rb_read_uptime() { rb_uptime=$now; }
            now=100
            rb_report_progress one
            rb_report_progress one
            now=101
            rb_report_progress two
            rb_report_progress_now three
            rb_report_progress_now three
            now=103
            rb_report_progress four
            rb_report_progress_now "$(printf '%0600d' 0)"
            """);
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isZero();
        assertThat(output.lines().filter(line -> !line.isEmpty() && !line.startsWith("N ")))
                .containsExactly("one", "three", "four", "0".repeat(500));
    }
}
