package dev.runbook.etcd.history.select;

import java.time.Instant;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.Locale;

/**
 * The intervals for which a retention policy keeps the newest backup, like restic's {@code --keep-*} options. All
 * intervals are in UTC.
 */
public enum RetentionInterval {
    /** Treats every backup as a separate interval, so that the last N backups are kept. */
    LAST,
    HOURLY,
    DAILY,
    /** Keeps one backup per ISO week, which starts on Monday. */
    WEEKLY,
    MONTHLY,
    YEARLY;

    /** Returns a key that is equal for any two times in the same retention interval, such as the same day. */
    Object computeBucketKey(Instant time) {
        var utc = ZonedDateTime.ofInstant(time, ZoneOffset.UTC);
        return switch (this) {
            case LAST -> new Object();
            case HOURLY -> time.truncatedTo(ChronoUnit.HOURS);
            case DAILY -> LocalDate.from(utc);
            case WEEKLY -> utc.get(IsoFields.WEEK_BASED_YEAR) * 100 + utc.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
            case MONTHLY -> YearMonth.from(utc);
            case YEARLY -> utc.getYear();
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
