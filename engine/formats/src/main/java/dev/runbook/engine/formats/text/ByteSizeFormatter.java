package dev.runbook.engine.formats.text;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Formats byte counts for display. */
public final class ByteSizeFormatter {
    private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

    private ByteSizeFormatter() {}

    /** Formats a byte count with at least two digits and SI units (github.com/dustin/go-humanize). */
    public static String format(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        int unit = (int) Math.floor(Math.log((double) bytes) / Math.log(1000));
        double value = Math.floor((double) bytes / Math.pow(1000, unit) * 10 + 0.5) / 10;
        // Go rounds half to even, whereas String.format rounds half up.
        return new BigDecimal(value).setScale(value < 10 ? 1 : 0, RoundingMode.HALF_EVEN) + " " + UNITS[unit];
    }
}
