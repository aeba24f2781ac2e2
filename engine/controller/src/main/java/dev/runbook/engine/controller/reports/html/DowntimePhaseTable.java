package dev.runbook.engine.controller.reports.html;

import dev.runbook.engine.controller.reports.DowntimeTracker;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The table of downtime by phase in an HTML report. Columns without values are omitted. */
record DowntimePhaseTable(List<String> columns, Map<String, List<Optional<Duration>>> rows) {
    static DowntimePhaseTable of(
            Map<? extends DowntimeTracker.Phase, Duration> predicted,
            Map<? extends DowntimeTracker.Phase, Duration> measured) {
        var columns = new LinkedHashMap<String, Map<? extends DowntimeTracker.Phase, Duration>>();
        columns.put("predicted", predicted);
        columns.put("measured", measured);
        columns.values().removeIf(Map::isEmpty);
        var rows = new LinkedHashMap<String, List<Optional<Duration>>>();
        Stream.<DowntimeTracker.Phase>concat(predicted.keySet().stream(), measured.keySet().stream())
                .sorted(Comparator.comparingInt(DowntimeTracker.Phase::ordinal))
                .forEach(phase -> rows.put(
                        phase.description(),
                        columns.values().stream()
                                .map(column -> Optional.ofNullable(column.get(phase)))
                                .toList()));
        rows.put(
                "total",
                columns.values().stream()
                        .map(column -> column.values().stream().reduce(Duration::plus))
                        .toList());
        return new DowntimePhaseTable(List.copyOf(columns.keySet()), rows);
    }
}
