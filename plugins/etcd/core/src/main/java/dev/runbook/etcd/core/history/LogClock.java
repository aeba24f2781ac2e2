package dev.runbook.etcd.core.history;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import java.lang.foreign.MemorySegment;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Relates Raft indexes to times. etcd records no times, but the Kubernetes control plane renews its Leases every few
 * seconds, and each renewal contains the time on a control plane host.
 */
public final class LogClock {
    /** The Leases of kubelets and add-ons are not used, because any one worker may have a wrong clock. */
    private static final Pattern CONTROL_PLANE_LEASE =
            Pattern.compile("/leases/kube-system/(kube-controller-manager|kube-scheduler|(kube-)?apiserver-\\w+)$");

    /** A renewal that is older than its predecessor by more than this was not merely delayed: a clock is wrong. */
    private static final Duration MAX_DELAY = Duration.ofSeconds(30);

    private final NavigableMap<Long, Instant> times = new TreeMap<>();
    private final Set<String> prefixes = new HashSet<>();

    /** The times of the Lease renewals before and after an entry. */
    public record Interval(Optional<Instant> earliest, Optional<Instant> latest) {
        public String describe() {
            return earliest.map(start -> latest.map(end -> "between " + format(start) + " and " + formatRoundedUp(end))
                            .orElse("after " + format(start)))
                    .or(() -> latest.map(end -> "before " + formatRoundedUp(end)))
                    .orElse("at an unknown time");
        }
    }

    public LogClock(WriteAheadLog.Span entries, long lastIndex) {
        for (long index = entries.firstIndex(); index <= lastIndex; index++) {
            for (var put : entries.getRequest(index).listPuts()) {
                var lease = CONTROL_PLANE_LEASE.matcher(put.key());
                if (!put.key().contains("/leases/kube-system/") || !lease.find()) {
                    continue;
                }
                prefixes.add(put.key().substring(0, lease.start() + 1));
                var time = readRenewTime(put.value());
                if (time.isPresent() && !isDelayed(time.get())) {
                    times.put(index, time.get());
                }
            }
        }
    }

    LogClock(Map<Long, Instant> times, Set<String> prefixes) {
        this.times.putAll(times);
        this.prefixes.addAll(prefixes);
    }

    /** Combines the clocks of two periods of one cluster. */
    LogClock join(LogClock other) {
        var joined = new LogClock(times, prefixes);
        joined.times.putAll(other.times);
        joined.prefixes.addAll(other.prefixes);
        return joined;
    }

    NavigableMap<Long, Instant> times() {
        return Collections.unmodifiableNavigableMap(times);
    }

    /** Returns the {@code --etcd-prefix} of each control plane that renews its Leases in this log, with a final slash. */
    public Set<String> prefixes() {
        return Collections.unmodifiableSet(prefixes);
    }

    /** Returns whether a key has the {@code --etcd-prefix} of a control plane that renews its Leases in this log. */
    boolean isKubernetesKey(String key) {
        return prefixes.stream().anyMatch(key::startsWith);
    }

    private boolean isDelayed(Instant time) {
        return last().filter(previous ->
                        !time.isAfter(previous) && time.plus(MAX_DELAY).isAfter(previous))
                .isPresent();
    }

    /** Returns the time of the last renewal of a Kubernetes Lease, or empty for any other value. */
    public static Optional<Instant> readRenewTime(MemorySegment lease) {
        try {
            return ObjectState.findProtobufObject(lease)
                    .map(object -> object.getMessage(2).getMessage(4))
                    .map(time -> Instant.ofEpochSecond(time.getLong(1), time.getLong(2)))
                    .or(() -> ObjectState.findJsonObject(lease)
                            .map(object ->
                                    Instant.parse(object.at("/spec/renewTime").asString(""))))
                    .filter(Instant.EPOCH::isBefore);
        } catch (CorruptPageException | DateTimeException | ArithmeticException notALease) {
            return Optional.empty();
        }
    }

    public Optional<Instant> first() {
        return toTime(times.firstEntry());
    }

    public Optional<Instant> last() {
        return toTime(times.lastEntry());
    }

    /** Returns the index from which all renewals are later than a time, or {@link Long#MAX_VALUE} if the last one is not. */
    public long findIndexAfter(Instant time) {
        long index = Long.MAX_VALUE;
        for (var renewal : times.descendingMap().entrySet()) {
            if (!renewal.getValue().isAfter(time)) {
                break;
            }
            index = renewal.getKey();
        }
        return index;
    }

    public Interval estimate(long index) {
        return new Interval(toTime(times.floorEntry(index)), toTime(times.higherEntry(index)));
    }

    /** Returns whether less than the given time passed between two changes. Returns false if a time is unknown. */
    public boolean isWithin(Duration pause, LoggedChange earlier, LoggedChange later) {
        var start = estimate(earlier.index()).earliest();
        var end = estimate(later.index()).earliest();
        return start.isPresent() && end.isPresent() && start.get().plus(pause).isAfter(end.get());
    }

    /**
     * Returns the index of each renewal after which the clock passed the given time. There is none if the time is
     * outside the log, and there are several if clocks disagreed or were set back.
     */
    List<Long> findRenewalsBefore(Instant time) {
        return times.entrySet().stream()
                .filter(renewal -> !renewal.getValue().isAfter(time)
                        && estimate(renewal.getKey())
                                .latest()
                                .filter(time::isBefore)
                                .isPresent())
                .map(Map.Entry::getKey)
                .toList();
    }

    private static Optional<Instant> toTime(Map.@Nullable Entry<Long, Instant> renewal) {
        return Optional.ofNullable(renewal).map(Map.Entry::getValue);
    }

    /** Formats a time in UTC, rounded down to a second. */
    public static String format(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    static String formatRoundedUp(Instant time) {
        return format(time.plusSeconds(1).minusNanos(1));
    }
}
