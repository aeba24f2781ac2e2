package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.BackupStoreConnector;
import dev.runbook.cli.options.BackupKeyOptions;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.OutputOptions;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.crypto.AllowedSigners;
import dev.runbook.etcd.backup.catalog.BackupFetcher;
import dev.runbook.etcd.backup.store.BackupStore;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Mixin;

/** The options that control how a backup command accesses the store, decrypts backups, and prints results. */
final class BackupAccessOptions {
    static final String STORE_DESCRIPTION = "The URL or directory that contains the backups of one or more clusters.";

    @Mixin
    BackupKeyOptions keys = new BackupKeyOptions();

    @Mixin
    final ConnectionOptions connections;

    @Mixin
    OutputOptions output = new OutputOptions();

    final CommandEnvironment environment;

    BackupAccessOptions(CommandEnvironment environment) {
        this.environment = environment;
        connections = new ConnectionOptions(environment);
    }

    Terminal createTerminal() {
        return Terminal.of(environment, output);
    }

    /** Opens a backup store, which the caller must close. */
    BackupStore openStore(String url) throws IOException {
        return new BackupStoreConnector(keys, connections).openStore(url);
    }

    Optional<AllowedSigners> readAllowedSigners() throws IOException {
        return new BackupStoreConnector(keys, connections).readAllowedSigners();
    }

    BackupFetcher createFetcher(BackupStore store, Terminal terminal) throws IOException {
        return new BackupStoreConnector(keys, connections).createFetcher(store, terminal::printNote);
    }
}
