package dev.runbook.cli.backups;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;

/** The backup that a command operates on, with its open store and the selected component (by default, the snapshot). */
record BackupHandle(StoreSource source, Backup backup, String part) implements AutoCloseable {
    static final String STORE_DESCRIPTION =
            "The URL or directory that contains the backups of one or more clusters. Default: the store of the inventory or the recovery file.";

    static final String DESCRIPTION =
            "The store followed by the backup name, such as s3://BUCKET/prod/prod-20261218T145500Z-r12345. To select"
                    + " the newest backup of a cluster, specify the cluster directory, optionally followed by"
                    + " /latest-verified.";

    /** Finds the backup, and reports why any newer backups were skipped. */
    static BackupHandle find(Terminal terminal, BackupStoreConnector stores, String text)
            throws IOException, UsageException {
        var location = BackupLocation.parse(text);
        var source = stores.openSource(
                location.store(), terminal.environment().clock().instant());
        try {
            var found = new BackupFinder(source, stores).find(location.choice());
            found.notes().forEach(terminal::printNote);
            return new BackupHandle(source, found.backup(), location.selectedPartName());
        } catch (IOException | RuntimeException e) {
            source.close();
            throw e;
        }
    }

    BackupStore store() {
        return source.store();
    }

    @Override
    public void close() {
        source.close();
    }
}
