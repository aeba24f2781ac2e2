package dev.runbook.etcd.core.metrics;

import dev.runbook.api.model.SuggestedCommand;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * An etcd metric that a Jinja condition can refer to by its lowercase name. Counters reset to 0 when the member starts.
 */
public enum EtcdMetric {
    DB_SIZE(
            MetricUnit.BYTES,
            "etcd_mvcc_db_total_size_in_bytes",
            () -> "etcd rejects writes when the database reaches its quota; run "
                    + SuggestedCommand.apply("make-room").inBackticks()
                    + " to free space, and add -e quota_mib=N if the quota is too small"),
    DB_IN_USE(
            MetricUnit.BYTES,
            "etcd_mvcc_db_total_size_in_use_in_bytes",
            "defragmentation does not free space that is in use; delete unneeded keys and compact, or raise"
                    + " --quota-backend-bytes"),
    QUOTA(MetricUnit.BYTES, "etcd_server_quota_backend_bytes", "set --quota-backend-bytes on every member"),
    FSYNC_P99(
            MetricUnit.TIME,
            "etcd_disk_wal_fsync_duration_seconds",
            "the disk is too slow for the etcd write-ahead log; check for other processes that write to the disk, or"
                    + " use a faster disk"),
    COMMIT_P99(
            MetricUnit.TIME,
            "etcd_disk_backend_commit_duration_seconds",
            "the disk is too slow for the etcd database; check for other processes that write to the disk, or use a"
                    + " faster disk"),
    PEER_RTT_P99(
            MetricUnit.TIME,
            "etcd_network_peer_round_trip_time_seconds",
            "the network between members is slow; check for congestion or packet loss, or raise --heartbeat-interval"),
    LEADER_CHANGES(
            MetricUnit.COUNT,
            "etcd_server_leader_changes_seen_total",
            "the leader changes frequently; check fsync_p99, peer_rtt_p99 and the CPU load on the hosts"),
    SLOW_APPLIES(
            MetricUnit.COUNT,
            "etcd_server_slow_apply_total",
            "requests took longer than 100 ms to apply; check commit_p99, the CPU load, and requests that read many"
                    + " keys"),
    PROPOSALS_FAILED(
            MetricUnit.COUNT,
            "etcd_server_proposals_failed_total",
            "writes failed during a leader election or a loss of quorum; check the other members and leader_changes"),
    PROPOSALS_PENDING(
            MetricUnit.COUNT,
            "etcd_server_proposals_pending",
            "writes are queuing up; check the other members, fsync_p99 and the client load"),
    /** The number of active etcd alarms. etcd does not expose this number as a Prometheus metric. */
    ALARMS(
            MetricUnit.COUNT,
            "",
            "run `etcdctl alarm list` to list the alarms, fix the cause, then run `etcdctl alarm disarm`");

    private static final double QUANTILE = 0.99;

    /** The unit of a metric, which determines the metric's type in Jinja conditions. */
    private enum MetricUnit {
        BYTES,
        TIME,
        COUNT
    }

    private final MetricUnit unit;
    private final String series;

    @SuppressWarnings("ImmutableEnumChecker") // The suppliers have no state.
    private final Supplier<String> remedy;

    EtcdMetric(MetricUnit unit, String series, String remedy) {
        this(unit, series, () -> remedy);
    }

    EtcdMetric(MetricUnit unit, String series, Supplier<String> remedy) {
        this.unit = unit;
        this.series = series;
        this.remedy = remedy;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static EtcdMetric fromLabel(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }

    /** Returns the name of the Prometheus series, or an empty string for the alarm count, which has no series. */
    public String prometheusSeriesName() {
        return series;
    }

    /** Returns a hint that explains why this metric may exceed its limit and how to fix the problem. */
    public String remedy() {
        return remedy.get();
    }

    /**
     * Returns a sample value for each metric, by name, for type-checking Jinja conditions. Sizes are Doubles, times are
     * Durations and counts are Longs.
     */
    public static Map<String, Object> createSampleValues() {
        return Arrays.stream(values()).collect(Collectors.toMap(EtcdMetric::label, metric -> metric.toTypedValue(1)));
    }

    /** Returns the value of this metric, or empty if the etcd version lacks it or it has no observations yet. */
    public Optional<Object> readFrom(PrometheusMetrics page) {
        var found = unit == MetricUnit.TIME ? page.estimateQuantile(series, QUANTILE) : page.findValue(series);
        return found.isPresent() ? Optional.of(toTypedValue(found.getAsDouble())) : Optional.empty();
    }

    private Object toTypedValue(double value) {
        return switch (unit) {
            // etcd reports a disabled quota as a negative value.
            case BYTES -> value < 0 ? Double.POSITIVE_INFINITY : value;
            case TIME -> Duration.ofNanos(Math.round(value * 1e9));
            case COUNT -> Math.round(value);
        };
    }

    /** Formats a metric value together with its unit. */
    public static String formatValueWithUnit(Object value) {
        return switch (value) {
            case Duration time -> formatNumber(time.toNanos() / 1e6) + " ms";
            case Double bytes when bytes.isInfinite() -> "unlimited";
            case Double bytes when bytes >= 1 << 30 -> formatNumber(bytes / (1 << 30)) + " GiB";
            case Double bytes -> formatNumber(bytes / (1 << 20)) + " MiB";
            default -> value.toString();
        };
    }

    /** Formats a metric value with about three significant digits, which is more than a histogram can resolve. */
    private static String formatNumber(double value) {
        return value >= 100
                ? String.valueOf(Math.round(value))
                : String.format(Locale.ROOT, value >= 10 ? "%.1f" : "%.2f", value)
                        .replaceFirst("\\.?0+$", "");
    }
}
