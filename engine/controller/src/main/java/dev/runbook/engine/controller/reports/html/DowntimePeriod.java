package dev.runbook.engine.controller.reports.html;

import dev.runbook.engine.controller.reports.DowntimeTracker;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The period in which a service was unavailable during a run, including any rollback. {@code finished} is true if the
 * downtime ended during the run.
 */
record DowntimePeriod(String service, Instant from, Instant to, boolean finished) {
    /** Computes the downtime from a run's events. Returns empty if the run did not stop the service. */
    static Optional<DowntimePeriod> of(List<RunEvent> events) {
        return DowntimeTracker.replay(List.of()).flatMap(outage -> measure(outage, events));
    }

    private static Optional<DowntimePeriod> measure(DowntimeTracker outage, List<RunEvent> events) {
        Optional<DowntimePeriod> downtime = Optional.empty();
        boolean open = false;
        for (var event : events) {
            outage.processEvent(event);
            var since = outage.unavailableSince();
            if (since.isPresent()) {
                downtime = Optional.of(new DowntimePeriod(
                        outage.service(), downtime.map(DowntimePeriod::from).orElse(since.get()), event.at(), false));
                open = true;
            } else if (open) {
                // The downtime counts as finished after a successful run or a completed rollback, because the
                // service is then in its intended state.
                boolean unfinished = event instanceof RunEvent.RunEnded ended
                        && ended.ending() != RunEvent.ExitState.SUCCEEDED
                        && ended.ending() != RunEvent.ExitState.ROLLED_BACK;
                downtime =
                        downtime.map(now -> new DowntimePeriod(outage.service(), now.from(), event.at(), !unfinished));
                open = false;
            }
        }
        return downtime;
    }

    Duration length() {
        return Duration.between(from, to);
    }
}
