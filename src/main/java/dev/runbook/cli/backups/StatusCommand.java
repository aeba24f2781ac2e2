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
import dev.runbook.etcd.history.protection.ProtectionStatus;
import dev.runbook.etcd.history.protection.ProtectionVerdict;
import dev.runbook.etcd.history.protection.VerdictFormatter;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.LatestBackups;
import dev.runbook.etcd.history.store.HiddenBackups;
import dev.runbook.etcd.history.store.StoreSource;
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
        var statuses = new ArrayList<ProtectionStatus>();
        try (var source = openSource(url)) {
            var catalog = source.readCatalog();
            for (var cluster : catalog.clusters()) {
                statuses.add(ProtectionStatus.read(source, cluster, keys.declared(), CHECKED_LOG_BYTES));
            }
            catalog.ignoredChecks()
                    .forEach(check -> terminal.printNote("runbook: ignoring backup verification result " + check));
            return report(terminal, source, statuses, limit);
        } catch (BackupStoreException e) {
            if (!e.isCausedByInput()) {
                terminal.printText(VerdictFormatter.formatUnreadableStore(url, e, keys.declared()));
            }
            throw e;
        }
    }

    private ExitCode report(
            Terminal terminal, StoreSource source, List<ProtectionStatus> statuses, Optional<Duration> limit)
            throws IOException, UsageException {
        var now = source.now();
        var staleClusters = new ArrayList<String>();
        boolean hasLoss = false;
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("CLUSTER", "LATEST", "AGE", "SIZE", "VERIFIED", "DRILLED", "BACKUPS", "TOTAL"));
        for (var status : statuses) {
            var cluster = status.points().cluster();
            cluster.listFutureDated()
                    .forEach(backup -> terminal.printNote("runbook: " + LatestBackups.formatFutureDatedNote(backup)));
            var taken = cluster.findNewestComplete().map(backup -> backup.name().taken());
            boolean tooOld = taken.filter(time -> limit.isEmpty() || !time.isBefore(now.minus(limit.get())))
                    .isEmpty();
            if (tooOld) {
                staleClusters.add(cluster.name());
            }
            hasLoss |= status.verdict().store().loss().isPresent();
            var verdict = new VerdictFormatter(status.verdict(), locate(cluster));
            terminal.printText(verdict.formatLines(now));
            var line = toJsonLine(cluster, verdict, tooOld);
            terminal.emitJson(line);
            rows.add(toRow(line, cluster.findNewestComplete(), now));
        }
        if (statuses.stream()
                .allMatch(
                        status -> status.points().cluster().findNewestComplete().isEmpty())) {
            new HiddenBackups(source).mention(Optional.empty(), terminal::printNote);
        }
        if (statuses.isEmpty()) {
            terminal.printText(BackupName.parseClusterName(url) + ": at risk: the store has no backup");
            terminal.printText(VerdictFormatter.formatServiceProblems(url));
            terminal.printText("  next: " + VerdictFormatter.adviseProtection(url));
            printEmptyStoreNote(terminal, source.store().url());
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
    private String locate(ClusterBackups cluster) {
        return cluster.backups().stream()
                .findFirst()
                .map(backup ->
                        BackupLocation.parse(backup.formatLocationIn(url)).store())
                .orElse(url);
    }

    private static String formatAge(Optional<Instant> time, Instant now) {
        return time.map(then -> Durations.describe(Duration.between(then, now))).orElse("never");
    }

    private static List<String> toRow(BackupJsonOutput.BackupStatus status, Optional<Backup> latest, Instant now) {
        return List.of(
                status.cluster(),
                status.latest().orElse("no usable backup"),
                formatAge(status.latestTaken(), now),
                latest.map(backup -> ByteSizeFormatter.format(backup.size())).orElse("-"),
                formatAge(status.lastVerified(), now),
                formatAge(status.lastDrilled(), now),
                Long.toString(status.backups()),
                ByteSizeFormatter.format(status.bytes()));
    }

    private static BackupJsonOutput.BackupStatus toJsonLine(
            ClusterBackups cluster, VerdictFormatter text, boolean tooOld) {
        var verdict = text.verdict();
        var latest = cluster.findNewestComplete().map(Backup::name);
        return new BackupJsonOutput.BackupStatus(
                cluster.name(),
                EnumNames.toKebabCase(verdict.state()),
                verdict.risk().map(risk -> EnumNames.toKebabCase(risk.cause())),
                verdict.risk().map(ProtectionVerdict.Risk::description),
                text.findFix(),
                verdict.store().findVerifiedStart(),
                verdict.store().findNewestPoint(),
                verdict.store()
                        .findLastDrill()
                        .flatMap(BackupCheckResult::recovery)
                        .map(Duration::toMillis),
                cluster.backups().size(),
                cluster.backups().stream().mapToLong(Backup::size).sum(),
                latest.map(name -> name.baseName()),
                latest.map(name -> name.taken()),
                cluster.findLastPassedCheck(CheckLevel.VERIFIED).map(BackupCheckResult::at),
                cluster.findLastPassedCheck(CheckLevel.DRILLED).map(BackupCheckResult::at),
                tooOld,
                verdict.store().loss().isPresent(),
                cluster.listFutureDated().stream()
                        .map(backup -> backup.name().baseName())
                        .toList());
    }
}
