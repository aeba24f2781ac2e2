package dev.runbook.engine.controller.reports.live;

import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A progress message about a long-running operation.
 *
 * @param host the host, or empty if the wait applies to all hosts
 * @param action the action's position, or empty if the operation is not part of a step
 * @param description a description in the present tense, such as {@code waiting for nginx to stop}
 * @param elapsed the time since the operation started
 * @param deadline the time after which the operation fails, or empty if there is no limit
 * @param nearDeadline whether three quarters of the time until the deadline have passed
 * @param lastObservation the most recent observation
 * @param downtime the downtime so far
 */
public record ProgressMessage(
        Instant at,
        Optional<String> host,
        Optional<ActionPosition> action,
        String description,
        Duration elapsed,
        Optional<Duration> deadline,
        boolean nearDeadline,
        Optional<String> lastObservation,
        Optional<TransferProgress> transfer,
        Optional<Duration> downtime) {
    /**
     * The position in the plan of an action that is being executed or undone. The step and action indexes are
     * zero-based.
     */
    public record ActionPosition(int step, int index, boolean undo) {}

    /**
     * The progress of a file transfer. The rate is averaged over the last few seconds, and is empty when the transfer
     * has just started.
     */
    public record TransferProgress(long bytes, OptionalLong total, OptionalLong bytesPerSecond) {
        String format() {
            // Omit the transfer rate while the host verifies the data, because 0 B/s would look like a stalled
            // connection.
            boolean isTransferring = bytesPerSecond.isPresent() && bytes < total.orElse(Long.MAX_VALUE);
            long size = total.orElse(0);
            return ByteSizeFormatter.format(bytes)
                    + (size > 0 ? " of " + ByteSizeFormatter.format(size) + ", " + bytes * 100 / size + " %" : "")
                    + (isTransferring ? ", " + ByteSizeFormatter.format(bytesPerSecond.getAsLong()) + "/s" : "")
                    + formatRemainingTime();
        }

        /** Formats the remaining time, estimated from the recent transfer rate. */
        private String formatRemainingTime() {
            long rate = bytesPerSecond.orElse(0);
            long rest = total.orElse(bytes) - bytes;
            return rate == 0 || rest <= 0
                    ? ""
                    : ", " + Durations.describe(Duration.ofSeconds(1 + rest / rate)) + " left";
        }
    }

    ProgressMessage withHost(String names) {
        return new ProgressMessage(
                at,
                Optional.of(names),
                action,
                description,
                elapsed,
                deadline,
                nearDeadline,
                lastObservation,
                transfer,
                downtime);
    }

    /** Returns the description of the running operation, prefixed with "rolling back" during a rollback. */
    String formatDescription() {
        return (action.filter(ActionPosition::undo).isPresent() ? "rolling back: " : "") + description;
    }

    /** Formats the elapsed time with a leading comma. Returns an empty string during the first second. */
    String formatTime() {
        var text = new StringBuilder();
        if (elapsed.compareTo(Duration.ofSeconds(1)) >= 0) {
            text.append(", ").append(Durations.describe(elapsed));
            deadline.ifPresent(limit -> text.append(" of at most ").append(Durations.describe(limit)));
        }
        if (nearDeadline && deadline.isPresent()) {
            text.append(formatTimeUntilFailure(deadline.get()));
        }
        return text.toString();
    }

    private String formatTimeUntilFailure(Duration limit) {
        var remaining = limit.minus(elapsed);
        // Do not let the countdown reach zero, because the host reports the timeout only after a short delay.
        return remaining.compareTo(Duration.ofMillis(500)) < 0
                ? ", about to time out"
                : ", times out in " + Durations.describe(remaining);
    }

    /** Formats the elapsed or remaining time of an operation in a short form for narrow terminals. */
    String formatShortTime() {
        if (nearDeadline && deadline.isPresent()) {
            return formatTimeUntilFailure(deadline.get());
        }
        return elapsed.compareTo(Duration.ofSeconds(1)) < 0 ? "" : ", " + Durations.describe(elapsed);
    }

    /**
     * Formats the details of a progress message, which are the transferred bytes and the last observed state, with a
     * leading colon.
     */
    String formatDetails() {
        var parts = Stream.concat(transfer.map(TransferProgress::format).stream(), lastObservation.stream());
        var text = parts.collect(Collectors.joining("; "));
        return text.isEmpty() ? "" : ": " + text;
    }

    /** Formats this progress message as a log line, indented like the other output of a step. */
    public String toLogLine() {
        return "        " + host.map(name -> name + ": ").orElse("") + formatDescription() + formatTime()
                + formatDetails();
    }
}
