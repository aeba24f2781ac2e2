package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.model.Problem;
import dev.runbook.engine.controller.reports.CliCommandResults;
import dev.runbook.engine.formats.text.CountFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Renders the HTML report for a CLI command that produced neither a run nor a plan. The report shows the errors, or the
 * failure scenarios of {@code runbook prove}.
 */
final class FindingsReportPage {
    private static final HtmlTemplate TEMPLATE = HtmlTemplate.load("findings");

    record ViewModel(
            CliCommandResults findings,
            ReportSummary verdict,
            List<ProblemView> problems,
            List<InvariantViolation> violations,
            Map<String, Map<String, Integer>> scenarioCounts) {}

    record ProblemView(String location, Problem problem) {}

    record InvariantViolation(String scenarios, String trace) {}

    private FindingsReportPage() {}

    static String render(CliCommandResults findings) {
        var problems = findings.problems().stream()
                .map(problem -> new ProblemView(formatLocation(problem), problem))
                .toList();
        var violations = new ArrayList<InvariantViolation>();
        var counts = new LinkedHashMap<String, Map<String, Integer>>();
        findings.simulation().ifPresent(results -> {
            results.groupFailuresByCause()
                    .forEach((cause, count) -> violations.add(new InvariantViolation(
                            CountFormatter.format(count, "scenario"), String.join("\n", cause.trace()))));
            counts.put("faults", results.kinds());
            counts.put("final state", results.finalStates());
        });
        return TEMPLATE.render(
                "runbook " + findings.command() + " " + findings.subject(),
                new ViewModel(findings, buildReportSummary(findings), problems, violations, counts));
    }

    private static ReportSummary buildReportSummary(CliCommandResults findings) {
        if (findings.simulation().isPresent()) {
            var results = findings.simulation().get();
            return results.failed().isEmpty()
                    ? new ReportSummary(
                            ReportSummary.Severity.GOOD,
                            "No violations",
                            "All " + results.scenarioCount()
                                    + " failure scenarios ended with the cluster either restored or unchanged.",
                            List.of())
                    : new ReportSummary(
                            ReportSummary.Severity.BAD,
                            "Invariants violated",
                            results.formatSummary() + ".",
                            List.of(new ReportSummary.Recommendation(
                                    "Do not apply this runbook. The traces below show how each failed scenario"
                                            + " leaves the cluster in an unsafe state.")));
        }
        int errors = findings.errors().size();
        return errors == 0
                ? new ReportSummary(ReportSummary.Severity.GOOD, "No problems found", "", List.of())
                : new ReportSummary(
                        ReportSummary.Severity.BAD,
                        CountFormatter.format(errors, "problem blocks the run", "problems block the run"),
                        "Nothing was changed.",
                        List.of(new ReportSummary.Recommendation("Follow the hint for each problem below.")));
    }

    private static String formatLocation(Problem problem) {
        return switch (problem.where()) {
            case Problem.ProblemLocation.FileLocation(var position) -> position + ": ";
            case Problem.ProblemLocation.HostLocation(var host, var step) ->
                host + step.map(name -> ", " + name).orElse("") + ": ";
            case Problem.ProblemLocation.CommandLineLocation() -> "";
        };
    }
}
