package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupCatalog;
import dev.runbook.etcd.backup.catalog.BackupFinder;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.ClusterBackupCatalog;
import dev.runbook.etcd.backup.catalog.HiddenBackups;
import dev.runbook.etcd.backup.catalog.StoredLog;
import dev.runbook.etcd.backup.metrics.BackupMetrics;
import dev.runbook.etcd.backup.metrics.ClusterBackupStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "status",
        description =
                "Shows the age of the newest complete backup of each cluster, and the time since the last verification"
                        + " and restore drill. Does not decrypt anything.")
final class StatusCommand extends AbstractBackupReadingCommand {
    /** The metrics are written every few minutes, so only the newest pieces of a shipped log are read back. */
    private static final long CHECKED_LOG_BYTES = 4 << 20;

    @Parameters(paramLabel = "STORE", description = BackupHandle.STORE_DESCRIPTION)
    String url = "";

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description =
                    "Exit with status 6 if a cluster has no complete backup newer than this duration, such as 26h.")
    @Nullable
    String maxAge;

    @Option(
            names = "--metrics",
            paramLabel = "FILE",
            description = "Also write metrics for the Prometheus node exporter textfile collector to this file, such as"
                    + " /var/lib/prometheus/node-exporter/runbook.prom.")
    @Nullable
    Path metrics;

    StatusCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        Optional<Duration> limit = maxAge == null
                ? Optional.empty()
                : Optional.of(OptionValues.parseDuration("--max-age", maxAge, "26h or 2d"));
        var now = environment.clock().instant();
        BackupCatalog catalog;
        var statuses = new ArrayList<ClusterBackupStatus>();
        try (var store = stores.openStore(url)) {
            catalog = BackupCatalog.read(store, stores.readAllowedSigners(), now);
            for (var cluster : metrics == null ? List.<ClusterBackupCatalog>of() : catalog.clusters()) {
                var log = StoredLog.read(store, cluster, stores.readAllowedSigners(), now);
                log.checkNewestPieces(store, CHECKED_LOG_BYTES);
                statuses.add(toClusterBackupStatus(cluster, log));
            }
        }
        catalog.ignoredChecks()
                .forEach(check -> terminal.printNote("runbook: ignoring backup verification result " + check));
        var staleClusters = new ArrayList<String>();
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CLUSTER", "LATEST", "AGE", "SIZE", "VERIFIED", "DRILLED", "BACKUPS", "TOTAL"));
        for (var cluster : catalog.clusters()) {
            cluster.listFutureDatedBackups()
                    .forEach(backup ->
                            terminal.printNote("runbook: " + BackupFinder.formatFutureDatedBackupNote(backup)));
            var taken = cluster.findNewestCompleteBackup()
                    .map(backup -> backup.name().taken());
            boolean tooOld = limit.isPresent()
                    && taken.filter(time -> !time.isBefore(now.minus(limit.get())))
                            .isEmpty();
            if (tooOld) {
                staleClusters.add(cluster.name());
            }
            terminal.emitJson(toJsonLine(cluster, tooOld));
            rows.add(toRow(cluster, now));
        }
        if (catalog.clusters().stream()
                .allMatch(cluster -> cluster.findNewestCompleteBackup().isEmpty())) {
            try (var store = stores.openStore(url)) {
                new HiddenBackups(store, stores.readAllowedSigners(), now)
                        .mention(Optional.empty(), terminal::printNote);
            }
        }
        if (catalog.clusters().isEmpty()) {
            printEmptyStoreNote(terminal, catalog.url());
            limit.ifPresent(_ -> staleClusters.add("any cluster"));
        } else {
            terminal.printText(DisplayFormatter.alignColumns(rows));
        }
        if (metrics != null) {
            AtomicFile.writePublic(metrics, BackupMetrics.render(statuses));
        }
        if (staleClusters.isEmpty()) {
            return ExitCode.DONE;
        }
        terminal.printNote(
                "runbook: no complete backup in the last " + maxAge + " for " + String.join(", ", staleClusters));
        return ExitCode.CHANGES;
    }

    private static List<String> toRow(ClusterBackupCatalog cluster, Instant now) {
        var latest = cluster.findNewestCompleteBackup();
        return List.of(
                cluster.name(),
                latest.map(backup -> backup.name().baseName()).orElse("no complete backup"),
                formatAge(latest.map(backup -> backup.name().taken()), now),
                latest.map(backup -> ByteSizeFormatter.format(backup.size())).orElse("-"),
                formatAge(cluster.findLastPassedCheck(CheckLevel.VERIFIED).map(BackupCheckResult::at), now),
                formatAge(cluster.findLastPassedCheck(CheckLevel.DRILLED).map(BackupCheckResult::at), now),
                Integer.toString(cluster.backups().size()),
                ByteSizeFormatter.format(computeTotalSize(cluster)));
    }

    private static String formatAge(Optional<Instant> time, Instant now) {
        return time.map(then -> Durations.describe(Duration.between(then, now))).orElse("never");
    }

    private static long computeTotalSize(ClusterBackupCatalog cluster) {
        return cluster.backups().stream().mapToLong(Backup::size).sum();
    }

    private static BackupJsonOutput toJsonLine(ClusterBackupCatalog cluster, boolean tooOld) {
        var latest = cluster.findNewestCompleteBackup().map(Backup::name);
        return new BackupJsonOutput.BackupStatus(
                cluster.name(),
                cluster.backups().size(),
                computeTotalSize(cluster),
                latest.map(name -> name.baseName()),
                latest.map(name -> name.taken()),
                cluster.findLastPassedCheck(CheckLevel.VERIFIED).map(BackupCheckResult::at),
                cluster.findLastPassedCheck(CheckLevel.DRILLED).map(BackupCheckResult::at),
                tooOld,
                cluster.listFutureDatedBackups().stream()
                        .map(backup -> backup.name().baseName())
                        .toList());
    }

    private static ClusterBackupStatus toClusterBackupStatus(ClusterBackupCatalog cluster, StoredLog log) {
        return new ClusterBackupStatus(
                cluster.name(),
                cluster.findNewestCompleteBackup()
                        .map(backup -> new ClusterBackupStatus.LatestBackup(
                                backup.name().withRevision(backup.revision()), backup.size())),
                cluster.listCheckResults(),
                cluster.listFutureDatedBackups().size(),
                log.isEmpty() ? Optional.empty() : Optional.of(log.findNewestPoint()));
    }
}
