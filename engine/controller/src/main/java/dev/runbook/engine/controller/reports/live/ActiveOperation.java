package dev.runbook.engine.controller.reports.live;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** The operation that one host is currently executing, or a wait that applies to all hosts. */
final class ActiveOperation {
    private static final Duration RATE_WINDOW = Duration.ofSeconds(5);
    private static final Duration RATE_STEP = Duration.ofMillis(200);

    /**
     * The time without a progress report after which a file transfer is considered stalled. A host that downloads a
     * file itself reports its progress every 2 s.
     */
    private static final Duration STALL_THRESHOLD = Duration.ofMillis(2500);

    /** How early a periodic progress message may be logged, to compensate for the polling interval. */
    private static final Duration POLL_TOLERANCE = Duration.ofMillis(150);

    private final Optional<String> host;
    private final Optional<ProgressMessage.ActionPosition> action;
    private Supplier<String> description;
    private final Optional<Duration> deadline;
    private final Instant startedAt;

    private Optional<String> lastObservation = Optional.empty();
    private long bytes;
    private OptionalLong total = OptionalLong.empty();
    private final Deque<TransferSample> samples = new ArrayDeque<>();
    private Instant nextLogTime;
    private boolean warned;
    private boolean transfer;

    private record TransferSample(Instant at, long bytes) {}

    /**
     * Starts tracking the progress of an operation. The description is computed lazily, because short operations are
     * never displayed.
     */
    ActiveOperation(
            Optional<String> host,
            Optional<ProgressMessage.ActionPosition> action,
            Supplier<String> description,
            Optional<Duration> deadline,
            Instant startedAt) {
        this.host = host;
        this.action = action;
        this.description = description;
        this.deadline = deadline;
        this.startedAt = startedAt;
        this.nextLogTime = startedAt.plus(LiveRunTracker.LOG_INTERVAL);
    }

    /** Starts tracking the progress of a wait that is not a planned action and has no timeout. */
    ActiveOperation(Optional<String> host, String description, Instant startedAt) {
        this(host, Optional.empty(), () -> description, Optional.empty(), startedAt);
    }

    /** Marks this operation as a file transfer, so that its progress is reported in bytes. */
    ActiveOperation markAsTransfer() {
        transfer = true;
        return this;
    }

    boolean isTransfer() {
        return transfer;
    }

    /** Returns whether the host is executing an action rather than only waiting. */
    boolean isExecutingAction() {
        return action.isPresent();
    }

    boolean isAtActionPosition(ProgressMessage.ActionPosition position) {
        return action.equals(Optional.of(position));
    }

    void setDescription(String text) {
        description = () -> text;
    }

    void recordObservation(String found) {
        lastObservation = Optional.of(found).filter(text -> !text.isEmpty());
    }

    void recordProgress(long count, OptionalLong totalBytes, Instant now) {
        bytes = count;
        total = totalBytes;
        if (samples.isEmpty() || Duration.between(samples.getLast().at(), now).compareTo(RATE_STEP) >= 0) {
            samples.add(new TransferSample(now, count));
        }
    }

    Duration getElapsedTime(Instant now) {
        return Duration.between(startedAt, now);
    }

    /** Returns whether three quarters of the operation's timeout have elapsed. */
    boolean isNearDeadline(Instant now) {
        return deadline.filter(limit -> getElapsedTime(now).multipliedBy(4).compareTo(limit.multipliedBy(3)) >= 0)
                .isPresent();
    }

    /** Returns whether the next periodic log message is due. */
    boolean isLogMessageDue(Instant now) {
        return !now.isBefore(nextLogTime.minus(POLL_TOLERANCE));
    }

    /** Returns whether to warn that the operation is about to time out. The warning is issued only once. */
    boolean isTimeoutWarningDue(Instant now) {
        return !warned && isNearDeadline(now);
    }

    /**
     * Returns whether another host's warning reports the same wait as this operation. If so, marks this operation as
     * warned, so that the wait is reported once.
     */
    boolean joinWarning(ProgressMessage warning, Instant now) {
        var own = toProgressMessage(now, Optional.empty());
        boolean isAlike = own.action().isPresent()
                && own.action().equals(warning.action())
                && own.lastObservation().equals(warning.lastObservation())
                && own.elapsed().minus(warning.elapsed()).abs().compareTo(LiveRunTracker.LOG_INTERVAL) < 0;
        warned |= isAlike;
        return isAlike;
    }

    ProgressMessage takeProgressLogMessage(Instant now, Optional<Duration> downtime) {
        if (isLogMessageDue(now)) {
            nextLogTime = nextLogTime.plus(LiveRunTracker.LOG_INTERVAL);
            // If this process was suspended, log one progress message instead of one for each missed interval.
            nextLogTime = isLogMessageDue(now) ? now.plus(LiveRunTracker.LOG_INTERVAL) : nextLogTime;
        }
        warned |= isNearDeadline(now);
        return toProgressMessage(now, downtime);
    }

    ProgressMessage toProgressMessage(Instant now, Optional<Duration> downtime) {
        return new ProgressMessage(
                now,
                host,
                action,
                description.get(),
                getElapsedTime(now),
                deadline,
                isNearDeadline(now),
                lastObservation,
                computeTransferProgress(now),
                downtime);
    }

    private Optional<ProgressMessage.TransferProgress> computeTransferProgress(Instant now) {
        return samples.isEmpty()
                ? Optional.empty()
                : Optional.of(new ProgressMessage.TransferProgress(bytes, total, computeTransferRate(now)));
    }

    /** Returns the recent transfer rate in bytes per second. The rate of a stalled transfer decreases gradually. */
    private OptionalLong computeTransferRate(Instant now) {
        while (samples.size() > 1
                && Duration.between(samples.getFirst().at(), now).compareTo(RATE_WINDOW) > 0) {
            samples.removeFirst();
        }
        var first = samples.getFirst();
        var last = samples.getLast().at();
        long milliseconds = Duration.between(first.at(), now.isBefore(last.plus(STALL_THRESHOLD)) ? last : now)
                .toMillis();
        return milliseconds < 500
                ? OptionalLong.empty()
                : OptionalLong.of((bytes - first.bytes()) * 1000 / milliseconds);
    }
}
