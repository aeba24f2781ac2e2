package dev.runbook.etcd.doctor.evidence;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps each observation of two examinations a full pause apart. An examination first reads the hosts, and then waits
 * for the probes, which take seconds if a peer is down. That wait counts toward the pause, so the next examination
 * repeats the reads a full pause after they have ended, and the probes a full pause after they have begun. The reads that
 * follow the probes get the full pause from the end of the examination.
 */
public final class ExaminationSchedule {
    private final LongSupplier nanoTime;
    private volatile long probeWaitNanos;
    private volatile long pauseEndNanos;

    public ExaminationSchedule(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.pauseEndNanos = nanoTime.getAsLong();
    }

    /** Begins a pause after an examination. Returns how long the next examination must wait. */
    public Duration beginPause(Duration pause) {
        pauseEndNanos = nanoTime.getAsLong() + pause.toNanos();
        return Duration.ofNanos(Math.max(0, pause.toNanos() - probeWaitNanos));
    }

    /** Returns how long to wait before the reads that follow the probes. */
    Duration computeRemainingPause() {
        return Duration.ofNanos(Math.max(0, pauseEndNanos - nanoTime.getAsLong()));
    }

    /** Waits for the results of the probes. Every read that does not follow the probes must have ended. */
    <T> T awaitProbes(Supplier<T> probes) {
        long start = nanoTime.getAsLong();
        T results = probes.get();
        probeWaitNanos = nanoTime.getAsLong() - start;
        return results;
    }
}
