package dev.runbook.etcd.history.replay;

import dev.runbook.etcd.backup.catalog.BackupException;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.ReplayWindow;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.history.source.ClusterLogs;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The changes that a restore can reach from a backup.
 *
 * @param snapshot the location of the snapshot that the changes continue
 */
public record BackupWindow(ReplayWindow changes, String snapshot) {
    /**
     * Reads the changes since the oldest backup that a log continues.
     *
     * @param location a store, a backup in a store or a snapshot file
     * @param notes receives the warnings, and the reasons why backups were skipped
     */
    public static BackupWindow read(
            ClusterLogs logs, String location, BackupDownloadCache backups, Consumer<String> notes)
            throws IOException, InvalidSnapshotException, UnreachablePointException {
        var absolute = location.contains("://")
                ? location
                : Path.of(location).toAbsolutePath().normalize().toString();
        var path = backups.resolveLocalPath(absolute).orElseGet(() -> Path.of(absolute));
        var snapshots = new CachingSnapshotReader(backups);
        var candidates = backups.isStore(path) ? listOldestFirst(backups, path, logs) : List.of(path);
        for (var candidate : candidates) {
            boolean isLast = candidate.equals(candidates.getLast());
            if (snapshots.read(candidate) instanceof SnapshotReader.SnapshotReadResult.UnusableSnapshot(var problem)) {
                BackupDownloadCache.rethrowStoreFailure(problem);
                throw new BackupException(problem.summary(), problem.next());
            }
            try {
                var window = logs.findWindow(snapshots.contents(candidate), Optional.empty());
                if (isLast || window.end() != ReplayWindow.End.INCOMPLETE) {
                    Stream.concat(logs.failures().stream(), window.obstacles().stream())
                            .forEach(failure -> notes.accept("warning: " + failure));
                    window.source()
                            .copy()
                            .ifPresent(_ -> notes.accept("These changes are from "
                                    + window.source().name() + ", which no member uses any longer."));
                    return new BackupWindow(window, snapshots.describeOrigin(candidate));
                }
            } catch (UnreachablePointException e) {
                if (isLast) {
                    throw e;
                }
                notes.accept("Skipping " + snapshots.describeOrigin(candidate) + ": " + e.getMessage());
            }
        }
        throw new IllegalStateException("internal error: the store has no backup to examine");
    }

    /** Returns the backups since the last restore that the logs probably reach. The newest backup is always included. */
    private static List<Path> listOldestFirst(BackupDownloadCache cache, Path store, ClusterLogs logs)
            throws IOException {
        var backups = cache.listBases(store);
        var newest = backups.getFirst();
        return backups.reversed().stream()
                .filter(backup -> backup.equals(newest)
                        || (backup.clusterId().equals(newest.clusterId()) && logs.canReach(backup)))
                .map(backup -> cache.resolveBackup(store, backup))
                .toList();
    }
}
