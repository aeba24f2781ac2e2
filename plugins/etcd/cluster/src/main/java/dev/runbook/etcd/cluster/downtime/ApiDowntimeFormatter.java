package dev.runbook.etcd.cluster.downtime;

import dev.runbook.engine.formats.text.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats estimated and measured API downtime as text. */
public final class ApiDowntimeFormatter {
    private ApiDowntimeFormatter() {}

    /** Returns a one-sentence description of the estimated downtime, for display in a plan. */
    public static String format(EstimatedApiDowntime forecast) {
        return formatEstimate(
                forecast,
                forecast.phases().entrySet().stream()
                        .map(phase -> Durations.describeInSeconds(phase.getValue()) + " "
                                + phase.getKey().description())
                        .collect(Collectors.joining(", ", " (", ")")));
    }

    /** Returns the estimated downtime and its basis, without the phases. */
    public static String formatBriefly(EstimatedApiDowntime forecast) {
        return formatEstimate(forecast, "");
    }

    private static String formatEstimate(EstimatedApiDowntime forecast, String phases) {
        return "Estimated API downtime: "
                + Math.max(1, Math.round(forecast.length().toMillis() / 1000.0)) + " s" + phases
                + forecast.earlierRun()
                        .map(run -> ", based on run " + run + " on these hosts.")
                        .orElse(", based on measurements from other clusters.");
    }

    /** Returns lines that show the measured downtime of each phase next to the estimate. */
    public static List<String> format(
            Duration length, Map<ApiDowntimePhase, Duration> phases, Optional<EstimatedApiDowntime> forecast) {
        var lines = new ArrayList<String>();
        lines.add("API downtime: " + Durations.describeInSeconds(length)
                + forecast.map(predicted -> " (estimated: " + Durations.describeInSeconds(predicted.length()) + ")")
                        .orElse(""));
        phases.forEach((phase, duration) -> lines.add("%9s  %s%s"
                .formatted(
                        Durations.describeInSeconds(duration),
                        phase.description(),
                        forecast.flatMap(predicted ->
                                        Optional.ofNullable(predicted.phases().get(phase)))
                                .map(predicted -> " (" + Durations.describeInSeconds(predicted) + ")")
                                .orElse(""))));
        return List.copyOf(lines);
    }
}
