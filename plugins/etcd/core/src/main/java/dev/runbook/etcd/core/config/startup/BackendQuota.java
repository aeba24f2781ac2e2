package dev.runbook.etcd.core.config.startup;

import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** The size limit of a member's database (etcd: server/storage/quota.go). */
public final class BackendQuota {
    /** The largest quota that etcd recommends, in bytes. */
    public static final long RECOMMENDED_MAXIMUM = 8L << 30;

    private static final long DEFAULT_BYTES = 2L << 30;

    private static final Pattern RADIX_PREFIX = Pattern.compile("(?<sign>[+-]?)0(?<base>[box]?)(?<digits>\\w+)");

    private BackendQuota() {}

    /** Returns {@code --quota-backend-bytes} in bytes, or empty if it is negative (no limit) or not a number. */
    public static OptionalLong parseQuotaBytes(Optional<String> flag) {
        if (flag.isEmpty()) {
            return OptionalLong.of(DEFAULT_BYTES);
        }
        try {
            long bytes = parseGoInteger(flag.get().strip());
            return bytes < 0 ? OptionalLong.empty() : OptionalLong.of(bytes == 0 ? DEFAULT_BYTES : bytes);
        } catch (NumberFormatException e) {
            return OptionalLong.empty();
        }
    }

    /** Parses an integer like Go's flag package, which calls {@code strconv.ParseInt} with base 0. */
    private static long parseGoInteger(String text) {
        var number = text.replace("_", "").toLowerCase(Locale.ROOT);
        var prefixed = RADIX_PREFIX.matcher(number);
        if (!prefixed.matches()) {
            return Long.parseLong(number);
        }
        int radix = switch (prefixed.group("base")) {
            case "x" -> 16;
            case "b" -> 2;
            default -> 8;
        };
        return Long.parseLong(prefixed.group("sign") + prefixed.group("digits"), radix);
    }
}
