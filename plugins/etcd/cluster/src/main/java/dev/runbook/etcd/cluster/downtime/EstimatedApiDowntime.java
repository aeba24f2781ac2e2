package dev.runbook.etcd.cluster.downtime;

import dev.runbook.engine.controller.reports.DowntimeForecast;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.plan.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The estimated API downtime of a plan.
 *
 * @param phases the duration of each phase, in order
 * @param earlierRun the earlier run on the same hosts whose measurements were used, or empty if the estimate is based
 *     on other clusters
 */
public record EstimatedApiDowntime(Map<ApiDowntimePhase, Duration> phases, Optional<String> earlierRun)
        implements DowntimeForecast {
    public EstimatedApiDowntime {
        phases = Collections.unmodifiableMap(new EnumMap<>(phases));
    }

    /** Estimates the downtime of a plan. Returns empty if the plan stops no API server or waits for none afterward. */
    public static Optional<EstimatedApiDowntime> of(Plan plan, Optional<MeasuredApiDowntime> earlier) {
        return of(
                plan.steps().stream()
                        .map(step -> new DowntimeStepSummary(step.type(), step.roles(), step.actionsByHost()))
                        .toList(),
                earlier);
    }

    /** Estimates the API downtime of the plan recorded in a journal. */
    public static Optional<EstimatedApiDowntime> of(RunPlan plan) {
        return of(plan, Optional.empty());
    }

    /** Estimates the API downtime of a recorded plan, using the measurements of an earlier run on the same hosts. */
    public static Optional<EstimatedApiDowntime> of(RunPlan plan, Optional<MeasuredApiDowntime> earlier) {
        return of(
                plan.steps().stream()
                        .map(step -> new DowntimeStepSummary(step.type(), step.roles(), step.actions()))
                        .toList(),
                earlier);
    }

    private static Optional<EstimatedApiDowntime> of(
            List<DowntimeStepSummary> steps, Optional<MeasuredApiDowntime> earlier) {
        int first = 0;
        while (first < steps.size() && !steps.get(first).stopsApi()) {
            first++;
        }
        var outageSteps = new ArrayList<DowntimeStepSummary>();
        var probedHosts = new HashSet<String>();
        int needed = 0;
        for (var step : steps.subList(first, steps.size())) {
            outageSteps.add(step);
            // API downtime ends with the step that first checks the readiness of the last API server.
            if (probedHosts.addAll(ApiDowntimePhase.findHostsWithApiProbe(step.actions()))) {
                needed = outageSteps.size();
            }
        }
        if (needed < 2) {
            return Optional.empty();
        }
        outageSteps.subList(needed, outageSteps.size()).clear();
        var phases = new EnumMap<ApiDowntimePhase, Duration>(ApiDowntimePhase.class);
        outageSteps.forEach(step -> phases.merge(step.phase(), StepDurationEstimator.estimate(step), Duration::plus));
        var measured =
                earlier.map(run -> findReusablePhaseDurations(run, outageSteps)).orElse(Map.of());
        phases.putAll(measured);
        // Each phase takes at least as long as reading the current database. The durations from an earlier run may be
        // too short, because its database may have been smaller.
        var unadjusted = Map.copyOf(phases);
        StepDurationEstimator.estimateDatabaseReadTimes(steps, outageSteps)
                .forEach((phase, minimum) ->
                        phases.computeIfPresent(phase, (_, length) -> Collections.max(List.of(length, minimum))));
        if (measured.isEmpty() || !phases.equals(unadjusted)) {
            return Optional.of(new EstimatedApiDowntime(phases, Optional.empty()));
        }
        return Optional.of(new EstimatedApiDowntime(phases, earlier.map(MeasuredApiDowntime::run)));
    }

    /**
     * Returns the durations that an earlier run measured for each downtime phase, if the phase had the same kinds of
     * actions.
     */
    private static Map<ApiDowntimePhase, Duration> findReusablePhaseDurations(
            MeasuredApiDowntime earlier, List<DowntimeStepSummary> steps) {
        var plannedWork = DowntimeStepSummary.collectActionTypes(steps);
        return earlier.phases().entrySet().stream()
                .filter(phase -> phase.getValue().work().equals(plannedWork.get(phase.getKey())))
                .collect(Collectors.toMap(
                        Map.Entry::getKey, phase -> phase.getValue().length()));
    }

    @Override
    public String service() {
        return ApiDowntimeCalculator.SERVICE;
    }
}
