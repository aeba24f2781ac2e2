package dev.runbook.engine.controller.reports;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The estimated downtime that a plan causes for a service. */
public interface DowntimeForecast {

    /** Returns the same name as {@link DowntimeTracker#service}. */
    String service();

    Map<? extends DowntimeTracker.Phase, Duration> phases();

    /** Returns the run on the same hosts whose measurements were used, or empty if the figures are defaults. */
    Optional<String> earlierRun();

    default Duration length() {
        return phases().values().stream().reduce(Duration.ZERO, Duration::plus);
    }
}
