package dev.runbook.engine.controller.reports.html;

import dev.runbook.engine.controller.reports.HostTimelineInterval;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Maps instants to positions on a timeline. Long idle periods, such as between an interruption and a resume, are
 * compressed so that they do not crowd out the run itself.
 */
final class TimeAxis {
    private static final Duration MIN_COMPRESSED_PERIOD = Duration.ofSeconds(10);
    private static final double MAX_IDLE_SHARE = 0.25;
    private static final double COMPRESSED_SHARE = 0.03;
    private static final int MAX_TICKS = 8;
    private static final List<Integer> TICK_SECONDS =
            List.of(1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21_600, 86_400);

    private final Instant from;
    private final Instant to;
    private final List<IdlePeriod> compressedPeriods = new ArrayList<>();

    /** A long idle period that is compressed to the duration {@code shown} on the timeline chart. */
    record IdlePeriod(Instant from, Instant to, Duration shown) {
        private Duration computeHiddenDurationBefore(Instant at) {
            if (!at.isAfter(from)) {
                return Duration.ZERO;
            }
            var total = Duration.between(from, to);
            var passed = Duration.between(from, at.isBefore(to) ? at : to);
            double share = (double) passed.toMillis() / total.toMillis();
            return Duration.ofMillis(Math.round(share * total.minus(shown).toMillis()));
        }
    }

    TimeAxis(Instant from, Instant to, Collection<HostTimelineInterval> work) {
        this.from = from;
        this.to = to;
        var sorted = work.stream()
                .sorted(Comparator.comparing(HostTimelineInterval::from))
                .toList();
        var idle = new ArrayList<IdlePeriod>();
        var until = from;
        var busy = Duration.ZERO;
        for (var each : sorted) {
            if (each.from().isAfter(until)) {
                idle.add(new IdlePeriod(until, each.from(), Duration.ZERO));
                until = each.from();
            }
            if (each.to().isAfter(until)) {
                busy = busy.plus(Duration.between(until, each.to()));
                until = each.to();
            }
        }
        for (var each : idle) {
            var lasted = Duration.between(each.from(), each.to());
            if (lasted.compareTo(MIN_COMPRESSED_PERIOD) > 0 && lasted.toMillis() > MAX_IDLE_SHARE * busy.toMillis()) {
                compressedPeriods.add(new IdlePeriod(
                        each.from(), each.to(), Duration.ofMillis(Math.round(busy.toMillis() * COMPRESSED_SHARE))));
            }
        }
    }

    List<IdlePeriod> compressedPeriods() {
        return compressedPeriods;
    }

    /** Returns the position of an instant on the time axis, as a percentage. */
    double toPercentPosition(Instant at) {
        double total = Math.max(1, computeDisplayedOffset(to).toMillis());
        return Math.clamp(100 * computeDisplayedOffset(at).toMillis() / total, 0, 100);
    }

    private Duration computeDisplayedOffset(Instant at) {
        var passed = Duration.between(from, at);
        for (var cut : compressedPeriods) {
            passed = passed.minus(cut.computeHiddenDurationBefore(at));
        }
        return passed;
    }

    /** Returns the tick marks of the time axis. The ticks are at round offsets and far enough apart to be labeled. */
    List<Duration> computeTicks() {
        var total = Duration.between(from, to);
        long shown = Math.max(1, computeDisplayedOffset(to).toSeconds());
        int every = TICK_SECONDS.stream()
                .filter(seconds -> shown / seconds < MAX_TICKS)
                .findFirst()
                .orElse(7 * 86_400);
        var ticks = new ArrayList<Duration>();
        for (long second = 0; second <= total.toSeconds() && ticks.size() < 200; second += every) {
            var at = from.plusSeconds(second);
            if (compressedPeriods.stream().noneMatch(cut -> at.isAfter(cut.from()) && at.isBefore(cut.to()))) {
                ticks.add(Duration.ofSeconds(second));
            }
        }
        return ticks;
    }
}
