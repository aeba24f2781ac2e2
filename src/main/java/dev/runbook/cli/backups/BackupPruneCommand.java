package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.catalog.BackupCatalog;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.BackupPruner;
import dev.runbook.etcd.backup.retention.RetentionInterval;
import dev.runbook.etcd.backup.retention.RetentionPolicy;
import dev.runbook.etcd.backup.store.BackupStoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "prune",
        description = {
            "Shows which backups of each cluster the --keep options retain. With --yes, deletes the other backups.",
            "The newest complete backup and the newest verified backup of each cluster are always retained.",
            "So are the last backup before etcd lost data and the last backup of each side of a split, until --delete names them."
        })
final class BackupPruneCommand implements Callable<Integer> {
    @Parameters(paramLabel = "STORE", description = BackupAccessOptions.STORE_DESCRIPTION)
    String url = "";

    @Option(names = "--keep-last", paramLabel = "N", description = "Keep the N newest backups.")
    @Nullable
    Integer last;

    @Option(
            names = "--keep-hourly",
            paramLabel = "N",
            description = "Keep the newest backup from each of the last N hours that have a backup.")
    @Nullable
    Integer hourly;

    @Option(
            names = "--keep-daily",
            paramLabel = "N",
            description = "Keep the newest backup from each of the last N days (UTC) that have a backup.")
    @Nullable
    Integer daily;

    @Option(
            names = "--keep-weekly",
            paramLabel = "N",
            description = "Keep the newest backup from each of the last N weeks that have a backup.")
    @Nullable
    Integer weekly;

    @Option(
            names = "--keep-monthly",
            paramLabel = "N",
            description = "Keep the newest backup from each of the last N months that have a backup.")
    @Nullable
    Integer monthly;

    @Option(
            names = "--keep-yearly",
            paramLabel = "N",
            description = "Keep the newest backup from each of the last N years that have a backup.")
    @Nullable
    Integer yearly;

    @Option(
            names = "--keep-within",
            paramLabel = "DURATION",
            description = "Keep all backups taken within this duration of the newest backup, such as 7d.")
    @Nullable
    String within;

    @Option(
            names = "--max-total-gb",
            paramLabel = "N",
            description =
                    "Delete corrupt backups and then the oldest backups until the total size is at most N GB, even if"
                            + " other options would keep them.")
    @Nullable
    Long gigabytes;

    @Option(
            names = "--delete",
            paramLabel = "NAME",
            description =
                    "Delete this backup, which is otherwise retained because later backups may lack its writes. Can be repeated.")
    List<String> named = new ArrayList<>();

    @Option(
            names = {"-y", "--yes"},
            description = "Delete the backups that the --keep options do not retain. Without this option, nothing is"
                    + " deleted.")
    boolean yes;

    @Mixin
    final BackupAccessOptions access;

    private long removed;
    private long bytes;

    private final CommandEnvironment environment;

    BackupPruneCommand(CommandEnvironment environment) {
        this.environment = environment;
        access = new BackupAccessOptions(environment);
    }

    @Override
    public Integer call() throws IOException, UsageException {
        var policy = buildPolicy();
        var terminal = access.createTerminal();
        boolean retained = false;
        try (var store = access.openStore(url)) {
            // List the backups immediately before pruning, so that no deletion is based on stale data.
            var clusters = BackupCatalog.read(
                            store,
                            access.readAllowedSigners(),
                            environment.clock().instant())
                    .clusters();
            var unknown = new ArrayList<>(named);
            clusters.forEach(cluster -> cluster.listProtected().forEach(name -> unknown.remove(name.baseName())));
            if (!unknown.isEmpty()) {
                throw new UsageException(
                        "--delete " + unknown.getFirst()
                                + " is not a backup whose writes later backups may lack; run the command without --delete to see those backups");
            }
            for (var cluster : clusters) {
                retained |= new BackupPruner(cluster)
                        .prune(
                                store,
                                policy,
                                named,
                                yes,
                                (decision, refusals) -> report(terminal, cluster.name(), decision, refusals));
            }
        } catch (BackupStoreException e) {
            if (removed == 0) {
                throw e;
            }
            terminal.printNote("runbook: " + e.getMessage() + "; " + e.hint());
            terminal.printNote(CountFormatter.format(removed, "backup was", "backups were")
                    + " deleted before the error; run the command again to delete the rest");
            return ExitCode.STUCK.number();
        }
        if (!terminal.isJsonEnabled()) {
            terminal.println(CountFormatter.format(removed, "backup") + " (" + ByteSizeFormatter.format(bytes) + ")"
                    + (yes ? " deleted" : " would be deleted; pass --yes to delete"));
        }
        if (retained) {
            terminal.printNote(
                    "some objects are protected by a lock or retention rule in the store; run the command again after"
                            + " the protection expires");
        }
        return ExitCode.DONE.number();
    }

    private void report(Terminal terminal, String cluster, BackupPruner.PruneDecision decision, List<String> refusals) {
        var backup = decision.backup();
        boolean isRemoved = !decision.kept() && refusals.isEmpty();
        if (isRemoved) {
            removed++;
            bytes += backup.size();
        }
        terminal.emitJson(new BackupJsonOutput.BackupPruned(
                cluster,
                backup.name().baseName(),
                backup.size(),
                decision.kept(),
                decision.reason(),
                yes && isRemoved,
                refusals));
        if (!terminal.isJsonEnabled()) {
            terminal.println((decision.kept() ? "keep    " : "delete  ")
                    + backup.name().baseName() + "  (" + decision.reason() + ")");
            refusals.forEach(refusal -> terminal.println("          retained: " + refusal));
        }
    }

    private RetentionPolicy buildPolicy() throws UsageException {
        Optional<Duration> period = within == null
                ? Optional.empty()
                : Optional.of(OptionValues.parseDuration("--keep-within", within, "7d or 12h"));
        var counts = new EnumMap<RetentionInterval, Integer>(RetentionInterval.class);
        Optional.ofNullable(last).ifPresent(count -> counts.put(RetentionInterval.LAST, count));
        Optional.ofNullable(hourly).ifPresent(count -> counts.put(RetentionInterval.HOURLY, count));
        Optional.ofNullable(daily).ifPresent(count -> counts.put(RetentionInterval.DAILY, count));
        Optional.ofNullable(weekly).ifPresent(count -> counts.put(RetentionInterval.WEEKLY, count));
        Optional.ofNullable(monthly).ifPresent(count -> counts.put(RetentionInterval.MONTHLY, count));
        Optional.ofNullable(yearly).ifPresent(count -> counts.put(RetentionInterval.YEARLY, count));
        RetentionPolicy policy;
        try {
            policy = new RetentionPolicy(
                    counts, period, Optional.ofNullable(gigabytes).map(count -> count * 1_000_000_000));
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage() + "; specify a value of at least 1");
        }
        if (policy.equals(RetentionPolicy.EMPTY)) {
            throw new UsageException(
                    "no retention policy specified, so all backups are retained; try --keep-daily 7 --keep-weekly 4");
        }
        return policy;
    }
}
