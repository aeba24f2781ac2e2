package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests file arguments when the working directory is not a source checkout. */
@Tag("slow")
class FileArgumentsTest {
    @TempDir
    private Path directory;

    private CliResult run(String... arguments) {
        return new CliRunner(directory.resolve("state")).run(directory, Map.of(), List.of(arguments));
    }

    @ParameterizedTest
    @ValueSource(strings = {"validate", "plan", "prove"})
    void neverReplacesMissingPathWithShippedRunbook(String command) {
        assertThat(run(command, "runbooks/restore.yml", "-i", "simulated")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("runbooks/restore.yml does not exist", "specify only its name: restore");
    }

    @Test
    void doesNotFallBackToShippedInventoryWhenPathIsMissing() {
        assertThat(run("validate", "restore", "-i", "inventory/simulated.yml")
                        .expect(ExitCode.BAD_INPUT)
                        .stderr())
                .contains("inventory/simulated.yml does not exist");
    }

    @Test
    void prefersShippedRunbookToLocalDirectoryWithSameName() throws IOException {
        Files.createDirectory(directory.resolve("backup"));
        Files.writeString(directory.resolve("vars.yml"), "to: from-the-file.db\n");
        assertThat(run("plan", "backup", "-i", "simulated", "-e", "@vars.yml")
                        .expect(ExitCode.DONE)
                        .stdout())
                .contains("Using the runbook " + CliRunner.shippedRunbook("backup.yml"), "from-the-file.db");
    }

    @Test
    void rejectsNameThatMatchesBothLocalFileAndShippedRunbook() throws IOException {
        Files.writeString(directory.resolve("restore"), "name: Mine\n");
        assertThat(run("validate", "restore").expect(ExitCode.BAD_INPUT).stderr())
                .contains("is both a file", "./restore");
    }
}
