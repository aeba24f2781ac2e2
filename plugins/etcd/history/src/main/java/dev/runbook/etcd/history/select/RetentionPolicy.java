package dev.runbook.etcd.history.select;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * The rules that determine which backups of a cluster are kept. A backup is kept if any rule keeps it. If there are no
 * rules, all backups are kept.
 *
 * @param intervalCounts the number of intervals of each type for which the newest backup is kept. Intervals without a
 *     backup are not counted.
 * @param keepWithin keeps every backup taken within this duration before the newest backup
 * @param maxTotalSize the maximum total size in bytes. Corrupt backups and then the oldest backups are deleted until
 *     the rest fit, even if a rule would keep them.
 */
public record RetentionPolicy(
        Map<RetentionInterval, Integer> intervalCounts, Optional<Duration> keepWithin, Optional<Long> maxTotalSize) {
    public static final RetentionPolicy EMPTY = new RetentionPolicy(Map.of(), Optional.empty(), Optional.empty());

    public RetentionPolicy {
        intervalCounts = Map.copyOf(intervalCounts);
        intervalCounts.forEach((interval, count) -> {
            if (count < 1) {
                throw new IllegalArgumentException(
                        "the number of " + interval + " backups to keep must be at least 1, but got " + count);
            }
        });
        if (keepWithin.filter(duration -> !duration.isPositive()).isPresent()) {
            throw new IllegalArgumentException("the backup retention period must be positive");
        }
        if (maxTotalSize.filter(size -> size < 1).isPresent()) {
            throw new IllegalArgumentException("the total size limit for backups must be positive");
        }
    }

    /** Returns whether the policy has no retention rules. The size limit does not count as a rule. */
    boolean keepsAllBackups() {
        return intervalCounts.isEmpty() && keepWithin.isEmpty();
    }
}
