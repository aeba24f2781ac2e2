package dev.runbook.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.testing.CliResult;
import dev.runbook.cli.testing.CliRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a runbook with {@code require_hosts} does not run without one of those hosts. */
class RequiredHostsTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void writeRunbooks() throws IOException {
        Files.writeString(directory.resolve("all.yml"), """
            hosts: etcd
            require_hosts: etcd
            steps:
              - verify: {members: quorum}
            """);
        Files.writeString(directory.resolve("outer.yml"), "steps: [include: all.yml]\n");
        Files.writeString(directory.resolve("narrow.yml"), "steps: [{include: all.yml, hosts: 'cp1,cp2'}]\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        all.yml    | --limit=cp1,cp2   | --limit excludes cp3
        outer.yml  | --limit=cp1,cp2   | --limit excludes cp3
        all.yml    | --unreachable=cp3 | cp3 is declared unreachable
        narrow.yml | --strict          | no step runs on cp3
        """)
    void refusesToRunWithoutARequiredHost(String runbook, String option, String reason) {
        var result = plan(runbook, "-i", "simulated", option);

        assertThat(result.exitCode()).as("%s", result).isNotZero();
        assertThat(result.stderr()).contains("all.yml:2:16", reason);
    }

    @Test
    void acceptsALimitThatSelectsEveryRequiredHost() {
        plan("all.yml", "-i", "simulated", "--limit=cp*").expect(ExitCode.DONE);
    }

    private CliResult plan(String runbook, String... options) {
        var arguments =
                new ArrayList<>(List.of("plan", directory.resolve(runbook).toString()));
        arguments.addAll(List.of(options));
        return new CliRunner(directory.resolve("state")).run(arguments);
    }
}
