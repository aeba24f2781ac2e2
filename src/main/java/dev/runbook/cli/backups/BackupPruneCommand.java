package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.OptionValues;
import dev.runbook.cli.options.SettingsOption;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.engine.formats.text.CountFormatter;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput.BackupLeftover;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput.LeftoverKind;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.backup.store.BackupStoreException;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.RetentionInterval;
import dev.runbook.etcd.history.select.RetentionPolicy;
import dev.runbook.etcd.history.store.LeftoverPruner;
import dev.runbook.etcd.history.store.StorePruner;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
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
            "So are the last drilled backup with its log, the newest files of each host, the last backup before etcd lost data and the last backup of each side of a split, until --delete names them."
        })
final class BackupPruneCommand extends AbstractBackupReadingCommand {
    @Parameters(paramLabel = "STORE", arity = "0..1", description = BackupHandle.STORE_DESCRIPTION)
    String url = "";

    @Mixin
    SettingsOption inventory = new SettingsOption();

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
            names = "--keep-log",
            paramLabel = "DURATION",
            description =
                    "Keep the shipped log for this duration before the newest backup, as far as its backups are kept (default: 7d).")
    String logRetention = "7d";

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
                    "Delete this backup, which is otherwise retained because it has passed the last drill, or later backups may lack its writes or its host files. Can be repeated.")
    List<String> named = new ArrayList<>();

    @Option(
            names = "--delete-versions",
            description =
                    "In a versioned bucket, also delete the earlier versions of the backups that the --keep options do not"
                            + " retain. Without this option, such a bucket only hides deleted backups.")
    boolean deletesVersions;

    @Option(
            names = {"-y", "--yes"},
            description = "Delete the backups that the --keep options do not retain. Without this option, nothing is"
                    + " deleted.")
    boolean yes;

    private final List<Backup> removed = new ArrayList<>();
    private final List<Backup> hidden = new ArrayList<>();
    private final List<BackupLeftover> leftovers = new ArrayList<>();

    BackupPruneCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        var policy = buildPolicy();
        var logPeriod = OptionValues.parseDuration("--keep-log", logRetention, "7d or 12h");
        boolean retained = false;
        boolean hasStarted = false;
        try (var source = openSource(url)) {
            var store = source.store();
            // List the backups immediately before pruning, so that no deletion is based on stale data.
            var clusters = source.readCatalog().clusters();
            if (clusters.isEmpty()) {
                printEmptyStoreNote(terminal, store.url());
            }
            var retention = new BackupRetention(policy, resolveNames(store, clusters), source.now());
            var pruner = new StorePruner(source, retention, logPeriod, yes, deletesVersions);
            hasStarted = yes;
            for (var cluster : clusters) {
                retained |= pruner.prune(
                        cluster,
                        backup -> report(terminal, cluster.name(), backup),
                        log -> report(terminal, cluster.name(), log));
            }
            pruneLeftovers(terminal, source, retention);
        } catch (BackupStoreException e) {
            boolean isUnchanged =
                    removed.isEmpty() && hidden.isEmpty() && leftovers.stream().noneMatch(BackupLeftover::deleted);
            // Only a missing permission is known to have stopped the very first deletion.
            if (!hasStarted || (isUnchanged && e.kind() == BackupStoreException.FailureKind.DENIED)) {
                throw e;
            }
            terminal.printText(summarize());
            terminal.printNote("runbook: " + e.getMessage() + "; " + e.hint());
            terminal.printNote("pruning has stopped at this error; run the command again to delete the rest");
            return ExitCode.STUCK;
        }
        terminal.printText(summarize());
        if (retained) {
            terminal.printNote(
                    "some objects are protected by a lock or retention rule in the store; run the command again after"
                            + " the protection expires");
        }
        return ExitCode.DONE;
    }

    /** Returns the full names of the backups that --delete names. */
    private List<String> resolveNames(BackupStore store, List<ClusterBackups> clusters)
            throws IOException, UsageException {
        var deletable = new HashSet<BackupName>();
        if (deletesVersions) {
            // This fails before anything is hidden if the key may not list versions.
            deletable.addAll(LeftoverPruner.listBackupsWithEarlierVersions(store));
            clusters.forEach(cluster -> cluster.backups().forEach(backup -> deletable.remove(backup.name())));
        }
        clusters.forEach(cluster -> deletable.addAll(BackupRetention.listDeletableByName(cluster)));
        var names = new ArrayList<String>();
        for (var text : named) {
            var matches = BackupName.parse(text).stream()
                    .flatMap(name -> deletable.stream().filter(name::selects))
                    .toList();
            if (matches.size() != 1) {
                throw new UsageException("--delete " + text
                        + (matches.isEmpty()
                                ? " is not a backup whose writes or host files later backups may lack"
                                : " stands for several backups")
                        + "; run the command without --delete to see those backups");
            }
            names.add(matches.getFirst().baseName());
        }
        return names;
    }

    private void pruneLeftovers(Terminal terminal, StoreSource source, BackupRetention retention) throws IOException {
        var pruner = new LeftoverPruner(source, yes, leftover -> report(terminal, leftover), terminal::printNote);
        if (deletesVersions) {
            var pending = hidden.stream()
                    .filter(_ -> !yes)
                    .flatMap(backup -> backup.objects().stream())
                    .toList();
            pruner.pruneEarlierVersions(retention, pending);
        } else {
            pruner.keepEarlierVersions("--delete-versions was not passed");
        }
        pruner.pruneUnfinishedUploads();
    }

    private void report(Terminal terminal, BackupLeftover leftover) {
        leftovers.add(leftover);
        terminal.emitJson(leftover);
        boolean isUpload = leftover.kind() == LeftoverKind.UNFINISHED_UPLOAD;
        if (isUpload || deletesVersions) {
            terminal.printText(List.of((leftover.kept() ? "keep    " : "delete  ")
                    + (isUpload ? "unfinished upload " : "earlier versions of ") + leftover.name() + "  ("
                    + leftover.reason() + ")"));
        }
    }

    /** Says what was freed, what was only hidden, and what still uses space. */
    private List<String> summarize() {
        var deleted = yes ? " deleted" : " would be deleted; pass --yes to delete";
        var lines = new ArrayList<String>();
        if (!removed.isEmpty() || hidden.isEmpty()) {
            lines.add(describe(removed) + deleted);
        }
        if (!hidden.isEmpty()) {
            lines.add(describe(hidden)
                    + (yes ? " hidden" : " would be hidden by --yes")
                    + (deletesVersions ? "" : ", which frees no space, because the bucket keeps earlier versions"));
        }
        for (var kind : LeftoverKind.values()) {
            for (boolean kept : List.of(false, true)) {
                var group = leftovers.stream()
                        .filter(it -> it.kind() == kind && it.kept() == kept)
                        .toList();
                if (!group.isEmpty()) {
                    boolean isUpload = kind == LeftoverKind.UNFINISHED_UPLOAD;
                    var size = group.stream().allMatch(it -> it.bytes().isPresent())
                            ? ByteSizeFormatter.format(group.stream()
                                    .mapToLong(it -> it.bytes().orElseThrow())
                                    .sum())
                            : "size unknown";
                    lines.add((isUpload
                                    ? CountFormatter.format(group.size(), "unfinished upload")
                                    : "earlier versions of " + CountFormatter.format(group.size(), "backup"))
                            + " (" + size + ")" + (kept ? " left in the store" : deleted)
                            + (isUpload || deletesVersions ? "" : "; pass --delete-versions to delete"));
                }
            }
        }
        return lines;
    }

    private static String describe(List<Backup> backups) {
        return CountFormatter.format(backups.size(), "backup") + " ("
                + ByteSizeFormatter.format(
                        backups.stream().mapToLong(Backup::size).sum()) + ")";
    }

    private void report(Terminal terminal, String cluster, StorePruner.BackupResult result) {
        var decision = result.decision();
        var refusals = result.refusals();
        var backup = decision.backup();
        boolean isRemoved = !decision.kept() && refusals.isEmpty() && !result.hidden();
        if (isRemoved) {
            removed.add(backup);
        } else if (result.hidden()) {
            hidden.add(backup);
        }
        terminal.emitJson(new BackupJsonOutput.BackupPruned(
                cluster,
                backup.name().baseName(),
                backup.size(),
                decision.kept(),
                decision.reason(),
                yes && isRemoved,
                yes && result.hidden(),
                refusals));
        if (!terminal.isJsonEnabled()) {
            terminal.println((decision.kept() ? "keep    " : result.hidden() ? "hide    " : "delete  ")
                    + backup.name().baseName() + "  (" + decision.reason() + ")");
            refusals.forEach(refusal -> terminal.println("          retained: " + refusal));
        }
    }

    private void report(Terminal terminal, String cluster, StorePruner.LogResult result) {
        if (!result.canAuthenticate()) {
            terminal.printNote(
                    "runbook: the small pieces of the log of " + cluster
                            + " stay, because the larger pieces are signed and cannot be verified; pass --allowed-signers FILE");
        }
        terminal.printResult(
                new BackupJsonOutput.LogPruned(
                        cluster,
                        result.expired(),
                        result.superseded(),
                        result.bytes(),
                        yes && !result.hidden(),
                        yes && result.hidden(),
                        result.retained()),
                (result.hidden() ? "hide    " : "delete  ") + result.expired() + " expired and " + result.superseded()
                        + " superseded pieces of the log of " + cluster + " ("
                        + ByteSizeFormatter.format(result.bytes()) + ")"
                        + (result.retained() > 0 ? ", of which the store retains " + result.retained() : ""));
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
