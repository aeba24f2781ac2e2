package dev.runbook.etcd.cluster.health;

import java.util.Map;
import java.util.Optional;

/**
 * The health of a member between two samples.
 *
 * @param unreachableReason the reason why the member was unreachable at the second sample, if it was
 * @param leaderChanges the number of leader changes that the member observed in the interval
 * @param freeBytes the free space on the file system of the data directory
 * @param indicators the indicators that could be measured. For example, there is no fsync latency without a write.
 */
public record MemberHealth(
        String host,
        Optional<String> unreachableReason,
        boolean isLeader,
        long leaderChanges,
        long databaseBytes,
        long freeBytes,
        Map<HealthIndicator, Double> indicators) {
    public MemberHealth {
        indicators = Map.copyOf(indicators);
    }

    static MemberHealth unreachable(String host, String reason) {
        return new MemberHealth(host, Optional.of(reason), false, 0, 0, 0, Map.of());
    }

    public Optional<Double> indicatorValue(HealthIndicator indicator) {
        return Optional.ofNullable(indicators.get(indicator));
    }
}
