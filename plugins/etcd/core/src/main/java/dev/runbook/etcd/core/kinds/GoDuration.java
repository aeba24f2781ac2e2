package dev.runbook.etcd.core.kinds;

import java.math.BigDecimal;

/** Formats durations as Go does, for example {@code 1h0m0.5s}, {@code 1.5ms} or {@code 0s}. */
final class GoDuration {
    private GoDuration() {}

    static String format(long nanos) {
        if (nanos == 0) {
            return "0s";
        }
        String sign = nanos < 0 ? "-" : "";
        BigDecimal size = BigDecimal.valueOf(nanos).abs();
        if (size.compareTo(BigDecimal.valueOf(1_000_000_000)) < 0) {
            int digits = size.precision();
            return sign
                    + (digits > 6
                            ? formatDecimal(size, 6) + "ms"
                            : digits > 3 ? formatDecimal(size, 3) + "\u00b5s" : formatDecimal(size, 0) + "ns");
        }
        BigDecimal[] minutes = size.divideAndRemainder(BigDecimal.valueOf(60_000_000_000L));
        long totalMinutes = minutes[0].longValueExact();
        return sign
                + (totalMinutes >= 60 ? totalMinutes / 60 + "h" : "")
                + (totalMinutes > 0 ? totalMinutes % 60 + "m" : "")
                + formatDecimal(minutes[1], 9)
                + "s";
    }

    private static String formatDecimal(BigDecimal nanos, int digits) {
        BigDecimal scaled = nanos.movePointLeft(digits);
        return scaled.signum() == 0 ? "0" : scaled.stripTrailingZeros().toPlainString();
    }
}
