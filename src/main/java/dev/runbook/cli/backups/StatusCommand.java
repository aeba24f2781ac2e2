package dev.runbook.cli.backups;

import dev.runbook.api.model.SuggestedCommand;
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
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.history.metrics.BackupMetrics;
import dev.runbook.etcd.history.metrics.ClusterBackupStatus;
import dev.runbook.etcd.history.store.BackupCatalog;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.ClusterBackupCatalog;
import dev.runbook.etcd.history.store.HiddenBackups;
import dev.runbook.etcd.history.store.StoredLog;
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
                        + " and restore drill. A backup that has failed its check does not count. Exits with status 6 if there"
                        + " is no such backup, or if the cluster has lost data. Does not decrypt anything.")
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
        boolean hasLoss = false;
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CLUSTER", "LATEST", "AGE", "SIZE", "VERIFIED", "DRILLED", "BACKUPS", "TOTAL"));
        for (var cluster : catalog.clusters()) {
            cluster.listFutureDatedBackups()
                    .forEach(backup ->
                            terminal.printNote("runbook: " + BackupFinder.formatFutureDatedBackupNote(backup)));
            var taken = findLatest(cluster).map(backup -> backup.name().taken());
            boolean tooOld = taken.filter(time -> limit.isEmpty() || !time.isBefore(now.minus(limit.get())))
                    .isEmpty();
            if (tooOld) {
                staleClusters.add(cluster.name());
            }
            var loss = cluster.findLossOfNewestBackup(url);
            loss.ifPresent(found -> found.formatLines("runbook: ").forEach(terminal::printNote));
            hasLoss |= loss.isPresent();
            terminal.emitJson(toJsonLine(cluster, tooOld, loss.isPresent()));
            rows.add(toRow(cluster, now));
        }
        if (catalog.clusters().stream().allMatch(cluster -> findLatest(cluster).isEmpty())) {
            try (var store = stores.openStore(url)) {
                new HiddenBackups(store, stores.readAllowedSigners(), now)
                        .mention(Optional.empty(), terminal::printNote);
            }
        }
        if (catalog.clusters().isEmpty()) {
            printEmptyStoreNote(terminal, catalog.url());
            staleClusters.add("any cluster");
        } else {
            terminal.printText(DisplayFormatter.alignColumns(rows));
        }
        if (metrics != null) {
            AtomicFile.writePublic(metrics, BackupMetrics.render(statuses));
        }
        if (staleClusters.isEmpty()) {
            return hasLoss ? ExitCode.CHANGES : ExitCode.DONE;
        }
        terminal.printNote("runbook: no usable backup" + (maxAge == null ? "" : " in the last " + maxAge) + " for "
                + String.join(", ", staleClusters) + "; "
                + SuggestedCommand.of("backups", "list", url).inBackticks() + " shows the state of each backup");
        return ExitCode.CHANGES;
    }

    private static Optional<Backup> findLatest(ClusterBackupCatalog cluster) {
        return cluster.streamReliableBackups()
                .filter(backup -> backup.findProblem().isEmpty())
                .findFirst();
    }

    private static List<String> toRow(ClusterBackupCatalog cluster, Instant now) {
        var latest = findLatest(cluster);
        return List.of(
                cluster.name(),
                latest.map(backup -> backup.name().baseName()).orElse("no usable backup"),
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

    private static BackupJsonOutput toJsonLine(ClusterBackupCatalog cluster, boolean tooOld, boolean hasLoss) {
        var latest = findLatest(cluster).map(Backup::name);
        return new BackupJsonOutput.BackupStatus(
                cluster.name(),
                cluster.backups().size(),
                computeTotalSize(cluster),
                latest.map(name -> name.baseName()),
                latest.map(name -> name.taken()),
                cluster.findLastPassedCheck(CheckLevel.VERIFIED).map(BackupCheckResult::at),
                cluster.findLastPassedCheck(CheckLevel.DRILLED).map(BackupCheckResult::at),
                tooOld,
                hasLoss,
                cluster.listFutureDatedBackups().stream()
                        .map(backup -> backup.name().baseName())
                        .toList());
    }

    private static ClusterBackupStatus toClusterBackupStatus(ClusterBackupCatalog cluster, StoredLog log) {
        return new ClusterBackupStatus(
                cluster.name(),
                findLatest(cluster)
                        .map(backup -> new ClusterBackupStatus.LatestBackup(
                                backup.name().withRevision(backup.revision()), backup.size())),
                cluster.listCheckResults(),
                cluster.listFutureDatedBackups().size(),
                log.isEmpty() ? Optional.empty() : Optional.of(log.findNewestPoint()),
                cluster.findLossOfNewestBackup("").isPresent());
    }
}
