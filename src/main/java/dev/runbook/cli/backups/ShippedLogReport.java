package dev.runbook.cli.backups;

import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.history.store.ClusterBackupCatalog;
import dev.runbook.etcd.history.store.LogPruner;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Prints what the commands on a store have to say about the shipped log of one cluster. */
record ShippedLogReport(Terminal terminal, BackupStore store, String cluster, StoredLog log) {
    static ShippedLogReport read(
            Terminal terminal, BackupStoreConnector stores, BackupStore store, ClusterBackupCatalog cluster)
            throws IOException {
        var now = terminal.environment().clock().instant();
        return new ShippedLogReport(
                terminal, store, cluster.name(), StoredLog.read(store, cluster, stores.readAllowedSigners(), now));
    }

    void printPeriods() throws IOException {
        log.checkNewestPieces(store, StoredLog.CHECKED_BYTES);
        for (var period : log.listPeriods()) {
            var window = period.window();
            var backup = period.base().name().baseName();
            terminal.printResult(
                    new BackupJsonOutput.RecoverablePeriod(
                            cluster,
                            backup,
                            window.firstRevision(),
                            window.lastRevision(),
                            window.start(),
                            window.end()),
                    cluster + ": the shipped log can recover " + window.describe() + ", from " + backup);
        }
        log.listWarnings().forEach(warning -> terminal.printNote("runbook: " + cluster + ": " + warning));
    }

    /** Returns whether the store has refused to delete a piece. */
    boolean prune(
            List<Backup> kept,
            Set<BackupName> uncontinued,
            Duration retention,
            boolean deletes,
            boolean includesVersions)
            throws IOException {
        if (log.isEmpty()) {
            return false;
        }
        var result = new LogPruner(log, kept, uncontinued, retention).prune(store, deletes, includesVersions);
        if (!log.canAuthenticate()) {
            terminal.printNote(
                    "runbook: the small pieces of the log of " + cluster
                            + " stay, because the larger pieces are signed and cannot be verified; pass --allowed-signers FILE");
        }
        terminal.printResult(
                new BackupJsonOutput.LogPruned(
                        cluster,
                        result.expired(),
                        result.superseded(),
                        result.bytes(),
                        deletes && !result.hidden(),
                        deletes && result.hidden(),
                        result.retained()),
                (result.hidden() ? "hide    " : "delete  ") + result.expired() + " expired and " + result.superseded()
                        + " superseded pieces of the log of " + cluster + " ("
                        + ByteSizeFormatter.format(result.bytes())
                        + ")" + (result.retained() > 0 ? ", of which the store retains " + result.retained() : ""));
        return result.retained() > 0;
    }
}
