package dev.runbook.etcd.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.engine.controller.reports.PlanOverview;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the overview of a restore fits on one screen regardless of the number of members. */
class PlanOverviewTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"stacked, 3", "stacked, 5", "external, 3"})
    void fitsPlanOverviewOnOneScreen(String layout, int members) throws IOException {
        var facts = layout.equals("stacked") ? SampleFacts.stacked(members) : SampleFacts.external();
        var plans = new SamplePlans(directory, facts);
        var plan = SamplePlans.requirePlan(plans.planBundled("restore.yml", plans.snapshotInput()));

        var lines = new PlanOverview(plan, OutputStyle.PLAIN, false)
                .render(
                        Map.of("snapshot", plans.snapshotInput().substring("snapshot=".length())),
                        List.of(),
                        List.of());

        assertThat(lines).hasSizeLessThanOrEqualTo(25);
        GoldenFiles.assertMatches(
                "plan/overview/" + layout + "-" + members + ".txt",
                String.join("\n", lines).replace(directory.toString(), "FOLDER") + "\n");
    }

    @Test
    void namesOtherInterruptedServiceNextToRollingRestart() throws IOException {
        var plan = new SamplePlans(directory, SampleFacts.stacked())
                .requirePlan("- restart-etcd:\n- service: {name: containerd, state: restarted}");

        assertThat(new PlanOverview(plan, OutputStyle.PLAIN, false).render(Map.of(), List.of(), List.of()))
                .anyMatch(line -> line.startsWith("Downtime: ") && line.contains("containerd"));
    }
}
