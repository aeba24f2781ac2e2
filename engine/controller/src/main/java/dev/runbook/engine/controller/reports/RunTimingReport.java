package dev.runbook.engine.controller.reports;

import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Breaks down the duration of a run by step. For the slowest host of each step, the report shows the time spent in
 * waits and external commands, the time spent changing files and syncing them to disk, and the remaining engine
 * overhead.
 */
public final class RunTimingReport {
    private RunTimingReport() {}

    /** The time that one host spent on waits and external commands, and on file changes. */
    private record TimeBreakdown(Duration external, Duration files) {
        static final TimeBreakdown NONE = new TimeBreakdown(Duration.ZERO, Duration.ZERO);

        TimeBreakdown plus(TimeBreakdown other) {
            return new TimeBreakdown(external.plus(other.external), files.plus(other.files));
        }

        static TimeBreakdown of(List<ActionRecord> actions) {
            var breakdown = NONE;
            for (var each : actions) {
                var duration = each.result().map(ActionResult::took).orElse(Duration.ZERO);
                breakdown = breakdown.plus(
                        each.action().changesOnlyPaths()
                                ? new TimeBreakdown(Duration.ZERO, duration)
                                : new TimeBreakdown(duration, Duration.ZERO));
            }
            return breakdown;
        }

        static TimeBreakdown findSlowestHost(Collection<List<ActionRecord>> hosts) {
            return hosts.stream()
                    .map(TimeBreakdown::of)
                    .max(Comparator.comparing(breakdown -> breakdown.external().plus(breakdown.files())))
                    .orElse(NONE);
        }
    }

    public static List<String> render(List<RunEvent> events) {
        var history = RunHistory.of(events);
        var lines = new ArrayList<String>();
        lines.add(String.format(Locale.ROOT, "%9s %9s %9s %9s  %s", "wall", "external", "files", "engine", "step"));
        var wall = Duration.ZERO;
        var total = TimeBreakdown.NONE;
        for (var step : history.plannedSteps()) {
            var duration = history.computeStepDuration(step.index()).orElse(null);
            if (step.commits() || step.actions().isEmpty() || duration == null) {
                continue;
            }
            var slowest = TimeBreakdown.findSlowestHost(
                    history.getActionRecordsByHost(step.index()).values());
            wall = wall.plus(duration);
            total = total.plus(slowest);
            lines.add(formatRow(duration, slowest, step.name()));
        }
        lines.add(formatRow(wall, total, "all steps"));
        // Downtime is listed separately, because it starts and ends in the middle of a step.
        DowntimeTracker.replay(events)
                .ifPresent(outage -> outage.downtimeDuration()
                        .ifPresent(length -> lines.add(String.format(
                                Locale.ROOT,
                                "%8.3fs%32s%s downtime (included above)",
                                toSeconds(length),
                                "",
                                outage.service()))));
        return lines;
    }

    private static String formatRow(Duration wall, TimeBreakdown breakdown, String name) {
        return String.format(
                Locale.ROOT,
                "%8.3fs %8.3fs %8.3fs %8.3fs  %s",
                toSeconds(wall),
                toSeconds(breakdown.external()),
                toSeconds(breakdown.files()),
                // Clamp the overhead to zero. A host's time can exceed the step's wall-clock time if the host started
                // the step before the previous step ended.
                Math.max(0, toSeconds(wall.minus(breakdown.external()).minus(breakdown.files()))),
                name);
    }

    private static double toSeconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }
}
