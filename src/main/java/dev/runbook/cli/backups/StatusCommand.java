package dev.runbook.cli.backups;

import dev.runbook.backup.BackupCheck;
import dev.runbook.backup.BackupCheck.Kind;
import dev.runbook.backup.catalogue.Backup;
import dev.runbook.backup.catalogue.BackupFinder;
import dev.runbook.backup.catalogue.Catalogue;
import dev.runbook.backup.catalogue.Cluster;
import dev.runbook.backup.metrics.BackupMetrics;
import dev.runbook.backup.metrics.ClusterBackups;
import dev.runbook.cli.snapshot.HumanText;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.PublicFile;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.report.line.BackupLine;
import dev.runbook.step.Durations;
import dev.runbook.text.Sizes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code runbook backups status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description =
                "Shows for every cluster how old its newest complete backup is, and when one was last verified and"
                        + " drilled. Decrypts nothing.")
final class StatusCommand implements Callable<Integer> {
    @Parameters(paramLabel = "STORE", description = "URL or folder of one cluster's backups, or of several.")
    String url = "";

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description = "End with 6 when the newest complete backup of a cluster is older, such as 26h, or there is"
                    + " none.")
    @Nullable
    String maxAge;

    @Option(
            names = "--metrics",
            paramLabel = "FILE",
            description = "Also write metrics for the textfile collector of Prometheus' node exporter, such as"
                    + " /var/lib/prometheus/node-exporter/runbook.prom.")
    @Nullable
    Path metrics;

    @Mixin
    AccessOptions access = new AccessOptions();

    @Override
    public Integer call() throws IOException, UsageError {
        var limit = limit();
        var terminal = access.terminal();
        var now = Instant.now();
        Catalogue catalogue;
        try (var store = access.stores().open(url)) {
            catalogue = Catalogue.read(store, now);
        }
        catalogue.damaged().forEach(check -> terminal.note("runbook: ignoring the check " + check));
        var old = new ArrayList<String>();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CLUSTER", "LATEST", "AGE", "SIZE", "VERIFIED", "DRILLED", "BACKUPS", "TOTAL"));
        for (var cluster : catalogue.clusters()) {
            cluster.futureDated().forEach(backup -> terminal.note("runbook: " + BackupFinder.ignored(backup)));
            var taken = cluster.newestComplete().map(backup -> backup.name().taken());
            boolean tooOld = limit.isPresent()
                    && taken.filter(time -> !time.isBefore(now.minus(limit.get())))
                            .isEmpty();
            if (tooOld) {
                old.add(cluster.name());
            }
            terminal.emit(line(cluster, tooOld));
            rows.add(row(cluster, now));
        }
        if (catalogue.clusters().isEmpty()) {
            terminal.note(catalogue.url() + " holds no backups");
            limit.ifPresent(_ -> old.add("any cluster"));
        } else if (!terminal.json()) {
            terminal.lines(HumanText.columns(rows));
        }
        if (metrics != null) {
            PublicFile.write(
                    metrics,
                    BackupMetrics.text(catalogue.clusters().stream()
                            .map(StatusCommand::measured)
                            .toList()));
        }
        if (old.isEmpty()) {
            return ExitCode.DONE.number();
        }
        terminal.note("runbook: no complete backup of the last " + maxAge + " of " + String.join(", ", old));
        return ExitCode.CHANGES.number();
    }

    private Optional<Duration> limit() throws UsageError {
        if (maxAge == null) {
            return Optional.empty();
        }
        return Optional.of(Durations.parse(maxAge)
                .orElseThrow(() -> new UsageError("--max-age " + maxAge + " is not a duration; try 26h or 2d")));
    }

    private static List<String> row(Cluster cluster, Instant now) {
        var latest = cluster.newestComplete();
        return List.of(
                cluster.name(),
                latest.map(backup -> backup.name().stem()).orElse("none is complete"),
                age(latest.map(backup -> backup.name().taken()), now),
                latest.map(backup -> Sizes.of(backup.size())).orElse("-"),
                age(cluster.lastPassed(Kind.VERIFIED).map(BackupCheck::at), now),
                age(cluster.lastPassed(Kind.DRILLED).map(BackupCheck::at), now),
                Integer.toString(cluster.backups().size()),
                Sizes.of(size(cluster)));
    }

    private static String age(Optional<Instant> time, Instant now) {
        return time.map(then -> HumanText.age(Duration.between(then, now))).orElse("never");
    }

    private static long size(Cluster cluster) {
        return cluster.backups().stream().mapToLong(Backup::size).sum();
    }

    private static BackupLine line(Cluster cluster, boolean tooOld) {
        var latest = cluster.newestComplete().map(Backup::name);
        return new BackupLine.BackupStatus(
                cluster.name(),
                cluster.backups().size(),
                size(cluster),
                latest.map(name -> name.stem()),
                latest.map(name -> name.taken()),
                cluster.lastPassed(Kind.VERIFIED).map(BackupCheck::at),
                cluster.lastPassed(Kind.DRILLED).map(BackupCheck::at),
                tooOld,
                cluster.futureDated().stream()
                        .map(backup -> backup.name().stem())
                        .toList());
    }

    private static ClusterBackups measured(Cluster cluster) {
        return new ClusterBackups(
                cluster.name(),
                cluster.newestComplete()
                        .map(backup -> new ClusterBackups.Latest(backup.name(), backup.size(), Optional.empty())),
                cluster.checks(),
                cluster.futureDated().size());
    }
}
