package dev.runbook.engine.runtime.simulator;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.Map;

/**
 * The virtual clock of simulated hosts. The clock advances only by the modeled duration of actions, so no thread
 * sleeps. Hosts execute a step in parallel, so a step takes as long as its slowest host. A thread that executes actions
 * for a host sees the local time of that host.
 */
public final class SimulatedClock extends Clock {
    private final Instant begin;

    private final Map<String, Duration> batches = new HashMap<>();
    private final Map<String, Duration> milestones = new HashMap<>();
    /** The current virtual time of the host for which each thread is executing actions. */
    private final Map<Thread, Duration> timeByThread = new HashMap<>();

    private Duration latest = Duration.ZERO;

    public SimulatedClock(Instant begin) {
        this.begin = begin;
    }

    /** Returns the virtual start time of a batch of actions. All hosts start a step at the same virtual time. */
    synchronized Duration beginActionBatch(String step) {
        var now = batches.computeIfAbsent(step, _ -> latest);
        timeByThread.put(Thread.currentThread(), now);
        return now;
    }

    /** Records the current virtual time of the host for which this thread is executing actions. */
    synchronized void updateHostTime(Duration now) {
        timeByThread.put(Thread.currentThread(), now);
        advanceTo(now);
    }

    synchronized void endActionBatch() {
        timeByThread.remove(Thread.currentThread());
    }

    public synchronized void advanceTo(Duration now) {
        if (now.compareTo(latest) > 0) {
            latest = now;
        }
    }

    /** Records the virtual time at which a change on a host, such as a service becoming ready, takes effect. */
    public synchronized void setEventTime(String milestone, Duration when) {
        milestones.put(milestone, when);
    }

    public synchronized Duration getEventTime(String milestone) {
        return milestones.getOrDefault(milestone, Duration.ZERO);
    }

    @Override
    public synchronized Instant instant() {
        return begin.plus(timeByThread.getOrDefault(Thread.currentThread(), latest));
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    /** Returns this clock, because the simulation ignores time zones. */
    @Override
    public Clock withZone(ZoneId other) {
        return this;
    }
}
