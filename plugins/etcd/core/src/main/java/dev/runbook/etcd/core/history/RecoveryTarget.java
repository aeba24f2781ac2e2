package dev.runbook.etcd.core.history;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.Optional;

/** The point up to which a write-ahead log is replayed. */
public sealed interface RecoveryTarget {
    /**
     * Reads RFC 3339, and the times that date, systemctl, journalctl and Go print. It accepts no abbreviation of a zone
     * except UTC and GMT, because others such as CST are ambiguous.
     */
    DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[EEE[','] ][uuuu-MM-dd][d MMM uuuu][MMM d]['T'][ ][h:mm:ss a][HH:mm[:ss]]")
            .optionalStart()
            .appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, true)
            .optionalEnd()
            .appendPattern("[ ][XXX][XX][X]['['VV']'][ X][ uuuu]")
            .toFormatter(Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);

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

    /** Parses a revision, a time or {@code latest}. */
    static Optional<RecoveryTarget> parse(String text) {
        if (text.equals("latest")) {
            return Optional.of(new Latest());
        }
        if (text.matches("[0-9]{1,18}")) {
            return Optional.of(new Revision(Long.parseLong(text)));
        }
        try {
            var time = TIME.parse(text.strip().replaceAll("\\h+", " ").replaceFirst("(?i)(?<!\\[)(UTC|GMT)(?!])", "Z"));
            return Optional.of(
                    time.isSupported(ChronoField.OFFSET_SECONDS)
                            ? new Time(Instant.from(time))
                            : new TimeWithoutOffset(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time)));
        } catch (DateTimeException invalid) {
            return Optional.empty();
        }
    }
}
