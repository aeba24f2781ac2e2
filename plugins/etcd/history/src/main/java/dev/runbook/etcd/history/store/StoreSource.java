package dev.runbook.etcd.history.store;

import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.history.select.ClusterBackups;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * An open store, from which the inputs of {@link ClusterBackups} and {@link RecoverablePoints} are read.
 *
 * @param signers if present, a backup counts as complete only if these keys signed it and it is in the directory of its
 *     own cluster
 */
public record StoreSource(BackupStore store, Optional<AllowedSigners> signers, Instant now) implements AutoCloseable {
    /** Reads the backups of all clusters. */
    public BackupCatalog readCatalog() throws IOException {
        return readCatalog(new MetadataCache());
    }

    /** Like {@link #readCatalog()}, for a caller that reads the store again and again. */
    public BackupCatalog readCatalog(MetadataCache cache) throws IOException {
        return new BackupCatalog(
                this, BackupListing.of(store.list("")), Integer.MAX_VALUE, /* checksDirectory= */ true, cache);
    }

    /** Reads the backups of the cluster whose directory this store is. */
    public ClusterBackups readOwnCluster() throws IOException {
        var name = BackupName.parseClusterName(store.url());
        return readCatalog().findCluster(name).orElseGet(() -> ClusterBackups.of(name, List.of()));
    }

    /** Reads the backups that belong with one backup. If all are deleted, the result has just that backup. */
    public ClusterBackups readClusterOf(Backup backup) throws IOException {
        var name = new BackupListing.Entry(backup.directory(), backup.name()).cluster();
        return readCatalog()
                .findCluster(name)
                .filter(cluster -> !cluster.backups().isEmpty())
                .orElseGet(() -> ClusterBackups.of(name, List.of(backup)));
    }

    /** Lists the log in the directory of this store, even if it has no backup. */
    public StoredLog readOwnLog() throws IOException {
        return readLog(readOwnCluster(), "");
    }

    /** Lists the log next to one backup. Copies can leave the backups of a cluster in two directories, each with a log. */
    public StoredLog readLogOf(Backup backup) throws IOException {
        return readLog(readClusterOf(backup), backup.directory());
    }

    /** Lists the log next to the backups of a cluster. Without a backup, nothing shows which pieces are authentic or needed. */
    public StoredLog readLog(ClusterBackups cluster) throws IOException {
        return cluster.backups().isEmpty()
                ? new StoredLog(this, cluster, "")
                : readLog(cluster, cluster.backups().getFirst().directory());
    }

    StoredLog readLog(ClusterBackups cluster, String directory) throws IOException {
        return new StoredLog(this, cluster, directory).list(store);
    }

    @Override
    public void close() {
        store.close();
    }
}
