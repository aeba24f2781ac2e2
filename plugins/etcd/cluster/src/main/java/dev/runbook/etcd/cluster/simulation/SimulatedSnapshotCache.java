package dev.runbook.etcd.cluster.simulation;

import dev.runbook.engine.runtime.simulator.SimulationContext;
import dev.runbook.etcd.cluster.client.MemberUnreachableException;
import dev.runbook.etcd.core.bbolt.InvalidSnapshotException;
import dev.runbook.etcd.core.bbolt.SnapshotChecksumResult;
import dev.runbook.etcd.core.snapshot.KeyspaceView;
import dev.runbook.etcd.core.snapshot.RestoredKeyspaceSummary;
import dev.runbook.etcd.core.snapshot.SnapshotFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the snapshot files that were uploaded to simulated hosts. A simulated host stores only the local path and
 * reads the file when restoring. Each file is read once for all hosts that share this cache.
 */
public final class SimulatedSnapshotCache {
    /** A parsed snapshot. {@code intact} is false if a trailing SHA-256 does not match the content. */
    public record LoadedSnapshot(
            Path path,
            RestoredKeyspaceSummary store,
            List<String> alarms,
            Optional<String> version,
            boolean intact,
            long keys) {

        LoadedSnapshot withPath(Path other) {
            return new LoadedSnapshot(other, store, alarms, version, intact, keys);
        }

        /**
         * Reads the keys and values under a prefix from the snapshot. They are not cached, as they may be too large.
         */
        SortedMap<String, byte[]> keys(String prefix) throws MemberUnreachableException {
            try (var file = SnapshotFile.open(path)) {
                var values = new TreeMap<String, byte[]>();
                KeyspaceView.openAtLatestRevision(file)
                        .forEachKey(
                                key -> key.keyAsString().startsWith(prefix),
                                key -> values.put(key.keyAsString(), key.valueBytes()));
                return values;
            } catch (InvalidSnapshotException e) {
                throw new MemberUnreachableException(
                        "the snapshot from which this member was restored is no longer readable: " + e.getMessage());
            }
        }
    }

    private final Map<String, LoadedSnapshot> cache = new ConcurrentHashMap<>();

    private SimulatedSnapshotCache() {}

    static SimulatedSnapshotCache of(SimulationContext context) {
        return context.getOrCreateCache(SimulatedSnapshotCache.class, SimulatedSnapshotCache::new);
    }

    /**
     * Creates a context with known restore results, indexed by SHA-256, for snapshots whose files are
     * unavailable. Simulated hosts that use this context write files to the local disk.
     */
    public static SimulationContext withKnownRestoreResults(Map<String, RestoredKeyspaceSummary> stores) {
        var context = SimulationContext.createWithDiskWritesEnabled();
        var snapshots = of(context);
        stores.forEach((sha256, store) -> snapshots.cache.put(
                sha256, new LoadedSnapshot(Path.of(sha256), store, List.of(), Optional.empty(), true, 0)));
        return context;
    }

    /** Reads a snapshot file, or returns the cached result if a file with the same SHA-256 was already read. */
    public LoadedSnapshot read(Path path, String sha256) throws InvalidSnapshotException {
        var known = Optional.ofNullable(cache.get(sha256));
        if (known.isPresent()) {
            return known.get().withPath(path);
        }
        try (var file = SnapshotFile.open(path)) {
            var summary = file.summarize();
            var loaded = new LoadedSnapshot(
                    path,
                    RestoredKeyspaceSummary.computeFromSnapshot(file),
                    summary.alarms().stream()
                            .map(alarm -> alarm.type() + " " + alarm.member())
                            .toList(),
                    summary.clusterVersion(),
                    !(summary.storage().trailer() instanceof SnapshotChecksumResult.Mismatch)
                            && summary.storage().sha256().equals(Optional.of(sha256)),
                    // A revision bump writes an extra record to the database. Exclude that record, or it would be
                    // counted as a key with an empty name.
                    summary.status().liveKeys()
                            - (summary.revisions().lastBump().isPresent() ? 1 : 0));
            cache.put(sha256, loaded);
            return loaded;
        }
    }
}
