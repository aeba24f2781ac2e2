package dev.runbook.etcd.operations;

import static dev.runbook.engine.controller.reports.ReportAssertions.assertReports;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.GoldenFiles;
import dev.runbook.engine.controller.reports.CliCommandResults;
import dev.runbook.engine.controller.reports.json.JsonLinesWriter;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.controller.reports.json.LineSchema;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.simulator.prove.ScenarioRunner;
import dev.runbook.engine.runtime.simulator.prove.SimulationResults;
import dev.runbook.etcd.cluster.facts.SampleFacts;
import dev.runbook.etcd.cluster.testing.SamplePlans;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reports of a plan and of its failure scenarios. */
class PlanFindingsTest {

    private static final Instant BEGAN = Instant.parse("2026-01-02T03:04:05Z");

    @TempDir
    private Path directory;

    @Test
    void writesReportsForPlan() throws IOException {
        var plan = new SamplePlans(directory, SampleFacts.stacked()).requirePlan("""
            - name: Turn | it *up*
              hosts: cp1
              patch-manifest: {part: kube-apiserver, flags: {v: "2"}}
            - wait-for: {path: /etc/kubernetes}
            - commit:
            """);
        assertReports(
                "plan",
                new CliCommandResults(
                        "plan",
                        "restore.yml",
                        BEGAN,
                        Duration.ofMillis(900),
                        plan.warnings(),
                        Optional.of(plan),
                        List.of(),
                        Optional.empty(),
                        Optional.empty()));
    }

    /**
     * The runbook creates a file with `touch` but does not remove it on rollback, so the simulation reports an
     * incomplete rollback.
     */
    @Test
    void writesReportsForSimulationWithInvariantViolations() throws IOException {
        var plan = new SamplePlans(directory, SampleFacts.external()).requirePlan("""
            - name: Touch it without an undo
              hosts: etcd1
              command: {argv: [touch, /etc/kubernetes/left], undo: ["true"]}
            - name: Check
              hosts: etcd2
              wait-for: {path: /etc/default}
            - commit:
            """);
        var proof = new ScenarioRunner(1).runAllScenarios(plan, _ -> {});
        assertThat(proof.failed()).isNotEmpty();
        assertReports("proof", simulationFindings(plan, proof));
        var lines = JsonOutputMapper.of("restore.yml", proof, Duration.ofMillis(1500)).stream()
                .map(JsonLinesWriter::write)
                .toList();
        lines.forEach(LineSchema::assertMatchesSchema);
        GoldenFiles.assertMatches("report/findings/proof.jsonl", String.join("\n", lines) + "\n");
    }

    private static CliCommandResults simulationFindings(Plan plan, SimulationResults proof) {
        return new CliCommandResults(
                "prove",
                "restore.yml",
                BEGAN,
                Duration.ofMillis(1500),
                List.of(),
                Optional.of(plan),
                List.of(),
                Optional.empty(),
                Optional.of(proof));
    }
}
