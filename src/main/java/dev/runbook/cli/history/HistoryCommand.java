package dev.runbook.cli.history;

import dev.runbook.backup.catalog.BackupDownloadCache;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.TemporaryDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cluster.facts.CachingSnapshotReader;
import dev.runbook.cluster.facts.ClusterLogs;
import dev.runbook.controlplane.step.BackupResolver;
import dev.runbook.controlplane.step.SnapshotReader;
import dev.runbook.etcd.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.history.ChangeHistory;
import dev.runbook.etcd.history.ChangeSummarizer;
import dev.runbook.etcd.history.ReplayWindow;
import dev.runbook.etcd.history.UnreachablePointException;
import dev.runbook.etcd.objects.ObjectPathArgument;
import dev.runbook.objects.search.BackupSearch;
import dev.runbook.objects.search.SnapshotHistory;
import dev.runbook.runner.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook history} command. */
@Command(
        name = "history",
        description =
                "Shows the recent changes in a cluster, newest first, and prints the commands that undo one of them."
                        + " With -i, reads the write-ahead logs of the etcd members. With only --from, compares each backup"
                        + " with the one before it. Makes no changes.")
public final class HistoryCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "OBJECT",
            description =
                    "Show only the changes of a NAMESPACE, of KIND/NAMESPACE/NAME or KIND/NAME, or of the etcd keys"
                            + " with a prefix. With only --from, also matches a part of a name.")
    String object = "";

    @Option(
            names = "--from",
            paramLabel = "BACKUPS",
            description =
                    "A store, a single backup in a store, or a snapshot file. With -i, shows the changes that a restore can"
                            + " reach from there, also in the logs that an earlier restore retained.")
    @Nullable
    String from;

    @Option(
            names = "--revision",
            paramLabel = "N",
            description =
                    "Start the list at this revision, and print the commands that undo its change. Default: undo the"
                            + " newest deletion, or the newest change of OBJECT.")
    @Nullable
    Long revision;

    @Option(names = "--last", paramLabel = "N", description = "Show the N newest changes (default: 20).")
    int last = 20;

    @Option(
            names = "--all",
            description =
                    "Show every revision, including Leases, Events, status updates and objects that controllers own.")
    boolean all;

    @Mixin
    InventoryOptions inventory = new InventoryOptions();

    @Mixin
    BackupKeyOptions keys = new BackupKeyOptions();

    @Mixin
    ConnectionOptions connections = new ConnectionOptions();

    @Mixin
    OutputOptions output = new OutputOptions();

    @Override
    public Integer call() throws UsageException, IOException, InvalidSnapshotException, UnreachablePointException {
        if (last < 1) {
            throw new UsageException("--last " + last + " is invalid; the value must be at least 1");
        }
        var terminal = Terminal.forCurrentProcess(output);
        if (from != null && inventory.inventories().isEmpty()) {
            searchBackups(terminal, from);
            return ExitCode.DONE.number();
        }
        var opened = ClusterSession.open(terminal, inventory.requireInventories(), connections);
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT.number();
        }
        try (var session = opened.get();
                var directory = TemporaryDirectory.create()) {
            var logs = new ClusterLogs(session.fleet(), session.facts());
            if (from == null) {
                var history = logs.readHistory();
                logs.failures().forEach(failure -> terminal.printNote("warning: " + failure));
                if (logs.hasCopies()) {
                    terminal.printNote(
                            "To see the changes before the last restore, pass --from with a backup from that time.");
                }
                print(terminal, history, Optional.empty());
            } else {
                printReachableChanges(
                        terminal,
                        logs,
                        new BackupDownloadCache(
                                terminal::printNote, new BackupStoreConnector(keys, connections), directory, true),
                        from);
            }
        }
        return ExitCode.DONE.number();
    }

    private void searchBackups(Terminal terminal, String location)
            throws UsageException, IOException, InvalidSnapshotException {
        if (revision != null) {
            throw new UsageException("--revision needs the logs of the etcd members; pass -i FILE, or omit --revision");
        }
        try (var backups = SnapshotHistory.open(
                List.of(location),
                new BackupStoreConnector(keys, connections),
                StateDirectory.resolveIndexCache(),
                Optional.empty(),
                terminal::printNote)) {
            var changes = new BackupSearch(backups, object, all)
                    .findChanges(last, warning -> terminal.printNote("warning: " + warning));
            new BackupChangePrinter(terminal, listOptions()).print(changes, last);
        }
    }

    private void printReachableChanges(
            Terminal terminal, ClusterLogs logs, BackupDownloadCache backups, String location)
            throws UsageException, IOException, InvalidSnapshotException, UnreachablePointException {
        var absolute = location.contains("://")
                ? location
                : Path.of(location).toAbsolutePath().normalize().toString();
        var path = backups.resolveLocalPath(absolute).orElseGet(() -> Path.of(absolute));
        var snapshots = new CachingSnapshotReader(backups);
        var candidates = backups.isStore(path) ? listOldestFirst(backups.listSnapshots(path), logs) : List.of(path);
        for (var candidate : candidates) {
            boolean isLast = candidate.equals(candidates.getLast());
            if (snapshots.read(candidate) instanceof SnapshotReader.SnapshotReadResult.UnusableSnapshot(var problem)) {
                throw new UsageException(problem);
            }
            try {
                var window = logs.findWindow(snapshots.contents(candidate));
                if (isLast || window.end() != ReplayWindow.End.INCOMPLETE) {
                    Stream.concat(logs.failures().stream(), window.obstacles().stream())
                            .forEach(failure -> terminal.printNote("warning: " + failure));
                    window.source()
                            .copy()
                            .ifPresent(_ -> terminal.printNote("These changes are from "
                                    + window.source().name() + ", which no member uses any longer."));
                    print(terminal, window, Optional.of(backups.describeOrigin(candidate)));
                    return;
                }
            } catch (UnreachablePointException e) {
                if (isLast) {
                    throw e;
                }
                terminal.printNote("Skipping " + backups.describeOrigin(candidate) + ": " + e.getMessage());
            }
        }
    }

    /** Returns the backups since the last restore that the logs probably reach. The newest backup is always included. */
    private static List<Path> listOldestFirst(List<BackupResolver.StoredSnapshot> backups, ClusterLogs logs) {
        var newest = backups.getFirst();
        return backups.reversed().stream()
                .filter(backup -> backup.equals(newest)
                        || (backup.clusterId().equals(newest.clusterId()) && logs.canReach(backup)))
                .map(BackupResolver.StoredSnapshot::local)
                .toList();
    }

    private void print(Terminal terminal, ChangeHistory history, Optional<String> snapshot)
            throws InvalidSnapshotException, UsageException {
        if (revision != null && (revision <= history.firstRevision() || revision > history.lastRevision())) {
            throw new UsageException("the change with revision " + revision + " is not in the history, which covers "
                    + history.describe());
        }
        var reference = ObjectPathArgument.parseObjectOrNamespace(object);
        boolean isOverview = object.isEmpty() && revision == null;
        var detail = isOverview ? ChangeSummarizer.Detail.OVERVIEW : ChangeSummarizer.Detail.OBJECTS;
        var summary = new ChangeSummarizer(
                history.clock(),
                all ? ChangeSummarizer.Detail.ALL : detail,
                last,
                revision == null ? Long.MAX_VALUE : revision);
        history.forEachChange(change -> {
            if (change.keyAsText().startsWith(object) || reference.includesEtcdKey(change.keyAsText())) {
                summary.accept(change);
            }
        });
        new HistoryPrinter(terminal, history, snapshot, listOptions()).print(summary, isOverview);
    }

    /** Returns the options with which a suggested command reaches the hosts and reads the backups. */
    private List<String> listOptions() {
        var options = new ArrayList<String>();
        output.inventoryArguments().forEach(file -> options.addAll(List.of("-i", file)));
        options.addAll(connections.toArguments());
        options.addAll(keys.toArguments());
        return options;
    }
}
