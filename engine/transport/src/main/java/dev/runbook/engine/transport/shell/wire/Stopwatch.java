package dev.runbook.engine.transport.shell.wire;

import java.time.Duration;

/** Measures elapsed time with the monotonic clock. */
public record Stopwatch(long start) {
    public static Stopwatch createStarted() {
        return new Stopwatch(System.nanoTime());
    }

    public Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - start);
    }
}
