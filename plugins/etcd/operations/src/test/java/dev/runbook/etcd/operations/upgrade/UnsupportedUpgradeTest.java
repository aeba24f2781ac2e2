package dev.runbook.etcd.operations.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.runtime.plan.Planner;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests version changes from 3.5.16 that etcd does not support. */
class UnsupportedUpgradeTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({
        "3.7.1, skips-minor-version",
        "3.6.13, patch-too-old",
        "3.4.23, target-version-older",
        "3.5.1, target-version-older"
    })
    void rejectsUnsupportedTargetVersion(String version, String code) throws IOException {
        assertThat(problemCodes(version)).containsOnly(code);
    }

    @ParameterizedTest
    @CsvSource({"3.5.1, apply downgrade-etcd", "3.4.23, apply restore-before-upgrade"})
    void suggestsDowngradeOnlyWhenEtcdSupportsIt(String version, String suggestion) throws IOException {
        var refused = (Planner.PlanningResult.RejectedPlan)
                new SamplePlans(directory, SampleFacts.stacked()).planBundled("upgrade-etcd.yml", "version=" + version);
        assertThat(refused.problems())
                .isNotEmpty()
                .allMatch(problem -> problem.next().contains(suggestion));
    }

    @Test
    void allowsUpgradeToLaterPatchVersion() throws IOException {
        assertThat(problemCodes("3.5.30")).isEmpty();
    }

    private List<String> problemCodes(String version) throws IOException {
        var plans = new SamplePlans(directory, SampleFacts.stacked());
        return switch (plans.planBundled("upgrade-etcd.yml", "version=" + version)) {
            case Planner.PlanningResult.SuccessfulPlan _ -> List.of();
            case Planner.PlanningResult.RejectedPlan(var problems) ->
                problems.stream().map(Problem::code).toList();
        };
    }
}
