package dev.runbook.etcd.cluster.health;

import dev.runbook.engine.transport.NodeSet;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The recent health samples of a cluster. */
public final class HealthHistory {
    public static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(2);

    /** Separates samples that are overdue, because a rate over a very short time is mostly noise. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(250);

    /** The maximum number of intervals that are kept for graphs. */
    private static final int MAX_INTERVALS = 1800;

    private record Interval(Instant start, List<MemberHealth> members) {}

    private final long windowIntervals;
    private final Clock clock;
    private final Deque<HealthSample> window = new ArrayDeque<>();
    private final Deque<Interval> intervals = new ArrayDeque<>();
    private Instant lastSampled;

    /** Creates an empty history. The result of {@link #measure} covers the given number of intervals between samples. */
    public HealthHistory(long windowIntervals, Clock clock) {
        this.windowIntervals = windowIntervals;
        this.clock = clock;
        this.lastSampled = clock.instant();
    }

    /**
     * Takes one sample, and then one more after each of the given number of intervals.
     *
     * @param cancelled ends the measurement early when it reaches zero
     * @return the health of each member during the window
     */
    public List<MemberHealth> measure(NodeSet nodes, ClusterFacts facts, long count, CountDownLatch cancelled) {
        long start = System.nanoTime();
        addSample(HealthSample.collect(nodes, facts, clock));
        return measureFrom(start, nodes, facts, count, cancelled);
    }

    /** Like {@link #measure}, for a measurement whose first sample has already been taken. */
    public List<MemberHealth> continueMeasurement(
            EarlySamples.FirstSample first, NodeSet nodes, ClusterFacts facts, long count, CountDownLatch cancelled) {
        addSample(first.sample());
        lastSampled = lastSampled.minus(first.age());
        return measureFrom(System.nanoTime() - first.age().toNanos(), nodes, facts, count, cancelled);
    }

    private List<MemberHealth> measureFrom(
            long startNanos, NodeSet nodes, ClusterFacts facts, long count, CountDownLatch cancelled) {
        try {
            for (long interval = 1; interval <= count; interval++) {
                long due = startNanos + interval * SAMPLE_INTERVAL.toNanos();
                long delay = Math.max(due - System.nanoTime(), interval == 1 ? 0 : MIN_PAUSE.toNanos());
                if (cancelled.await(delay, TimeUnit.NANOSECONDS)) {
                    break;
                }
                addSample(HealthSample.collect(nodes, facts, clock));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        return window.getLast().computeHealthSince(window.getFirst());
    }

    private void addSample(HealthSample sample) {
        if (!window.isEmpty()) {
            intervals.add(new Interval(lastSampled, sample.computeHealthSince(window.getLast())));
        }
        window.add(sample);
        lastSampled = clock.instant();
        if (window.size() > windowIntervals + 1) {
            window.removeFirst();
        }
        if (intervals.size() > MAX_INTERVALS) {
            intervals.removeFirst();
        }
    }

    /** Returns the health of each member in each interval since {@link #start}, oldest first. */
    public List<List<MemberHealth>> intervals() {
        return intervals.stream().map(Interval::members).toList();
    }

    public Instant start() {
        return intervals.isEmpty() ? lastSampled : intervals.getFirst().start();
    }
}
