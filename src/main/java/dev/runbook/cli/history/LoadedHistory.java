package dev.runbook.cli.history;

import dev.runbook.backup.catalog.BackupDownloadCache;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.inventory.ClusterSession;
import dev.runbook.cli.terminal.TemporaryDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.cluster.facts.CachingSnapshotReader;
import dev.runbook.cluster.facts.ClusterLogs;
import dev.runbook.controlplane.step.BackupResolver;
import dev.runbook.controlplane.step.SnapshotReader;
import dev.runbook.etcd.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.history.ChangeHistory;
import dev.runbook.etcd.history.ReplayWindow;
import dev.runbook.etcd.history.UnreachablePointException;
import dev.runbook.runner.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that were read from the logs of a cluster.
 *
 * @param snapshot the location of the snapshot that the changes continue
 */
record LoadedHistory(ChangeHistory changes, Optional<String> snapshot) {
    /** Reads the changes since a backup in {@code from}, or all changes in the log if that is null. */
    static LoadedHistory read(
            Terminal terminal,
            ClusterSession session,
            @Nullable String from,
            BackupStoreConnector stores,
            TemporaryDirectory directory)
            throws UsageException, IOException, InvalidSnapshotException, UnreachablePointException {
        var logs = new ClusterLogs(session.fleet(), session.facts());
        if (from != null) {
            return readFromBackup(
                    terminal, logs, new BackupDownloadCache(terminal::printNote, stores, directory, true), from);
        }
        var history = logs.readHistory();
        logs.failures().forEach(failure -> terminal.printNote("warning: " + failure));
        if (logs.hasCopies()) {
            terminal.printNote("To see the changes before the last restore, pass --from with a backup from that time.");
        }
        return new LoadedHistory(history, Optional.empty());
    }

    private static LoadedHistory readFromBackup(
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
                    return new LoadedHistory(window, Optional.of(backups.describeOrigin(candidate)));
                }
            } catch (UnreachablePointException e) {
                if (isLast) {
                    throw e;
                }
                terminal.printNote("Skipping " + backups.describeOrigin(candidate) + ": " + e.getMessage());
            }
        }
        throw new IllegalStateException("internal error: the store has no backup to examine");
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
}
