package dev.runbook.text;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Sizes for the operator. */
public final class Sizes {
    private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

    private Sizes() {}

    /** As etcdctl and etcdutl print it: two digits or more, powers of 1000 (github.com/dustin/go-humanize). */
    public static String of(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        int unit = (int) Math.floor(Math.log((double) bytes) / Math.log(1000));
        double value = Math.floor((double) bytes / Math.pow(1000, unit) * 10 + 0.5) / 10;
        // Go rounds a half to the even neighbour, String.format does not.
        return new BigDecimal(value).setScale(value < 10 ? 1 : 0, RoundingMode.HALF_EVEN) + " " + UNITS[unit];
    }
}
