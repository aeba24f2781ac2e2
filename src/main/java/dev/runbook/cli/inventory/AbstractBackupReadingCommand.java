package dev.runbook.cli.inventory;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.etcd.history.select.LatestBackups;
import dev.runbook.etcd.history.store.StoreSource;
import java.io.IOException;
import picocli.CommandLine.Mixin;

/** A command that may read the backups in a store. */
public abstract class AbstractBackupReadingCommand extends AbstractConnectingCommand {
    @Mixin
    public final BackupKeyOptions keys = new BackupKeyOptions();

    public final BackupStoreConnector stores = new BackupStoreConnector(keys, connections);

    protected AbstractBackupReadingCommand(CommandEnvironment environment) {
        super(environment);
    }

    protected StoreSource openSource(String url) throws IOException {
        return stores.openSource(url, environment.clock().instant());
    }

    /** Reports that a store has no backups. A mistyped URL looks the same, so a hint follows. */
    protected static void printEmptyStoreNote(Terminal terminal, String url) {
        terminal.printNote("no backups found in " + url);
        terminal.printNote("hint: " + LatestBackups.EMPTY_STORE_HINT);
    }
}
