package dev.runbook.cli.catalog;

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

@Tag("slow")
class ListAndShowTest {
    @TempDir
    private Path directory;

    private CliResult run(String... arguments) {
        return new CliRunner(directory).run(directory, Map.of(), List.of(arguments));
    }

    @Test
    void listsRunbooksGroupedByUseCaseOnOneScreen() {
        var output = run("list").expect(ExitCode.DONE).stdout();

        assertThat(output).containsSubsequence("Data or quorum is lost:\n", "  restore-lost-quorum  ", "Upgrades:\n");
        assertThat(output.lines()).hasSizeLessThanOrEqualTo(40).allMatch(line -> line.length() <= 80);
    }

    @Test
    void showsInheritedInputsAndExamplesOfShippedRunbook() {
        assertThat(run("show", "make-room").expect(ExitCode.DONE).stdout())
                .containsSubsequence(
                        "make-room: Free space in a full etcd database\nWhen to use: Writes fail",
                        "No\nkeys are deleted.",
                        "  snapshot (path, optional)\n",
                        "  quota_mib (int, default: 0)\n      New quota in MiB",
                        "  allow (list, optional)\n",
                        "Examples:\n  runbook apply make-room -i inventory/prod.yml\n");
    }

    @Test
    void generatesExampleCommandAndMasksSecretDefaultForCustomRunbook() throws IOException {
        Files.writeString(directory.resolve("own.yml"), """
            description: Notifies a team.
            hosts: all
            inputs:
              team: {choices: [red, blue], description: Team to notify}
              token: secret
              fallback: {type: secret, default: canary-value}
            steps: []
            """);

        assertThat(run("show", "own.yml").expect(ExitCode.DONE).stdout()).isEqualTo("""
            own.yml

            Notifies a team.

            Inputs (set with -e NAME=VALUE):
              team (string, required, one of: red, blue)
                  Team to notify
              token (secret, required, set with -e @FILE)
              fallback (secret, default: ***, set with -e @FILE)

            Examples:
              runbook apply own.yml -i INVENTORY -e team=STRING -e @FILE

            File: own.yml
            """);
    }

    @Test
    void suggestsMatchingRunbookForMisspelledOrPartialName() {
        assertThat(run("show", "restroe").expect(ExitCode.BAD_INPUT).stderr()).contains("did you mean restore?");
        assertThat(run("show", "quorum").expect(ExitCode.BAD_INPUT).stderr())
                .contains("did you mean restore-lost-quorum?");
    }

    @Test
    void reportsPositionOfInvalidInput() throws IOException {
        Files.writeString(directory.resolve("own.yml"), "inputs:\n  count: integer\n");

        var result = run("show", "own.yml").expect(ExitCode.BAD_INPUT);

        assertThat(result.stderr()).contains("own.yml:2:10: error[unknown-type]");
        assertThat(result.stdout()).isEmpty();
    }
}
