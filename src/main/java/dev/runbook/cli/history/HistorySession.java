package dev.runbook.cli.history;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.io.DurableFile;
import dev.runbook.engine.formats.io.TemporaryDirectory;
import dev.runbook.etcd.cluster.facts.ClusterFacts;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.encryption.EncryptionConfiguration;
import dev.runbook.etcd.core.history.ChangeHistory;
import dev.runbook.etcd.core.history.InferredHistory;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.core.identity.ClusterId;
import dev.runbook.etcd.core.wal.WriteAheadLog;
import dev.runbook.etcd.history.archive.ClusterArchive;
import dev.runbook.etcd.history.replay.BackupWindow;
import dev.runbook.etcd.history.source.ClusterLogs;
import dev.runbook.etcd.history.source.HistoryCache;
import dev.runbook.etcd.history.source.LiveHistory;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import dev.runbook.etcd.objects.lookup.ClusterHistory;
import dev.runbook.etcd.objects.search.SnapshotHistory;
import java.io.IOException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What {@code history}, {@code history undo} and {@code undelete} do first: secure the history of a cluster, and report where it is. */
public final class HistorySession {
    /** The directories for the downloads and for the old values. */
    public record Directories(Path cache, Path keptValues) {
        static Directories ofUser(CommandEnvironment environment) {
            var state = new StateDirectory(environment);
            return new Directories(state.resolveHistoryCache(), state.resolveKeptValues());
        }
    }

    private final Terminal terminal;
    private final ClusterFacts facts;
    private final ClusterLogs logs;
    private final ClusterArchive archive;
    private final ClusterHistory history;
    private final TemporaryDirectory scratch;
    private boolean reportedKeptValues;

    /** Secures the history. With {@code hasBackups}, the members need no readable log, because a retained log may continue a backup. */
    public HistorySession(
            Terminal terminal,
            ClusterSession cluster,
            Directories directories,
            TemporaryDirectory scratch,
            boolean hasBackups)
            throws IOException, InvalidSnapshotException, UnreachablePointException {
        this.terminal = terminal;
        this.scratch = scratch;
        if (cluster.facts().hosts().isEmpty() && !hasBackups) {
            throw new UnreachablePointException(
                    UnreachablePointException.Reason.NO_MATCHING_LOG,
                    "cannot read the history, because no host could be examined",
                    "fix the errors above, and run the command again");
        }
        var cache = openCache(terminal, directories.cache(), scratch);
        facts = cluster.facts();
        logs = new ClusterLogs(cluster.fleet(), facts);
        archive = logs.archive();
        var live =
                readLiveHistory(logs, cache, hasBackups || !archive.timelines().isEmpty());
        Stream.concat(logs.failures().stream(), archive.failures().stream())
                .distinct()
                .forEach(failure -> terminal.printNote("warning: " + failure));
        history = new ClusterHistory(live, archive, cache, directories.keptValues(), terminal::printNote);
        reportKeptValues();
    }

    private static HistoryCache openCache(Terminal terminal, Path directory, TemporaryDirectory scratch)
            throws IOException {
        try {
            DurableFile.createPrivateDirectories(directory);
            directory.getFileSystem().provider().checkAccess(directory, AccessMode.WRITE);
        } catch (IOException e) {
            terminal.printNote("warning: cannot write to the cache " + directory
                    + ", so every command downloads the history again: " + e
                    + ". Set RUNBOOK_CACHE to a writable directory.");
            return new HistoryCache(scratch.ensureExists());
        }
        terminal.printNote("Reading the database and the write-ahead log into " + directory
                + ", where they expire after " + HistoryCache.LIFETIME.toMinutes() + " minutes.");
        return new HistoryCache(directory);
    }

    private static LiveHistory readLiveHistory(ClusterLogs logs, HistoryCache cache, boolean isOptional)
            throws IOException, InvalidSnapshotException, UnreachablePointException {
        try {
            return logs.readHistory(cache);
        } catch (UnreachablePointException e) {
            if (!isOptional) {
                throw e;
            }
            // The causes are among the failures of the logs.
            return new LiveHistory(
                    new InferredHistory(new WriteAheadLog(List.of()).lastSpan(), Optional.empty()), new ClusterId(0));
        }
    }

    public ClusterFacts facts() {
        return facts;
    }

    public ClusterHistory history() {
        return history;
    }

    /** Prints where old values are kept, as soon as there are any. */
    void reportKeptValues() {
        var directory = history.keptDirectory();
        if (!reportedKeptValues && Files.isDirectory(directory)) {
            reportedKeptValues = true;
            terminal.printNote("The old values of changed objects, including Secrets, are kept in " + directory
                    + " until you run "
                    + SuggestedCommand.of("runs", "clean", String.valueOf(directory.getFileName()))
                            .inBackticks() + ".");
        }
    }

    /** Switches to the changes that continue a backup, if a log continues the backup and the command can use these changes. */
    void continueBackup(String location, BackupStoreConnector stores, Predicate<ChangeHistory> isUsable)
            throws IOException, InvalidSnapshotException, UnreachablePointException {
        try {
            var window = BackupWindow.read(
                    logs,
                    terminal.environment().resolveLocation(location),
                    new BackupDownloadCache(terminal::printNote, stores, scratch, true),
                    terminal::printNote);
            if (isUsable.test(window.changes())) {
                history.useBackup(window);
            }
        } catch (UnreachablePointException e) {
            if (history.changes().lastRevision() == 0) {
                throw e;
            }
            terminal.printNote("Using " + location + " only for old values, because " + e.getMessage());
        }
    }

    /** Opens the backups in which old values are looked up. There are none if the changes continue a backup. */
    SnapshotHistory openBackups(
            List<String> locations, BackupStoreConnector stores, Optional<EncryptionConfiguration> encryption)
            throws IOException {
        return SnapshotHistory.open(
                history.backup().isPresent()
                        ? List.of()
                        : locations.stream()
                                .map(terminal.environment()::resolveLocation)
                                .toList(),
                stores,
                new StateDirectory(terminal.environment()).resolveIndexCache(),
                encryption,
                terminal::printNote);
    }

    /** Describes what the history and the archive cover. */
    String describeReach() {
        return history.changes().describe()
                + history.findArchiveStart()
                        .map(start -> ". The archive starts at revision " + start.revision() + " (" + start.time()
                                + "), and may have gaps")
                        .orElse("");
    }

    /** Prints how to see older changes, or how to make them recoverable. */
    void printOlderSources() {
        var start = history.findArchiveStart();
        if (start.isPresent()) {
            terminal.printNote(
                    "The archive reaches back to " + start.get().time() + ". Use --until TIME to see older changes.");
        } else if (logs.hasCopies() && history.backup().isEmpty()) {
            terminal.printNote("To see the changes before the last restore, pass --from with a backup from that time.");
        }
        if (start.isEmpty() && history.backup().isEmpty()) {
            history.findLastKeptRevisionBeforeLog()
                    .filter(revision -> revision <= history.changes().firstRevision())
                    .ifPresent(revision -> terminal.printNote(
                            "An earlier command kept changes that are now older than the log. Use --revision "
                                    + revision + " to see them."));
        }
        if (!archive.isInstalled() && archive.failures().isEmpty()) {
            terminal.printNote(
                    "This cluster has no continuous backup, so etcd can discard an old value 5 minutes after a change. To keep future changes recoverable for 7 days, run "
                            + SuggestedCommand.apply("continuous-backup").inBackticks() + ".");
        }
    }
}
