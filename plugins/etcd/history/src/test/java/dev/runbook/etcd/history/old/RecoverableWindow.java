package dev.runbook.etcd.history.old;

import java.time.Duration;
import java.time.Instant;

/**
 * A period in which every revision can be reconstructed from the archive. Both ends are included.
 *
 * @param start the time of the first snapshot
 * @param end the time at which an archiver last saw the log continue
 * @param standing the standing of the period's history. Only its last period is current or undecided.
 */
public record RecoverableWindow(
        long firstRevision,
        long lastRevision,
        Instant start,
        Instant end,
        String clusterId,
        Timeline.Standing standing) {
    /** A time is located between two Lease renewals, and an API server renews its Lease every 10 seconds. */
    static final Duration TIME_MARGIN = Duration.ofSeconds(15);

    RecoverableWindow withStanding(Timeline.Standing other) {
        return new RecoverableWindow(firstRevision, lastRevision, start, end, clusterId, other);
    }

    /** Describes the window with times that a restore accepts. */
    public String describe() {
        var first = start.plus(TIME_MARGIN);
        var last = end.minus(TIME_MARGIN);
        return "revisions " + firstRevision + " to " + lastRevision
                + (first.isAfter(last) ? "" : " (" + first + " to " + last + ")")
                + switch (standing) {
                    case ROLLED_BACK -> " of a history that was rolled back";
                    case OBSOLETE -> " of a cluster that was replaced";
                    case CURRENT, UNDECIDED, OTHER -> "";
                };
    }
}
