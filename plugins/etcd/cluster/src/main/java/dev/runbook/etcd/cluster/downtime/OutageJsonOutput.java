package dev.runbook.etcd.cluster.downtime;

import dev.runbook.api.step.Doc;
import dev.runbook.engine.controller.reports.json.JsonOutputMapper;
import dev.runbook.engine.controller.reports.json.JsonOutputRecord;
import dev.runbook.engine.formats.text.EnumNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** JSON output lines about API downtime. */
public sealed interface OutageJsonOutput extends JsonOutputRecord.PluginJsonOutput {
    @Doc("The estimated API downtime of a plan.")
    record ExpectedOutage(
            double seconds,
            List<OutagePhase> phases,

            @Doc("The ID of the earlier run on the same hosts that was used to estimate the downtime. Absent if the"
                    + " estimate uses default timings, which were measured on other clusters.")
            Optional<String> earlierRun)
            implements OutageJsonOutput {}

    @Doc("The measured API downtime of a run.")
    record MeasuredOutage(String run, double seconds, List<OutagePhase> phases) implements OutageJsonOutput {}

    @Doc("One phase of the API downtime.")
    record OutagePhase(
            @Doc("The name of the phase, such as stop-members.")
            String phase,

            double seconds) {}

    static OutageJsonOutput of(EstimatedApiDowntime forecast) {
        return new ExpectedOutage(
                JsonOutputMapper.toSeconds(forecast.length()),
                toDowntimePhaseJsonRecords(forecast.phases()),
                forecast.earlierRun());
    }

    static OutageJsonOutput of(String run, Duration length, Map<ApiDowntimePhase, Duration> phases) {
        return new MeasuredOutage(run, JsonOutputMapper.toSeconds(length), toDowntimePhaseJsonRecords(phases));
    }

    private static List<OutagePhase> toDowntimePhaseJsonRecords(Map<ApiDowntimePhase, Duration> phases) {
        return phases.entrySet().stream()
                .map(phase -> new OutagePhase(
                        EnumNames.toKebabCase(phase.getKey()), JsonOutputMapper.toSeconds(phase.getValue())))
                .toList();
    }
}
