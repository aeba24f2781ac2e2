package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractConnectingCommand;
import dev.runbook.cli.options.BackupEncryptionOptions;
import dev.runbook.cli.options.InventoryOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.BackupName;
import dev.runbook.etcd.history.shipping.DataLossException;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "ship",
        description = {
            "Copies new entries of the cluster's log to a store every five seconds, until it is stopped. A restore with"
                    + " `until` then needs only the store. Run it on a machine outside the cluster.",
            "Puts nothing on the hosts, and takes no lock. Takes a backup at the start, after a gap or a restore, and"
                    + " when a CA or an encryption key changes. Exits with status 3 if the cluster has lost data or was replaced."
        })
final class ShipCommand extends AbstractConnectingCommand {

    @Parameters(
            paramLabel = "STORE",
            arity = "0..1",
            description = "The URL or directory of this cluster's backups, such as s3://BUCKET/prod.")
    String url = "";

    @Mixin
    final InventoryOptions inventory = new InventoryOptions(environment);

    @Mixin
    BackupEncryptionOptions encryption = new BackupEncryptionOptions();

    ShipCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        try {
            BackupName.validateStoreUrl(url);
        } catch (IllegalArgumentException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        var settings = encryption.toSettings();
        var inventories = inventory.requireInventories();
        try {
            return new ShippingLoop(terminal, connections, () -> inventories, url, settings)
                    .run((shipper, _) -> shipper.runRound());
        } catch (DataLossException e) {
            e.report().formatLines("runbook: ").forEach(terminal::printNote);
            terminal.printNote("Shipping has stopped. Start this command again after your decision.");
            return ExitCode.STUCK;
        }
    }
}
