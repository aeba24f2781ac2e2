package dev.runbook.etcd.core.history;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.util.Optional;

/** The point up to which a write-ahead log is replayed. */
public sealed interface RecoveryTarget {
    /** The state directly after the given revision was made. */
    record Revision(long number) implements RecoveryTarget {}

    /** The last state that is known to precede the given time. */
    record Time(Instant instant) implements RecoveryTarget {}

    /** A time that could be in any zone. It is always refused, once the reachable times are known for the message. */
    record TimeWithoutOffset(String text) implements RecoveryTarget {}

    /** The end of the log, including every write that may have been acknowledged. */
    record Latest() implements RecoveryTarget {}

    /** Returns whether this target precedes a point. The end of the log precedes no point. */
    default boolean isBefore(long revision, Instant time) {
        return this instanceof Revision(var number)
                ? number < revision
                : this instanceof Time(var own) && own.isBefore(time);
    }

    /** Returns whether this target follows a point. The end of the log follows every point. */
    default boolean isAfter(long revision, Instant time) {
        return this instanceof Revision(var number)
                ? number > revision
                : !(this instanceof Time(var own)) || own.isAfter(time);
    }

    /** Parses a revision, an RFC 3339 time or {@code latest}. */
    static Optional<RecoveryTarget> parse(String text) {
        if (text.equals("latest")) {
            return Optional.of(new Latest());
        }
        if (text.matches("[0-9]{1,18}")) {
            return Optional.of(new Revision(Long.parseLong(text)));
        }
        try {
            // Also accept the forms that date(1) and journalctl print, such as "2026-03-01 03:12:40 +0100".
            var normalized = text.replaceFirst("^(\\S{10}) ", "$1T").replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2");
            var time = DateTimeFormatter.ISO_DATE_TIME.parse(normalized);
            return Optional.of(
                    time.isSupported(ChronoField.OFFSET_SECONDS)
                            ? new Time(Instant.from(time))
                            : new TimeWithoutOffset(normalized));
        } catch (DateTimeException invalid) {
            return Optional.empty();
        }
    }
}
