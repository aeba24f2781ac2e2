package dev.runbook.cli.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class CommandCorrectionTest {
    @TempDir
    private Path directory;

    private CliResult run(List<String> arguments) {
        return new CliRunner(directory.resolve("state")).run(directory, Map.of(), arguments);
    }

    private CliResult run(String commandLine) {
        return run(List.of(commandLine.split(" ", -1)));
    }

    @Test
    void neverPrintsArgumentValueThatMayBeSecret() {
        var result = run(List.of(
                "apply",
                "own.yml",
                "--check",
                "--json",
                "-e",
                "team=red and blue",
                "-e",
                "token=canary",
                "-etokn=canary",
                "--extra-vars={token: canary}",
                "-e",
                "team=red token=canary",
                "-e",
                "ansible_become_password=canary",
                "-e",
                "team=sftp://me:canary@host/",
                "--become-password-command",
                "echo canary",
                "--password",
                "canary",
                "token=canary"));

        assertThat(result.expect(ExitCode.BAD_INPUT).stderr())
                .isEqualTo("runbook: unknown option --check\nRun `runbook apply --help` for usage.\n");
        assertThat(result.stdout()).contains("command-refused", "unknown option --check");
        assertThat(result.stdout() + result.stderr()).doesNotContain("canary");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        aply restore -e token=canary      | unknown command aply; did you mean apply?
        backup list /backups              | unknown command backup; did you mean backups?
        apply restore --limt=canary       | unknown option --limt; did you mean --limit?
        apply restore token=canary        | unexpected argument token=...
        apply restore -i -etoken=canary   | Expected parameter for option '--inventory'
        restore -e token=canary           | unknown command restore
        restore --help                    | unknown command restore
        """)
    void reportsOnlyFirstUnknownArgument(String typed, String expected) {
        assertThat(run(typed).expect(ExitCode.BAD_INPUT).stderr())
                .startsWith("runbook: " + expected + "\n")
                .doesNotContain("canary");
    }
}
