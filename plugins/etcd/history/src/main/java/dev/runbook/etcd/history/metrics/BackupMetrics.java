package dev.runbook.etcd.history.metrics;

import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.BackupCheckResult.TrialResult;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.history.select.RecoverablePoints;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Renders backup metrics for the textfile collector of the Prometheus node_exporter. The caller must write to a
 * temporary file and rename it, because the collector may read at any time. The metric names are similar to those of
 * etcd-backup-restore. There is no age metric, because it would freeze once the file is no longer updated. Use
 * {@code time() - runbook_backup_latest_timestamp_seconds} instead.
 */
public final class BackupMetrics {
    private static final String PREFIX = "runbook_backup_";

    private final List<RecoverablePoints> clusters;
    private final StringBuilder text = new StringBuilder();
    private String currentMetric = "";

    private BackupMetrics(List<RecoverablePoints> clusters) {
        this.clusters = clusters;
    }

    private static double toSeconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    /**
     * Renders the complete metrics file. Metrics without a value are omitted. An event that has never happened has the
     * timestamp 0, so that every age-based alert fires.
     */
    public static String render(List<RecoverablePoints> clusters) {
        return new BackupMetrics(clusters).render();
    }

    private String render() {
        addGauge(
                "latest_timestamp_seconds",
                "Unix timestamp of the newest complete backup, or 0 if there is none.",
                points -> toTimestamp(
                        findLatest(points).map(latest -> latest.name().taken())));
        addGauge(
                "latest_revision",
                "The etcd revision of the newest complete backup.",
                points -> findLatest(points).map(Backup::revision));
        addGauge(
                "latest_size_bytes",
                "Stored size of the newest complete backup in bytes.",
                points -> findLatest(points).map(Backup::size));
        addGauge(
                "recoverable_timestamp_seconds",
                "Unix timestamp up to which the newest backup and the shipped log can restore every write.",
                points -> Optional.of(points.findNewestPoint().getEpochSecond()).filter(_ -> points.hasLog()));
        addGauge(
                "future_dated",
                "Number of backups with a timestamp in the future. All other metrics ignore these backups.",
                points -> Optional.of(points.cluster().listFutureDated().size()));
        addGauge(
                "data_lost",
                "Whether the newest backup lacks writes of an earlier backup, and the operator has not decided yet.",
                points -> Optional.of(points.cluster().findOpenLoss("").isPresent() ? 1 : 0));
        addGaugePerCheckLevel(
                "check_passed",
                "Whether the last backup check of the given kind passed.",
                (points, kind) ->
                        points.cluster().streamChecks(kind).findFirst().map(check -> check.passed() ? 1 : 0));
        addGaugePerCheckLevel(
                "check_passed_timestamp_seconds",
                "Unix timestamp of the last successful backup check of the given kind, or 0 if there is none.",
                (points, kind) ->
                        toTimestamp(points.cluster().findLastPassedCheck(kind).map(BackupCheckResult::at)));
        addGauge(
                "restoration_duration_seconds",
                "Duration of the last successful restore drill in seconds, from the start of the download to the"
                        + " end of verification.",
                points -> points.cluster()
                        .findLastPassedCheck(CheckLevel.DRILLED)
                        .flatMap(BackupCheckResult::recovery)
                        .map(BackupMetrics::toSeconds));
        addGauge(
                "drill_api_server_tested",
                "Whether a trial API server read the data in the last successful restore drill. With 0, only etcd was"
                        + " tested.",
                points -> findTrialResult(points).map(result -> result == TrialResult.NOT_TESTED ? 0 : 1));
        addGauge(
                "drill_api_server_passed",
                "Whether the trial API server of the last successful restore drill could read all objects.",
                points -> findTrialResult(points)
                        .filter(result -> result != TrialResult.NOT_TESTED)
                        .map(result -> result == TrialResult.PASSED ? 1 : 0));
        return text.toString();
    }

    private static Optional<Backup> findLatest(RecoverablePoints points) {
        return points.cluster().findNewestComplete();
    }

    private static Optional<TrialResult> findTrialResult(RecoverablePoints points) {
        return points.cluster()
                .findLastPassedCheck(CheckLevel.DRILLED)
                .map(check -> check.trial().orElse(TrialResult.NOT_TESTED));
    }

    private void addGauge(String name, String help, Function<RecoverablePoints, Optional<?>> value) {
        clusters.forEach(points -> value.apply(points).ifPresent(found -> addSample(name, help, points, "", found)));
    }

    private void addGaugePerCheckLevel(
            String name, String help, BiFunction<RecoverablePoints, CheckLevel, Optional<?>> value) {
        for (var points : clusters) {
            for (var kind : CheckLevel.values()) {
                var label = ",kind=\"" + kind.name().toLowerCase(Locale.ROOT) + "\"";
                value.apply(points, kind).ifPresent(found -> addSample(name, help, points, label, found));
            }
        }
    }

    private void addSample(String name, String help, RecoverablePoints points, String otherLabels, Object value) {
        if (!name.equals(currentMetric)) {
            currentMetric = name;
            text.append("# HELP %1$s %2$s%n# TYPE %1$s gauge%n".formatted(PREFIX + name, help));
        }
        var labels = "cluster=\"" + escapeLabelValue(points.cluster().name()) + "\"" + otherLabels;
        text.append(PREFIX + name + "{" + labels + "} " + value + "\n");
    }

    private static Optional<Long> toTimestamp(Optional<Instant> time) {
        return Optional.of(time.orElse(Instant.EPOCH).getEpochSecond());
    }

    /** Escapes text for use as a Prometheus label value. */
    public static String escapeLabelValue(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
