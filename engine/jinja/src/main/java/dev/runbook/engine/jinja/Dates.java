package dev.runbook.engine.jinja;

import static dev.runbook.engine.jinja.JinjaException.invalid;
import static dev.runbook.engine.jinja.JinjaException.unsupported;
import static dev.runbook.engine.jinja.Values.NONE;
import static dev.runbook.engine.jinja.Values.asString;
import static dev.runbook.engine.jinja.Values.isTrue;
import static java.time.format.SignStyle.NOT_NEGATIVE;
import static java.time.temporal.ChronoField.DAY_OF_MONTH;
import static java.time.temporal.ChronoField.HOUR_OF_DAY;
import static java.time.temporal.ChronoField.MINUTE_OF_HOUR;
import static java.time.temporal.ChronoField.MONTH_OF_YEAR;
import static java.time.temporal.ChronoField.NANO_OF_SECOND;
import static java.time.temporal.ChronoField.SECOND_OF_MINUTE;
import static java.time.temporal.ChronoField.YEAR;

import dev.runbook.engine.jinja.JinjaValue.Callable;
import dev.runbook.engine.jinja.JinjaValue.DateTime;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalField;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats dates with the directives of strftime(3), in the C locale. */
final class Dates {
    private static final Pattern FORMAT_PART = Pattern.compile("(?s)%.?|\\s+|[^%\\s]+");
    private static final long SECONDS_PER_DAY = Duration.ofDays(1).toSeconds();

    /** The fields that make up a parsed date. Like Python, the parser ignores others, such as the day of the week. */
    private static final Set<TemporalField> FIELDS =
            Set.of(YEAR, MONTH_OF_YEAR, DAY_OF_MONTH, HOUR_OF_DAY, MINUTE_OF_HOUR, SECOND_OF_MINUTE, NANO_OF_SECOND);

    private static final LocalDateTime DEFAULT_TIME = LocalDateTime.of(1900, 1, 1, 0, 0);

    private Dates() {}

    static Object now(Arguments arguments) {
        var clock = Interpreter.getController("now()").readClock().truncatedTo(ChronoUnit.MICROS);
        var time = (arguments.takeFlag("utc") ? clock.withZoneSameInstant(ZoneOffset.UTC) : clock).toLocalDateTime();
        var format = arguments.take("fmt", NONE);
        return isTrue(format) ? format(time, asString(format)) : new DateTime(time);
    }

    /** The filter {@code strftime}. */
    static Object formatEpoch(Object format, Arguments arguments) {
        var seconds = arguments.takeOptional("second").map(Values::toText);
        if (seconds.isPresent() && !seconds.get().matches("\\d{1,11}(\\.\\d*)?")) {
            throw unsupported("strftime for a value other than the seconds since 1970");
        }
        if (asString(format).contains("%f")) {
            throw unsupported("%f in the filter strftime");
        }
        var instant = seconds.isPresent()
                ? Instant.ofEpochSecond((long) Double.parseDouble(seconds.get()))
                : Interpreter.getController("reading the clock").readClock().toInstant();
        return format(
                LocalDateTime.ofInstant(instant, arguments.takeFlag("utc") ? ZoneOffset.UTC : readZone()),
                asString(format));
    }

    private static ZoneId readZone() {
        return Interpreter.getController("the local time zone").readClock().getZone();
    }

    static String formatIso(LocalDateTime time, String separator) {
        return format(time, "%F")
                + separator
                + format(time, time.get(ChronoField.MICRO_OF_SECOND) == 0 ? "%T" : "%T.%f");
    }

    static String formatUtc(LocalDateTime time, String separator) {
        return formatIso(time, separator) + "+00:00";
    }

    /** Parses a timestamp such as {@code 2025-01-31T12:00:00Z}. As in Python, the precision is one microsecond. */
    static Object parseUtc(String text) {
        try {
            return new JinjaValue.UtcDateTime(
                    OffsetDateTime.parse(text).toLocalDateTime().truncatedTo(ChronoUnit.MICROS));
        } catch (DateTimeException _) {
            throw invalid("the date does not exist");
        }
    }

    private static String format(LocalDateTime time, String format) {
        return FORMAT_PART.matcher(format).replaceAll(part -> switch (part.group()) {
            case "%%" -> "%";
            case "%s" -> String.valueOf(time.atZone(readZone()).toEpochSecond());
            case "%u" -> String.valueOf(time.getDayOfWeek().getValue());
            case "%w" -> String.valueOf(time.getDayOfWeek().getValue() % 7);
            case String text when !text.startsWith("%") -> Matcher.quoteReplacement(text);
            case String directive ->
                DateTimeFormatter.ofPattern(toJavaPattern(directive), Locale.US).format(time);
        });
    }

    private static String toJavaPattern(String directive) {
        return switch (directive) {
            case "%Y" -> "uuuu";
            case "%y" -> "uu";
            case "%m" -> "MM";
            case "%b" -> "MMM";
            case "%B" -> "MMMM";
            case "%d" -> "dd";
            case "%e" -> "ppd";
            case "%j" -> "DDD";
            case "%a" -> "EEE";
            case "%A" -> "EEEE";
            case "%H" -> "HH";
            case "%I" -> "hh";
            case "%p" -> "a";
            case "%M" -> "mm";
            case "%S" -> "ss";
            case "%f" -> "SSSSSS";
            case "%F" -> "uuuu-MM-dd";
            case "%T" -> "HH:mm:ss";
            case "%R" -> "HH:mm";
            default -> throw unsupported(directive + " in the format of a date");
        };
    }

    /** The filter {@code to_datetime}. */
    static Object parse(Object value, Arguments arguments) {
        var format = asString(arguments.take("format", "%Y-%m-%d %H:%M:%S"));
        var parser = new DateTimeFormatterBuilder().parseCaseInsensitive();
        FORMAT_PART.matcher(format).results().forEach(part -> appendParser(parser, part.group()));
        FIELDS.forEach(field -> parser.parseDefaulting(field, DEFAULT_TIME.getLong(field)));
        var formatter = parser.toFormatter(Locale.US)
                .withResolverStyle(ResolverStyle.STRICT)
                .withResolverFields(FIELDS);
        try {
            return new DateTime(LocalDateTime.parse(asString(value).replaceAll("\\s+", " "), formatter));
        } catch (DateTimeException _) {
            throw invalid("the date does not exist, or does not have the format " + format);
        }
    }

    private static void appendParser(DateTimeFormatterBuilder parser, String part) {
        switch (part) {
            case "%Y" -> parser.appendValue(YEAR, 4);
            case "%m" -> parser.appendValue(MONTH_OF_YEAR, 1, 2, NOT_NEGATIVE);
            case "%d" -> parser.appendPattern("[ ]").appendValue(DAY_OF_MONTH, 1, 2, NOT_NEGATIVE);
            case "%H" -> parser.appendValue(HOUR_OF_DAY, 1, 2, NOT_NEGATIVE);
            case "%M" -> parser.appendValue(MINUTE_OF_HOUR, 1, 2, NOT_NEGATIVE);
            case "%S" -> parser.appendValue(SECOND_OF_MINUTE, 1, 2, NOT_NEGATIVE);
            case "%f" -> parser.appendFraction(NANO_OF_SECOND, 1, 6, /* decimalPoint= */ false);
            case "%a", "%b" -> parser.appendPattern(toJavaPattern(part));
            // The name of the zone goes into a field that is ignored.
            case "%Z" -> parser.appendText(ChronoField.ERA, Map.of(0L, "UTC", 1L, "GMT"));
            case String text when !text.startsWith("%") -> parser.appendLiteral(text.isBlank() ? " " : text);
            default -> throw unsupported(part + " in the format of to_datetime");
        }
    }

    static Object getAttribute(LocalDateTime time, String name) {
        return switch (name) {
            case "year" -> (long) time.getYear();
            case "month" -> (long) time.getMonthValue();
            case "day" -> (long) time.getDayOfMonth();
            case "hour" -> (long) time.getHour();
            case "minute" -> (long) time.getMinute();
            case "second" -> (long) time.getSecond();
            case "weekday" -> new Callable(_ -> time.getDayOfWeek().getValue() - 1L);
            case "isoformat" -> new Callable(arguments -> formatIso(time, asString(arguments.take("sep", "T"))));
            case "strftime" -> new Callable(arguments -> format(time, asString(arguments.take("format"))));
            case "timestamp" ->
                new Callable(_ -> toSeconds(
                        Duration.between(Instant.EPOCH, time.atZone(readZone()).toInstant())));
            default -> throw unsupported("the attribute \"" + name + "\" of a date");
        };
    }

    static Object getAttribute(Duration length, String name) {
        return switch (name) {
            case "days" -> Math.floorDiv(length.toSeconds(), SECONDS_PER_DAY);
            case "seconds" -> Math.floorMod(length.toSeconds(), SECONDS_PER_DAY);
            case "total_seconds" -> new Callable(_ -> toSeconds(length));
            default -> throw unsupported("the attribute \"" + name + "\" of a difference of dates");
        };
    }

    private static double toSeconds(Duration length) {
        return (double) length.dividedBy(ChronoUnit.MICROS.getDuration()) / 1e6;
    }
}
