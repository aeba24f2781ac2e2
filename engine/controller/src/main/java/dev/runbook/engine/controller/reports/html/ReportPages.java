package dev.runbook.engine.controller.reports.html;

import dev.runbook.engine.controller.reports.CliCommandResults;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Renders the HTML reports of one CLI invocation, with one page per run. If no run started, renders a single page for
 * the plan, the failure scenarios or the errors.
 */
public final class ReportPages {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    private ReportPages() {}

    /** Returns the HTML reports by file name, such as {@code apply-20260102-030405-abcd.html}. */
    public static SequencedMap<String, String> render(
            CliCommandResults findings, Optional<PlanReportPage.PlanPageContext> context) {
        var pages = new LinkedHashMap<String, String>();
        var runs = groupByRun(findings.events());
        var forecast = context.flatMap(PlanReportPage.PlanPageContext::forecast);
        runs.forEach((run, events) -> {
            boolean isLast = run.equals(runs.lastEntry().getKey());
            pages.put(
                    buildFileName(findings, run),
                    RunReportPage.render(events, forecast, isLast ? findings.outcome() : Optional.empty()));
        });
        if (pages.isEmpty()
                && findings.simulation().isEmpty()
                && findings.errors().isEmpty()) {
            findings.plan()
                    .ifPresent(plan -> context.ifPresent(known ->
                            pages.put(buildFileName(findings, plan.run().id()), PlanReportPage.render(plan, known))));
        }
        if (pages.isEmpty()) {
            pages.put(buildFileName(findings, STAMP.format(findings.startTime())), FindingsReportPage.render(findings));
        }
        return pages;
    }

    private static String buildFileName(CliCommandResults findings, String id) {
        return findings.command() + "-" + id + ".html";
    }

    /**
     * Groups events by run ID. One CLI command can have several runs, because it may first produce an input in a
     * separate run.
     */
    private static SequencedMap<String, List<RunEvent>> groupByRun(List<RunEvent> events) {
        var runs = new LinkedHashMap<String, List<RunEvent>>();
        var current = Optional.<String>empty();
        for (var event : events) {
            if (event instanceof RunEvent.RunBegan began) {
                current = Optional.of(began.run());
            }
            current.ifPresent(
                    run -> runs.computeIfAbsent(run, _ -> new ArrayList<>()).add(event));
        }
        return runs;
    }
}
