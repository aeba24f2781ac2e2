package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliRunner;
import dev.runbook.cli.testing.LocalHostInventory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the exit status with which a CI job detects drift. */
@Tag("slow")
class DetailedExitCodeTest {
    @ParameterizedTest
    @CsvSource({"wanted, DONE", "drifted, CHANGES"})
    void reportsChangedFileButNotReadOnlyCommand(String content, ExitCode expected, @TempDir Path directory)
            throws IOException {
        var inventory = LocalHostInventory.create(directory);
        var file = Files.writeString(directory.resolve("disk/app.conf"), content);
        var runbook = Files.writeString(directory.resolve("runbook.yml"), """
            hosts: all
            steps:
              - command: {argv: ["true"], read_only: true}
              - copy: {dest: /var/lib/app.conf, content: wanted}
              - checkpoint:
            """);

        new CliRunner(directory.resolve("state"))
                .run("plan", runbook.toString(), "-i", inventory.toString(), "--detailed-exitcode")
                .expect(expected);

        assertThat(file).hasContent(content);
    }
}
