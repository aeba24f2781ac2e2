package dev.runbook.engine.formats.text;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses and formats durations with units, such as {@code 90s}, {@code 10m}, {@code 1h30m} and {@code 500ms}. */
public final class Durations {
    private static final Pattern FORMAT =
            Pattern.compile("(?:(\\d{1,6})d)?(?:(\\d{1,6})h)?(?:(\\d{1,6})m(?!s))?(?:(\\d{1,9})s)?(?:(\\d{1,9})ms)?");

    private Durations() {}

    /** Returns an anchored regular expression that matches valid durations and also works outside Java. */
    public static String buildRegex() {
        return "^(?=.)" + FORMAT.pattern() + "$";
    }

    /** Parses a duration. Returns empty if the text is not a valid duration, for example a number without a unit. */
    public static Optional<Duration> parse(String text) {
        var matcher = FORMAT.matcher(text);
        if (text.isEmpty() || !matcher.matches()) {
            return Optional.empty();
        }
        return Optional.of(Duration.ofDays(parseOrZero(matcher.group(1)))
                .plusHours(parseOrZero(matcher.group(2)))
                .plusMinutes(parseOrZero(matcher.group(3)))
                .plusSeconds(parseOrZero(matcher.group(4)))
                .plusMillis(parseOrZero(matcher.group(5))));
    }

    /** Formats a duration with millisecond precision, in the shortest form that {@link #parse} accepts. */
    public static String format(Duration duration) {
        var text = new StringBuilder();
        appendAmountWithUnit(text, duration.toHours(), "h");
        appendAmountWithUnit(text, duration.toMinutesPart(), "m");
        appendAmountWithUnit(text, duration.toSecondsPart(), "s");
        appendAmountWithUnit(text, duration.toMillisPart(), "ms");
        return text.isEmpty() ? "0s" : text.toString();
    }

    /**
     * Describes a duration for a reader in its two largest units, such as {@code 45 s}, {@code 2 min 5 s} or {@code 3 d}.
     * A negative duration, which results from clock skew, counts as zero.
     */
    public static String describe(Duration duration) {
        var time = Duration.ofSeconds(Math.max(0, duration.plusMillis(500).toSeconds()));
        if (time.toDays() > 0) {
            return time.toDays() + " d" + describeRest(time.toHoursPart(), "h");
        }
        if (time.toHours() > 0) {
            return time.toHours() + " h" + describeRest(time.toMinutesPart(), "min");
        }
        return time.toMinutes() > 0
                ? time.toMinutes() + " min" + describeRest(time.toSecondsPart(), "s")
                : time.toSeconds() + " s";
    }

    private static String describeRest(int amount, String unit) {
        return amount == 0 ? "" : " " + amount + " " + unit;
    }

    /** Describes a measured time in seconds with one decimal, such as {@code 12.5 s}. */
    public static String describeInSeconds(Duration duration) {
        return String.format(Locale.ROOT, "%.1f s", duration.toMillis() / 1000.0);
    }

    private static void appendAmountWithUnit(StringBuilder text, long amount, String unit) {
        if (amount != 0) {
            text.append(amount).append(unit);
        }
    }

    private static long parseOrZero(@Nullable String digits) {
        return digits == null ? 0 : Long.parseLong(digits);
    }
}
