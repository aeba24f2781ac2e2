package dev.runbook.engine.controller.reports.html;

import dev.runbook.engine.formats.text.Durations;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats times and durations for display, without unnecessary precision. */
final class TimeFormatter {
    private static final DateTimeFormatter DATE_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

    private static final DateTimeFormatter TIME_OF_DAY =
            DateTimeFormatter.ofPattern("HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

    private TimeFormatter() {}

    static String format(Instant at) {
        return DATE_TIME.format(at);
    }

    /** Formats the time of day of an event, for comparison with the logs on the hosts. */
    static String formatTimeOfDay(Instant at) {
        return TIME_OF_DAY.format(at);
    }

    static String format(Duration time) {
        return time.toMillis() < 9_950 ? Durations.describeInSeconds(time) : Durations.describe(time);
    }

    /** Formats an axis label, such as {@code 25 s} or {@code 1:30}. */
    static String formatTick(Duration time) {
        long seconds = time.toSeconds();
        if (seconds < 60) {
            return seconds + " s";
        }
        return seconds < 3600
                ? String.format(Locale.ROOT, "%d:%02d", seconds / 60, seconds % 60)
                : String.format(Locale.ROOT, "%d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60);
    }
}
