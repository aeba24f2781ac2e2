package dev.runbook.report.live;

import dev.runbook.text.Sizes;
import java.time.Duration;
import java.util.OptionalLong;

/** Times and sizes, short enough for a line that changes several times a second. */
final class Amounts {
    private Amounts() {}

    /** Whole seconds, rounded, such as {@code 4 s}, {@code 2 min} or {@code 1 min 30 s}. */
    static String of(Duration time) {
        long seconds = Math.max(0, Math.round(time.toMillis() / 1000.0));
        long minutes = seconds / 60;
        if (minutes == 0) {
            return seconds + " s";
        }
        if (minutes < 60) {
            return minutes + " min" + (seconds % 60 == 0 ? "" : " " + seconds % 60 + " s");
        }
        return minutes / 60 + " h" + (minutes % 60 == 0 ? "" : " " + minutes % 60 + " min");
    }

    /** How much of a whole, such as {@code 54 MB of 135 MB, 40 %}. */
    static String bytes(long bytes, OptionalLong total) {
        if (total.isEmpty() || total.getAsLong() <= 0) {
            return Sizes.of(bytes);
        }
        return Sizes.of(bytes) + " of " + Sizes.of(total.getAsLong()) + ", " + bytes * 100 / total.getAsLong() + " %";
    }
}
