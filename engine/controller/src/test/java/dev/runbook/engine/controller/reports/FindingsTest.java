package dev.runbook.engine.controller.reports;

import static dev.runbook.engine.controller.reports.ReportAssertions.assertReports;
import static dev.runbook.engine.controller.reports.ReportAssertions.assertValid;
import static org.assertj.core.api.Assertions.assertThat;

import dev.runbook.RecordArbitraries;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SourcePosition;
import dev.runbook.engine.controller.reports.junit.JunitSuite;
import dev.runbook.engine.controller.reports.junit.JunitXmlWriter;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/** Tests the JUnit XML and Markdown reports of a validation, a plan, a successful run and a failed run. */
class FindingsTest {
    private static final Instant BEGAN = Instant.parse("2026-01-02T03:04:05Z");

    private static CliCommandResults findings(
            String command, List<Problem> problems, List<RunEvent> events, Optional<RunOutcome> outcome) {
        return new CliCommandResults(
                command,
                "restore.yml",
                BEGAN,
                Duration.ofMillis(5600),
                problems,
                Optional.empty(),
                events,
                outcome,
                Optional.empty());
    }

    private static List<Problem> problems() {
        return List.of(
                Problem.at(
                        new SourcePosition("runbooks/restore.yml", 3, 5, 5, "    stopp-etcd: {}"),
                        "unknown-step",
                        "there is no step type \"stopp-etcd\"",
                        "did you mean stop-etcd?"),
                Problem.onHost("cp1", "no-space", "<1 GiB is free | of 4", "").asWarning(),
                Problem.onCommandLine("unknown-tag", "no step has the tag \"x\"", "known: a, b"));
    }

    @Test
    void writesReportsForValidationResult() throws IOException {
        assertReports("problems", findings("validate", problems(), List.of(), Optional.empty()));
        assertReports("no-problem", findings("validate", List.of(), List.of(), Optional.empty()));
    }

    @Test
    void writesReportsForSuccessfulAndFailedRuns() throws IOException {
        assertReports(
                "succeeding",
                findings("apply", List.of(), SampleRuns.successfulRun(), Optional.of(new RunOutcome.SuccessOutcome())));
        var cause = new RunEvent.StopCause.ActionFailed(
                1, "Stop every member", "etcd2", "stop etcd.service", SampleRuns.FAILURE);
        var left =
                new RunOutcome.UnresolvedAction("etcd1", "Stop every member", "start etcd.service", SampleRuns.FAILURE);
        assertReports(
                "failing",
                findings(
                        "apply",
                        List.of(),
                        SampleRuns.failedRun(),
                        Optional.of(new RunOutcome.ManualInterventionOutcome(cause, false, List.of(left), Set.of()))));
    }

    /** Any text, including control characters, must produce valid XML that contains all test cases. */
    @Property(tries = 200)
    void writesValidXmlForAnyTestSuite(@ForAll("suites") List<JunitSuite> suites) {
        var xml = JunitXmlWriter.write(suites, "ci-7");
        assertValid(xml);
        assertThat(xml.split("<testcase ", -1))
                .hasSize(1
                        + suites.stream()
                                .mapToInt(suite -> suite.cases().size())
                                .sum());
    }

    @Provide
    Arbitrary<List<JunitSuite>> suites() {
        return RecordArbitraries.of(JunitSuite.class).list().ofMaxSize(3);
    }
}
