package dev.runbook.cli.inventory;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.options.BackupKeyOptions;
import picocli.CommandLine.Mixin;

/** A command that may read the backups in a store. */
public abstract class AbstractBackupReadingCommand extends AbstractConnectingCommand {
    @Mixin
    public final BackupKeyOptions keys = new BackupKeyOptions();

    public final BackupStoreConnector stores = new BackupStoreConnector(keys, connections);

    protected AbstractBackupReadingCommand(CommandEnvironment environment) {
        super(environment);
    }
}
