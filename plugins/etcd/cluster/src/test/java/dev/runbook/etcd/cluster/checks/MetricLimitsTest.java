package dev.runbook.etcd.cluster.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.language.RunOptions;
import dev.runbook.engine.language.RunbookLoadRequest;
import dev.runbook.engine.language.RunbookLoadResult;
import dev.runbook.engine.language.RunbookLoader;
import dev.runbook.engine.language.inventory.source.InvocationEnvironment;
import dev.runbook.engine.language.inventory.source.SudoPasswordAvailability;
import dev.runbook.etcd.cluster.testing.SampleCatalog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the threshold conditions on etcd metrics are validated when the runbook is loaded. */
class MetricLimitsTest {
    @TempDir
    private Path directory;

    private List<Problem> loadProblems(String limits) throws IOException {
        Files.writeString(directory.resolve("inventory.yml"), "all: {hosts: {h1: }}\n");
        Files.writeString(
                directory.resolve("runbook.yml"), "hosts: all\nsteps:\n  - verify:\n      metrics:\n" + limits + "\n");
        var loaded = new RunbookLoader(SampleCatalog.create())
                .load(new RunbookLoadRequest(
                        Path.of("runbook.yml"),
                        List.of(Path.of("inventory.yml")),
                        List.of(),
                        Optional.empty(),
                        RunOptions.DEFAULT,
                        Optional.empty(),
                        new InvocationEnvironment(directory, Path.of("/home/me"), "me"),
                        SudoPasswordAvailability.LATER));
        return loaded instanceof RunbookLoadResult.LoadFailure(var problems, var _) ? problems : List.of();
    }

    @Test
    void acceptsValidMetricConditions() throws IOException {
        assertThat(loadProblems("""
                    - db_in_use < 0.8 * quota
                    - db_size < 6000000000
                    - fsync_p99 < duration("25ms") and commit_p99 < duration("50ms")
                    - {condition: leader_changes < 5, warn: true}
                    - alarms == 0
            """)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        - fsnyc_p99 < duration("1s")            | 5:11 | unknown variable "fsnyc_p99"            | did you mean fsync_p99?
        - 'db_in_use < qouta'                   | 5:24 | unknown variable "qouta"                | did you mean quota?
        - {warn: true, condition: alarm == 0}   | 5:35 | unknown variable "alarm"                | did you mean alarms?
        - load < 5                              | 5:11 | unknown variable "load"                 | valid names: alarms, commit_p99,
        - fsync_p99 < 25                        | 5:21 | `<` cannot be applied to a duration and an integer | duration("25ms")
        - fsync_p99 < duration("25")            | 5:23 | invalid duration format                 | duration("25ms")
        - alarms == 0 or fsync_p99 < 25         | 5:36 | `<` cannot be applied to a duration and an integer | duration("25ms")
        - alarms                                | 5:11 | the expression is not a comparison      | a < b
        - 1 < 2                                 | 5:11 | the expression always has the same result, because it does not use any of the available variables | valid names: alarms
        - alarms ==                             | 5:20 | expected an expression, not the end of the expression | Jinja
        """)
    void reportsInvalidConditionWithItsPosition(String limit, String position, String summary, String hint)
            throws IOException {
        assertThat(loadProblems("        " + limit)).singleElement().satisfies(problem -> {
            assertThat(problem.where())
                    .isInstanceOfSatisfying(
                            Problem.ProblemLocation.FileLocation.class,
                            in -> assertThat(in.position()).hasToString("runbook.yml:" + position));
            assertThat(problem.summary()).isEqualTo(summary);
            assertThat(problem.next()).contains(hint);
        });
    }
}
