package dev.runbook.etcd.doctor.reports;

import dev.runbook.engine.controller.reports.html.HtmlTemplate;
import dev.runbook.engine.controller.reports.html.ReportSummary;
import dev.runbook.etcd.cluster.health.HealthIndicator;
import dev.runbook.etcd.cluster.health.MemberHealth;
import dev.runbook.etcd.doctor.diagnosis.Cause;
import dev.runbook.etcd.doctor.diagnosis.Diagnosis;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Renders an HTML page with a diagnosis and the health of the members over time. Each health indicator has a row of small plots with a common
 * scale.
 */
public final class HealthReportPage {
    private static final int WIDTH = 200;
    private static final int HEIGHT = 48;
    private static final HtmlTemplate TEMPLATE = HtmlTemplate.load(HealthReportPage.class, "health");

    record ViewModel(
            ReportSummary verdict,
            List<Cause> causes,
            Instant from,
            Duration duration,
            int width,
            int height,
            List<PlotRow> rows) {}

    record PlotRow(String id, String label, List<Plot> plots) {}

    record Plot(String caption, long thresholdY, String path) {}

    private HealthReportPage() {}

    /**
     * Renders the etcd health report as HTML.
     *
     * @param members the health of each member over the whole reporting period, or an empty list if it was not measured
     * @param intervals the health of each member in every sampling interval between the start and end times
     */
    public static String render(
            Diagnosis diagnosis,
            List<MemberHealth> members,
            List<List<MemberHealth>> intervals,
            Instant from,
            Instant to) {
        var rows = new ArrayList<PlotRow>();
        for (var indicator : HealthIndicator.values()) {
            var plots = members.stream()
                    .map(member -> buildPlot(indicator, member, intervals))
                    .toList();
            if (!plots.isEmpty()) {
                rows.add(new PlotRow(indicator.name(), indicator.label(), plots));
            }
        }
        return TEMPLATE.render(
                "Diagnosis",
                new ViewModel(
                        buildReportSummary(diagnosis),
                        diagnosis.causes(),
                        from,
                        Duration.between(from, to),
                        WIDTH,
                        HEIGHT,
                        rows));
    }

    private static ReportSummary buildReportSummary(Diagnosis diagnosis) {
        var severity = switch (diagnosis.status()) {
            case HEALTHY -> ReportSummary.Severity.GOOD;
            case AT_RISK, UNKNOWN -> ReportSummary.Severity.WARNING;
            case DEGRADED, OUTAGE -> ReportSummary.Severity.BAD;
        };
        return new ReportSummary(severity, diagnosis.verdict(), String.join(" ", diagnosis.notes()), List.of());
    }

    private static Plot buildPlot(HealthIndicator indicator, MemberHealth member, List<List<MemberHealth>> intervals) {
        double top = intervals.stream()
                .flatMap(List::stream)
                .flatMap(each -> each.indicatorValue(indicator).stream())
                .reduce(Math.max(1, indicator.limit()), Math::max);
        var path = new StringBuilder();
        boolean drawing = false;
        for (int index = 0; index < intervals.size(); index++) {
            var value = intervals.get(index).stream()
                    .filter(each -> each.host().equals(member.host()))
                    .findFirst()
                    .flatMap(each -> each.indicatorValue(indicator));
            if (value.isPresent()) {
                path.append(drawing ? 'L' : 'M')
                        .append(WIDTH * index / intervals.size())
                        .append(' ')
                        .append(toYCoordinate(value.get() / top))
                        .append('H')
                        .append(WIDTH * (index + 1) / intervals.size());
            }
            drawing = value.isPresent();
        }
        var caption = member.host() + ": "
                + member.indicatorValue(indicator).map(indicator::format).orElse("not measured");
        return new Plot(caption, toYCoordinate(indicator.limit() / top), path.toString());
    }

    private static long toYCoordinate(double part) {
        return Math.round(HEIGHT - 4 - (HEIGHT - 8) * part);
    }
}
