package dev.runbook.engine.controller.reports;

import java.time.Instant;

/** The activity of a host during one interval of a run's timeline. */
public record HostTimelineInterval(int step, IntervalKind kind, Instant from, Instant to) {
    /** The type of host activity, which determines how the interval is drawn in the timeline. */
    public enum IntervalKind {
        WORK,
        /** The host is waiting for a health check to succeed, for example while a container starts. */
        WAIT,
        FAILED,
        UNDO
    }

    /**
     * Returns whether two timeline intervals can be merged. They must have the same step and activity kind, and be less
     * than 60 ms apart.
     */
    boolean canMergeWith(HostTimelineInterval previous) {
        return step == previous.step && kind == previous.kind && from.isBefore(previous.to.plusMillis(60));
    }

    HostTimelineInterval extendTo(Instant end) {
        return new HostTimelineInterval(step, kind, from, end.isAfter(to) ? end : to);
    }
}
