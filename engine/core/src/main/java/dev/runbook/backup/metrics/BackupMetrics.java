package dev.runbook.backup.metrics;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupCheck.Kind;
import dev.runbook.backup.metrics.ClusterBackups.Latest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A file for the textfile collector of Prometheus' node_exporter. The caller writes it under another name and renames it,
 * because the collector may read at any time. Names are near those of etcd-backup-restore. There is no age, because it would
 * stand still when the file is no longer written; {@code time() - runbook_backup_latest_timestamp_seconds} does not.
 */
public final class BackupMetrics {
    private static final String PREFIX = "runbook_backup_";

    /** What never happened has the time 0, so that it is too old for any alert. */
    private static final List<Metric> ALL = List.of(
            new Metric(
                    "latest_timestamp_seconds",
                    "When the newest complete backup was taken; 0 if there is none.",
                    cluster -> plain(cluster.latest()
                            .map(latest -> latest.name().taken().getEpochSecond())
                            .or(() -> Optional.of(0L)))),
            new Metric(
                    "latest_revision",
                    "Revision of etcd when the newest complete backup began.",
                    cluster ->
                            plain(cluster.latest().map(latest -> latest.name().revision()))),
            new Metric(
                    "latest_size_bytes",
                    "Size of the newest complete backup, as stored.",
                    cluster -> plain(cluster.latest().map(Latest::size))),
            new Metric(
                    "latest_duration_seconds",
                    "How long it took to take and store the newest complete backup.",
                    cluster -> plain(cluster.latest().flatMap(Latest::duration).map(BackupMetrics::seconds))),
            new Metric(
                    "future_dated",
                    "Number of backups that are dated in the future. The other metrics ignore them.",
                    cluster -> plain(Optional.of(cluster.futureDated()))),
            new Metric(
                    "check_passed",
                    "Whether the last check of this kind passed.",
                    cluster -> byKind(kind -> cluster.lastCheck(kind).map(check -> check.passed() ? 1 : 0))),
            new Metric(
                    "check_passed_timestamp_seconds",
                    "When a check of this kind last passed; 0 if none did.",
                    cluster -> byKind(kind -> cluster.lastPassed(kind)
                            .map(check -> check.at().getEpochSecond())
                            .or(() -> Optional.of(0L)))),
            new Metric(
                    "restoration_duration_seconds",
                    "From the first byte fetched to the proof, in the last drill that passed.",
                    cluster -> plain(cluster.lastPassed(Kind.DRILLED)
                            .flatMap(BackupCheck::recovery)
                            .map(BackupMetrics::seconds))));

    private BackupMetrics() {}

    /** A gauge with its values for one cluster. */
    private record Metric(String name, String help, Function<ClusterBackups, Stream<Sample>> samples) {}

    /** A value, with what its labels have beside the cluster. */
    private record Sample(String labels, Number value) {}

    private static Stream<Sample> plain(Optional<? extends Number> value) {
        return value.map(number -> new Sample("", number)).stream();
    }

    private static Stream<Sample> byKind(Function<Kind, Optional<? extends Number>> value) {
        return Stream.of(Kind.values())
                .flatMap(kind -> value
                        .apply(kind)
                        .map(number -> new Sample(",kind=\"" + kind.name().toLowerCase(Locale.ROOT) + "\"", number))
                        .stream());
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    /** The whole file; a metric without a value is left out. */
    public static String text(List<ClusterBackups> clusters) {
        var text = new StringBuilder();
        for (var metric : ALL) {
            var lines = new StringBuilder();
            for (var cluster : clusters) {
                metric.samples()
                        .apply(cluster)
                        .forEach(sample -> lines.append(PREFIX)
                                .append(metric.name())
                                .append("{cluster=\"")
                                .append(escaped(cluster.cluster()))
                                .append('"')
                                .append(sample.labels())
                                .append("} ")
                                .append(sample.value())
                                .append('\n'));
            }
            if (!lines.isEmpty()) {
                text.append("# HELP %1$s%2$s %3$s%n# TYPE %1$s%2$s gauge%n"
                                .formatted(PREFIX, metric.name(), metric.help()))
                        .append(lines);
            }
        }
        return text.toString();
    }

    /** As the value of a label. */
    public static String escaped(String label) {
        return label.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
