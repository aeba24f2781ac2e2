package dev.runbook.cli.history;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.snapshot.DecryptionOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.objects.history.ChangeSummarizer;
import dev.runbook.etcd.objects.history.HistoryRows;
import dev.runbook.etcd.objects.lookup.ClusterHistory;
import dev.runbook.etcd.objects.search.BackupSearch;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
                        + " with the one before it. Makes no changes to the cluster. Keeps the old values of the listed changes on this machine.")
public final class HistoryCommand extends AbstractBackupReadingCommand {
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
                            + " reach from there, also in the logs that an earlier restore retained. An older backup supplies old values.")
    @Nullable
    String from;

    @Option(
            names = "--revision",
            paramLabel = "N",
            description =
                    "Start the list at this revision, and print the commands that undo its change. Default: undo the newest change or deletion.")
    @Nullable
    Long revision;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description =
                    "Start the list at this time, such as 2026-03-06T18:00:00Z. Reads the archive of continuous-backup if the time is older than the log.")
    @Nullable
    String until;

    @Option(names = "--last", paramLabel = "N", description = "Show the N newest changes (default: 20).")
    int last = 20;

    @Option(
            names = "--all",
            description =
                    "Show every revision, including Leases, Events, status updates and objects that controllers own.")
    boolean all;

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Mixin
    DecryptionOptions decryption = new DecryptionOptions();

    public HistoryCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal)
            throws UsageException, IOException, InvalidSnapshotException, UnreachablePointException {
        if (last < 1) {
            throw new UsageException("--last " + last + " is invalid; the value must be at least 1");
        }
        var start = parseStart();
        if (from != null && inventory.inventories().isEmpty()) {
            searchBackups(terminal, from);
            return ExitCode.DONE;
        }
        var opened = ClusterSession.openControlPlane(terminal, inventory.requireInventories(), connections);
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        try (var session = opened.get();
                var directory = TemporaryDirectory.create(environment::printWarningAtExit)) {
            var sources = new HistorySession(
                    terminal, session, HistorySession.Directories.ofUser(environment), directory, from != null);
            if (from != null) {
                sources.continueBackup(from, stores, window -> ClusterHistory.startsBefore(window, start));
            }
            sources.history().reachBack(start, start);
            var encryption = decryption.loadConfiguration(terminal, session);
            try (var backups = sources.openBackups(from == null ? List.of() : List.of(from), stores, encryption)) {
                print(
                        terminal,
                        sources,
                        findRows(sources.history(), backups, findRevision(sources, start), encryption));
            }
        }
        return ExitCode.DONE;
    }

    private RecoveryTarget parseStart() throws UsageException {
        if (until == null) {
            return revision == null ? new RecoveryTarget.Latest() : new RecoveryTarget.Revision(revision);
        }
        if (revision != null) {
            throw new UsageException("--until and --revision both select the start of the list; pass only one of them");
        }
        return RecoveryTarget.parse(until)
                .filter(RecoveryTarget.Time.class::isInstance)
                .orElseThrow(
                        () -> new UsageException(
                                "--until " + until
                                        + " is invalid; specify a time with its offset from UTC, such as 2026-03-06T18:00:00Z or 2026-03-06T19:00:00+01:00"));
    }

    private void searchBackups(Terminal terminal, String location)
            throws UsageException, IOException, InvalidSnapshotException {
        if (revision != null || until != null) {
            var option = until == null ? "--revision" : "--until";
            throw new UsageException(option + " needs the logs of the etcd members; pass -i FILE, or omit " + option);
        }
        try (var backups = SnapshotHistory.open(
                List.of(environment.resolveLocation(location)),
                stores,
                new StateDirectory(environment).resolveIndexCache(),
                Optional.empty(),
                terminal::printNote)) {
            var changes = new BackupSearch(backups, object, all)
                    .findChanges(last, warning -> terminal.printNote("warning: " + warning));
            new BackupChangePrinter(terminal, keys.toArguments()).print(changes, last);
        }
    }

    /** Returns the revision at which the list starts, or {@link Long#MAX_VALUE} for the newest one. */
    private long findRevision(HistorySession sources, RecoveryTarget start)
            throws InvalidSnapshotException, UsageException {
        var changes = sources.history().changes();
        if (!ClusterHistory.startsBefore(changes, start) || (revision != null && revision > changes.lastRevision())) {
            throw new UsageException((revision == null ? "the time " + until : "the change with revision " + revision)
                    + " is not in the history, which covers " + sources.describeReach());
        }
        if (start instanceof RecoveryTarget.Time(var time)) {
            return changes.findRevisionAt(time);
        }
        return revision == null ? Long.MAX_VALUE : revision;
    }

    /** The archive and the backups are large, so they are read only for the marked row and the changes after it. */
    private HistoryRows findRows(
            ClusterHistory history, SnapshotHistory backups, long end, Optional<EncryptionConfiguration> encryption)
            throws IOException, InvalidSnapshotException {
        while (true) {
            var rows = HistoryRows.of(
                    ChangeSummarizer.read(history.changes(), object, all, encryption, end, end),
                    last,
                    revision == null && !all);
            long first = rows.marked().map(row -> row.first().revision()).orElse(0L);
            // An old value can reveal a change that looked like a status update, or the relation between two rows.
            if (!history.findOldValues(
                    history.selectAround(first, end).and(ChangeSummarizer.matchObject(object)), backups)) {
                return rows;
            }
        }
    }

    private void print(Terminal terminal, HistorySession sources, HistoryRows rows) throws InvalidSnapshotException {
        var history = sources.history();
        history.keepRows(rows.listed());
        if (rows.marked().isPresent()) {
            history.warnIfNearStartOfLog(rows.marked().get().first().revision());
        }
        sources.reportKeptValues();
        history.warnings().forEach(warning -> terminal.printNote("warning: " + warning));
        if (rows.skippedRevision() > 0) {
            terminal.printNote("Only the changes after revision " + rows.skippedRevision()
                    + " were examined. Use --revision N to see older changes.");
        }
        sources.printOlderSources();
        var undoOptions = listUndoOptions();
        history.backup()
                .or(() -> Optional.ofNullable(from))
                .ifPresent(name -> undoOptions.addAll(List.of("--from", name)));
        new HistoryPrinter(
                        terminal,
                        history,
                        sources.facts(),
                        keys.toArguments(),
                        all ? Optional.empty() : Optional.of(undoOptions))
                .print(rows);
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
