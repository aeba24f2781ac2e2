package dev.runbook.cli.backups;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.history.store.BackupFinder;
import java.io.IOException;
import java.util.SortedMap;

/** The backup that a command operates on, with its open store and the selected component (by default, the snapshot). */
record BackupHandle(BackupStore store, Backup backup, String part) implements AutoCloseable {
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
        var store = stores.openStore(location.store());
        try {
            var found = BackupFinder.findBackup(
                    store,
                    location.choice(),
                    stores.readAllowedSigners(),
                    terminal.environment().clock().instant(),
                    stores);
            found.notes().forEach(terminal::printNote);
            return new BackupHandle(store, found.backup(), location.selectedPartName());
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Downloads the backed-up files of every host, and fails if the archive of any host is incomplete. */
    SortedMap<String, BackupFetcher.FetchedHostArchive> fetchHostArchives(BackupFetcher fetcher) throws IOException {
        for (var host : backup.hostFileParts()) {
            fetcher.fetchManifest(backup, host.name());
        }
        return fetcher.fetchHostArchives(backup);
    }

    @Override
    public void close() {
        store.close();
    }
}
