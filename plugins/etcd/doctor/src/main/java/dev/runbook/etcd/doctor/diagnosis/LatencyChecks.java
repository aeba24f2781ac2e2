package dev.runbook.etcd.doctor.diagnosis;

import dev.runbook.etcd.cluster.facts.HostFacts;
import dev.runbook.etcd.cluster.health.HealthIndicator;
import dev.runbook.etcd.cluster.health.MemberHealth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds slow members. A measurement of a few seconds is noisy, so a value above its limit is a cause only if the other
 * members are much faster, or if it is far above the limit.
 */
record LatencyChecks(ClusterView cluster) {
    /** A factor of four in latency spans two buckets of etcd's histograms. A difference of one bucket may be noise. */
    private static final int LATENCY_FACTOR = 4;

    private static final int CPU_WAIT_FACTOR = 2;

    /**
     * Ten times the fsync latency limit equals etcd's default heartbeat interval. At that latency, a slow disk starts
     * to cause leader elections.
     */
    private static final int SEVERE_FACTOR = 10;

    private static final List<HealthIndicator> LATENCIES =
            List.of(HealthIndicator.FSYNC, HealthIndicator.COMMIT, HealthIndicator.ROUND_TRIP);

    List<Cause> findCauses() {
        return cluster.evidence().measurements().stream()
                .filter(member -> cluster.facts().hosts().containsKey(member.host()))
                .flatMap(member -> checkMember(member).stream())
                .toList();
    }

    private Optional<Cause> checkMember(MemberHealth member) {
        var host = cluster.facts().of(member.host());
        // CPU starvation also raises the latencies of the disk and the network.
        if (isOutlier(member, HealthIndicator.PROCESSOR_WAIT, CPU_WAIT_FACTOR)) {
            var evidence = formatComparisonWithOtherMembers(member, HealthIndicator.PROCESSOR_WAIT);
            var advice = "Find the processes that use the CPU, and check etcd's cgroup for a CPU limit.";
            return Optional.of(Cause.onHost(
                    CauseKind.CPU_STARVATION, host, "etcd does not get enough CPU time", evidence, advice));
        }
        return Stream.of(HealthIndicator.FSYNC_MEDIAN, HealthIndicator.FSYNC, HealthIndicator.COMMIT)
                // A high percentile is noisier than the median, so it must meet both conditions.
                .filter(indicator -> indicator == HealthIndicator.FSYNC_MEDIAN
                        ? isFarAboveLimit(member, indicator) || isOutlier(member, indicator, LATENCY_FACTOR)
                        : isFarAboveLimit(member, indicator) && isOutlier(member, indicator, LATENCY_FACTOR))
                .findFirst()
                .map(indicator -> describeSlowDisk(host, formatComparisonWithOtherMembers(member, indicator)))
                .or(() -> Optional.of(HealthIndicator.ROUND_TRIP)
                        .filter(indicator -> isOutlier(member, indicator, LATENCY_FACTOR))
                        .map(indicator -> Cause.onHost(
                                CauseKind.SLOW_NETWORK,
                                host,
                                "the network to the other members is slow",
                                formatComparisonWithOtherMembers(member, indicator),
                                "Check the link for congestion and packet loss.")));
    }

    static Cause describeSlowDisk(HostFacts host, List<String> evidence) {
        var advice = "Check for other processes that write to the disk, and for an I/O limit on the volume.";
        return Cause.onHost(CauseKind.SLOW_DISK, host, "the disk is too slow for etcd", evidence, advice);
    }

    private static boolean isFarAboveLimit(MemberHealth member, HealthIndicator indicator) {
        return member.indicatorValue(indicator).orElse(0.0) > SEVERE_FACTOR * indicator.limit();
    }

    /** Returns whether a value exceeds its limit, and exceeds the median of the other members by the given factor. */
    private boolean isOutlier(MemberHealth member, HealthIndicator indicator, int factor) {
        double value = member.indicatorValue(indicator).orElse(0.0);
        var others = listValuesOfOthers(member, indicator);
        return value > indicator.limit() && !others.isEmpty() && value > factor * others.get(others.size() / 2);
    }

    private List<Double> listValuesOfOthers(MemberHealth member, HealthIndicator indicator) {
        return cluster.evidence().measurements().stream()
                .filter(other -> !other.equals(member))
                .flatMap(other -> other.indicatorValue(indicator).stream())
                .sorted()
                .toList();
    }

    private List<String> formatComparisonWithOtherMembers(MemberHealth member, HealthIndicator indicator) {
        var others = listValuesOfOthers(member, indicator).stream()
                .map(indicator::format)
                .collect(Collectors.joining(", "));
        return List.of(indicator.label() + ": "
                + indicator.format(member.indicatorValue(indicator).orElseThrow())
                + (others.isEmpty() ? "" : "; other members: " + others) + "; limit: "
                + indicator.format(indicator.limit()));
    }

    /** Returns the latencies above etcd's recommended limits on members that are not reported as slow. */
    List<String> listNotes() {
        var notes = new ArrayList<String>();
        for (var indicator : LATENCIES) {
            var hosts = cluster.evidence().measurements().stream()
                    .filter(member -> member.indicatorValue(indicator).orElse(0.0) > indicator.limit()
                            && checkMember(member).isEmpty())
                    .map(MemberHealth::host)
                    .toList();
            if (!hosts.isEmpty()) {
                notes.add("On " + String.join(", ", hosts) + ", " + indicator.label() + " was above the recommended "
                        + indicator.format(indicator.limit()) + ".");
            }
        }
        return notes;
    }
}
