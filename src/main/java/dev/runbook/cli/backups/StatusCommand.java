package dev.runbook.cli.backups;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.options.SettingsOption;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.AtomicFile;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.Durations;
import dev.runbook.engine.formats.text.EnumNames;
import dev.runbook.etcd.backup.BackupCheckResult;
import dev.runbook.etcd.backup.BackupCheckResult.CheckLevel;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.archive.RecoverableWindow;
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.ProtectionVerdict;
import dev.runbook.etcd.history.protection.VerdictFormatter;
import dev.runbook.etcd.history.store.BackupCatalog;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.ClusterBackupCatalog;
import dev.runbook.etcd.history.store.HiddenBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "status",
        description =
                "Says whether each cluster is protected, at risk or unknown, and exits with status 6 unless all are protected."
                        + " Also shows the newest recoverable write, the last drill and the newest complete backup. Does not decrypt anything.")
final class StatusCommand extends AbstractBackupReadingCommand {
    /** The metrics are written every few minutes, so only the newest pieces of a shipped log are read back. */
    private static final long CHECKED_LOG_BYTES = 4 << 20;

    @Parameters(paramLabel = "STORE", arity = "0..1", description = BackupHandle.STORE_DESCRIPTION)
    String url = "";

    @Mixin
    SettingsOption inventory = new SettingsOption();

    @Option(
            names = "--max-age",
            paramLabel = "DURATION",
            description =
                    "For scheduled backups without a shipped log: exit with status 6 only if a cluster has lost data, or has no"
                            + " complete backup newer than this duration, such as 26h.")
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
        var statuses = new ArrayList<ProtectionStatus>();
        try (var store = stores.openStore(url)) {
            var signers = stores.readAllowedSigners();
            catalog = BackupCatalog.read(store, signers, now);
            for (var cluster : catalog.clusters()) {
                statuses.add(ProtectionStatus.read(store, cluster, signers, keys.declared(), CHECKED_LOG_BYTES, now));
            }
        } catch (BackupStoreException e) {
            if (!e.isCausedByInput()) {
                terminal.printText(BackupName.parseClusterName(url) + ": unknown: the store cannot be read");
            }
            throw e;
        }
        catalog.ignoredChecks()
                .forEach(check -> terminal.printNote("runbook: ignoring backup verification result " + check));
        var staleClusters = new ArrayList<String>();
        boolean hasLoss = false;
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CLUSTER", "LATEST", "AGE", "SIZE", "VERIFIED", "DRILLED", "BACKUPS", "TOTAL"));
        for (var status : statuses) {
            var cluster = status.catalog();
            cluster.listFutureDatedBackups()
                    .forEach(backup ->
                            terminal.printNote("runbook: " + BackupFinder.formatFutureDatedBackupNote(backup)));
            var taken = findLatest(cluster).map(backup -> backup.name().taken());
            boolean tooOld = taken.filter(time -> limit.isEmpty() || !time.isBefore(now.minus(limit.get())))
                    .isEmpty();
            if (tooOld) {
                staleClusters.add(cluster.name());
            }
            hasLoss |= status.verdict().store().loss().isPresent();
            var verdict = new VerdictFormatter(status.verdict(), locate(cluster));
            terminal.printText(verdict.formatLines(now));
            terminal.emitJson(toJsonLine(cluster, verdict, tooOld));
            rows.add(toRow(cluster, now));
        }
        if (catalog.clusters().stream().allMatch(cluster -> findLatest(cluster).isEmpty())) {
            try (var store = stores.openStore(url)) {
                new HiddenBackups(store, stores.readAllowedSigners(), now)
                        .mention(Optional.empty(), terminal::printNote);
            }
        }
        if (catalog.clusters().isEmpty()) {
            terminal.printText(BackupName.parseClusterName(url) + ": at risk: the store has no backup");
            printEmptyStoreNote(terminal, catalog.url());
            staleClusters.add("any cluster");
        } else {
            terminal.printText("");
            terminal.printText(DisplayFormatter.alignColumns(rows));
        }
        if (metrics != null) {
            AtomicFile.writePublic(metrics, ProtectionStatus.renderMetrics(statuses, now));
        }
        if (staleClusters.isEmpty()) {
            boolean holds = limit.isPresent()
                    ? !hasLoss
                    : statuses.stream()
                            .allMatch(status -> status.verdict().risk().isEmpty());
            return holds ? ExitCode.DONE : ExitCode.CHANGES;
        }
        terminal.printNote("runbook: no usable backup" + (maxAge == null ? "" : " in the last " + maxAge) + " for "
                + String.join(", ", staleClusters) + "; "
                + SuggestedCommand.of("backups", "list", url).inBackticks() + " shows the state of each backup");
        return ExitCode.CHANGES;
    }

    /** Returns the URL of a cluster's directory. */
    private String locate(ClusterBackupCatalog cluster) {
        return cluster.backups().stream()
                .findFirst()
                .map(backup ->
                        BackupLocation.parse(backup.formatLocationIn(url)).store())
                .orElse(url);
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

    private static BackupJsonOutput toJsonLine(ClusterBackupCatalog cluster, VerdictFormatter text, boolean tooOld) {
        var verdict = text.verdict();
        var latest = findLatest(cluster).map(Backup::name);
        return new BackupJsonOutput.BackupStatus(
                cluster.name(),
                EnumNames.toKebabCase(verdict.state()),
                verdict.risk().map(risk -> EnumNames.toKebabCase(risk.cause())),
                verdict.risk().map(ProtectionVerdict.Risk::description),
                text.findFix(),
                verdict.store().period().map(RecoverableWindow::start),
                verdict.store().findNewestPoint(),
                verdict.store()
                        .findLastDrill()
                        .flatMap(BackupCheckResult::recovery)
                        .map(Duration::toMillis),
                cluster.backups().size(),
                computeTotalSize(cluster),
                latest.map(name -> name.baseName()),
                latest.map(name -> name.taken()),
                cluster.findLastPassedCheck(CheckLevel.VERIFIED).map(BackupCheckResult::at),
                cluster.findLastPassedCheck(CheckLevel.DRILLED).map(BackupCheckResult::at),
                tooOld,
                verdict.store().loss().isPresent(),
                cluster.listFutureDatedBackups().stream()
                        .map(backup -> backup.name().baseName())
                        .toList());
    }
}
