package dev.runbook.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.model.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Upgrades that etcd does not allow, from 3.5.16. */
class UpgradeRefusalsTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"3.7.1, skips-minor", "3.6.13, patch-too-old", "3.4.23, older-release", "3.5.1, older-release"})
    void theReleaseIsRefused(String version, String code) throws IOException {
        assertThat(problems(version)).containsOnly(code);
    }

    @ParameterizedTest
    @CsvSource({"3.5.1, apply downgrade-etcd", "3.4.23, apply restore-before-upgrade"})
    void suggestsDowngradeOnlyWhereEtcdSupportsIt(String version, String suggestion) throws IOException {
        var refused = (Planner.Result.Refused)
                new SamplePlans(folder, SampleFacts.stacked()).shipped("upgrade-etcd.yml", "version=" + version);
        assertThat(refused.problems())
                .isNotEmpty()
                .allMatch(problem -> problem.next().contains(suggestion));
    }

    @Test
    void aLaterPatchIsPlanned() throws IOException {
        assertThat(problems("3.5.30")).isEmpty();
    }

    private List<String> problems(String version) throws IOException {
        var plans = new SamplePlans(folder, SampleFacts.stacked());
        return switch (plans.shipped("upgrade-etcd.yml", "version=" + version)) {
            case Planner.Result.Planned _ -> List.of();
            case Planner.Result.Refused(var problems) ->
                problems.stream().map(Problem::code).toList();
        };
    }
}
