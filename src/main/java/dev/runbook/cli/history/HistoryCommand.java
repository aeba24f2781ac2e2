package dev.runbook.cli.history;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.snapshot.DecryptionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.UsageException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.backup.catalog.BackupDownloadCache;
import dev.runbook.etcd.cluster.wal.ClusterLogs;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.objects.history.ChangeSummarizer;
import dev.runbook.etcd.objects.history.LoadedHistory;
import dev.runbook.etcd.objects.search.BackupSearch;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook history} command. */
@Command(
        name = "history",
        subcommands = UndoChangeCommand.class,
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
                    "Start the list at this revision, and print the commands that undo its change. Default: undo the newest change or deletion.")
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
    DecryptionOptions decryption = new DecryptionOptions();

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
        var opened = ClusterSession.openControlPlane(terminal, inventory.requireInventories(), connections);
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT.number();
        }
        try (var session = opened.get();
                var directory = TemporaryDirectory.create(Terminal::printWarningAtExit)) {
            var backups = new BackupDownloadCache(
                    terminal::printNote, new BackupStoreConnector(keys, connections), directory, true);
            var loaded = LoadedHistory.read(
                    new ClusterLogs(session.fleet(), session.facts()), from, backups, terminal::printNote);
            print(terminal, loaded.changes(), loaded.snapshot(), decryption.loadConfiguration(terminal, session));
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
            new BackupChangePrinter(terminal, keys.toArguments()).print(changes, last);
        }
    }

    private void print(
            Terminal terminal,
            ChangeHistory history,
            Optional<String> snapshot,
            Optional<EncryptionConfiguration> encryption)
            throws InvalidSnapshotException, UsageException {
        if (revision != null && (revision <= history.firstRevision() || revision > history.lastRevision())) {
            throw new UsageException("the change with revision " + revision + " is not in the history, which covers "
                    + history.describe());
        }
        long end = revision == null ? Long.MAX_VALUE : revision;
        var summary = ChangeSummarizer.read(history, object, all, encryption, end, end);
        if (summary.skippedRevision() > 0) {
            terminal.printNote("Only the changes after revision " + summary.skippedRevision()
                    + " were examined. Use --revision N to see older changes.");
        }
        new HistoryPrinter(
                        terminal,
                        history,
                        snapshot,
                        keys.toArguments(),
                        all ? Optional.empty() : Optional.of(listUndoOptions()))
                .print(summary, last, revision == null && !all);
    }

    /** Returns the options with which {@code history undo} finds the same changes. */
    private List<String> listUndoOptions() {
        var options = new ArrayList<>(decryption.toArguments());
        if (!object.isEmpty()) {
            options.add("--only=" + object);
        }
        return options;
    }
}
