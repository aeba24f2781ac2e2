package dev.runbook.engine.controller.reports;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Measures how long a run makes a service unavailable. Implementations need not be thread-safe. */
public interface DowntimeTracker {

    /** A part of the downtime, usually an enum constant. */
    interface Phase {
        /** Returns the position of the phase in chronological order. */
        int ordinal();

        /** Describes the phase, such as "stopping the servers". */
        String description();
    }

    /** Returns a tracker that has processed the given events, or empty if no installed plugin measures downtime. */
    static Optional<DowntimeTracker> replay(List<RunEvent> events) {
        var tracker = ReportExtension.streamInstalled()
                .flatMap(extension -> extension.createDowntimeTracker().stream())
                .findFirst();
        tracker.ifPresent(found -> events.forEach(found::processEvent));
        return tracker;
    }

    /** Returns the name of the service, which reports print before the word "downtime". */
    String service();

    /** Estimates the downtime of a plan. Returns empty if the plan causes no downtime. */
    Optional<? extends DowntimeForecast> estimate(RunPlan plan);

    /** Processes the next event of the run, in journal order. */
    void processEvent(RunEvent event);

    /** Returns the start of the current downtime, or empty if the service is available or the run has ended. */
    Optional<Instant> unavailableSince();

    /** Returns the duration of the downtime, or empty if the downtime did not start or did not end. */
    Optional<Duration> downtimeDuration();

    /** Divides {@link #downtimeDuration} into phases. */
    Map<? extends Phase, Duration> computePhaseDurations();

    /** Describes the event that ended the downtime in one sentence. */
    Optional<String> describeEndOfDowntime();
}
