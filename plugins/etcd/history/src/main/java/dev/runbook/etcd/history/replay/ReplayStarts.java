package dev.runbook.etcd.history.replay;

import com.google.common.collect.Lists;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.cluster.lineage.CurrentCluster;
import dev.runbook.etcd.cluster.snapshot.CachingSnapshotReader;
import dev.runbook.etcd.cluster.snapshot.SnapshotReader.SnapshotReadResult;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.history.RecoveryTarget;
import dev.runbook.etcd.core.history.UnreachablePointException;
import dev.runbook.etcd.history.select.ReplayBases;
import dev.runbook.etcd.history.store.BackupDownloadCache;
import dev.runbook.etcd.history.store.ShippedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Obtains the snapshots from which a replay can begin.
 *
 * @param stores empty if the command reads no stores
 */
public record ReplayStarts(
        CachingSnapshotReader snapshots, Optional<BackupDownloadCache> stores, Consumer<String> notes) {
    @FunctionalInterface
    public interface Attempt<T> {
        /** Replays onto a usable snapshot. {@code hostFiles} stands for the backup whose host files the result has. */
        T replayOnto(Path snapshot, Path hostFiles, Optional<ShippedLog> shipped)
                throws UnreachablePointException, IOException, InvalidSnapshotException;
    }

    /** Makes an attempt with a file or a backup, or with the backups of a store until one leads to the target. */
    public <T> T tryEach(Path location, RecoveryTarget target, CurrentCluster members, Attempt<T> attempt)
            throws UnreachablePointException, IOException, InvalidSnapshotException {
        var cache = stores.orElse(null);
        if (cache == null || !cache.isStore(location)) {
            selectUsable(location, List.of());
            return attempt.replayOnto(
                    location, location, cache == null ? Optional.empty() : cache.findShippedLog(location, target));
        }
        Function<Backup, Path> paths = backup -> cache.resolveBackup(location, backup);
        var bases = ReplayBases.select(cache.listBases(location), target, members);
        var log = cache.readLog(paths.apply(bases.first()));
        while (true) {
            try {
                var snapshot = selectUsable(
                        paths.apply(bases.first()), Lists.transform(bases.listStandIns(log.points()), paths::apply));
                return attempt.replayOnto(
                        snapshot,
                        bases.findHostFiles().map(paths).orElse(snapshot),
                        cache.findShippedLog(snapshot, target));
            } catch (UnreachablePointException e) {
                bases = bases.skipFirst(e.reason(), log.points()).orElseThrow(() -> e);
            }
        }
    }

    private Path selectUsable(Path snapshot, List<Path> standIns) throws UnreachablePointException {
        if (!(snapshots.read(snapshot) instanceof SnapshotReadResult.UnusableSnapshot(var problem))) {
            return snapshot;
        }
        for (var older : standIns) {
            if (snapshots.read(older) instanceof SnapshotReadResult.ValidSnapshot) {
                notes.accept(problem.summary() + ". The shipped log after an older backup is used instead");
                return older;
            }
        }
        throw new UnreachablePointException(
                UnreachablePointException.Reason.NO_MATCHING_LOG, problem.summary(), problem.next());
    }
}
