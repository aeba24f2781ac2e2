package dev.runbook.engine.controller.reports;

import java.time.Duration;
import java.time.Instant;

/** The time interval in which a step ran on all its hosts. A step that was rolled back has a second interval. */
public record StepTimeInterval(int step, boolean undo, Instant from, Instant to) {
    public Duration duration() {
        return Duration.between(from, to);
    }

    StepTimeInterval extendTo(Instant end) {
        return new StepTimeInterval(step, undo, from, end.isAfter(to) ? end : to);
    }
}
