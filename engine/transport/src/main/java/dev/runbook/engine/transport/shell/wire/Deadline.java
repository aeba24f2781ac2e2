package dev.runbook.engine.transport.shell.wire;

import java.time.Duration;

/** A deadline based on the monotonic clock. */
public record Deadline(long endNanos, Duration length) {
    public static Deadline after(Duration length) {
        return new Deadline(System.nanoTime() + length.toNanos(), length);
    }

    /** Returns the remaining time, or zero if the deadline has passed. */
    public Duration remainingTime() {
        return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }

    public boolean isExpired() {
        return remainingTime().isZero();
    }

    /** Waits for the given time. Returns false, and leaves the thread interrupted, if the wait is interrupted. */
    public static boolean trySleep(Duration length) {
        try {
            Thread.sleep(length);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
