package dev.runbook.etcd.history.store;

import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.history.select.BackupRetention;
import dev.runbook.etcd.history.select.ClusterBackups;
import dev.runbook.etcd.history.select.RetentionPolicy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Prunes the only cluster of a store. */
final class Pruning {
    private Pruning() {}

    static List<StorePruner.BackupResult> run(BackupStore store, RetentionPolicy policy, Instant now, String... named)
            throws IOException {
        var source = new StoreSource(store, Optional.empty(), now);
        var results = new ArrayList<StorePruner.BackupResult>();
        new StorePruner(source, new BackupRetention(policy, List.of(named), now), Duration.ofDays(7), true, false)
                .prune(source.readCatalog().clusters().getFirst(), results::add, _ -> {});
        return results;
    }

    /** Returns the remaining backups, newest first. */
    static List<BackupName> listKept(BackupStore store, RetentionPolicy policy, Instant now, String... named)
            throws IOException {
        return run(store, policy, now, named).stream()
                .map(StorePruner.BackupResult::decision)
                .filter(BackupRetention.Decision::kept)
                .map(decision -> decision.backup().name())
                .toList();
    }

    /** Deletes one backup, whatever the rules say. */
    static void delete(BackupStore store, ClusterBackups cluster, Backup backup) throws IOException {
        for (var object : BackupRetention.listObjectsToDelete(cluster, backup, cluster.backups())) {
            store.delete(object);
        }
    }
}
