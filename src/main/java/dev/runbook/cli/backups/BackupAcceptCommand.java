package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.SettingsOption;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.catalog.BackupLocation.BackupSelector.BackupNameSelector;
import dev.runbook.etcd.history.select.BackupLosses;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "accept",
        description = {
            "Accepts the data of a backup as the current data, although the cluster has lost writes or a restore has"
                    + " replaced its site. Later backups then succeed, and become `latest`.",
            "Deletes nothing. Pruning keeps the earlier backup until --delete names it."
        })
final class BackupAcceptCommand extends AbstractBackupReadingCommand {
    @Parameters(
            paramLabel = "BACKUP",
            description = "The cluster's directory in the store, followed by the name of the backup with the new data.")
    String text = "";

    @Mixin
    SettingsOption inventory = new SettingsOption();

    BackupAcceptCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        // The backup's name is required. Otherwise, a scheduled command would accept every future loss.
        if (!(BackupLocation.parse(text).choice() instanceof BackupNameSelector)) {
            throw new UsageException(text + " does not name a backup; append the name of the backup with the new data,"
                    + " which `runbook backups list STORE` shows");
        }
        try (var opened = BackupHandle.find(terminal, stores, text)) {
            var backup = opened.backup();
            var cluster = opened.source().readClusterOf(backup);
            if (backup.isHidden()
                    && cluster.backups().stream().noneMatch(it -> it.name().equals(backup.name()) && !it.isHidden())) {
                throw new UsageException(
                        backup.name().baseName() + " was deleted; name a backup that the store still shows");
            }
            if (BackupLosses.hasLaterBackupOfSuccessor(backup, cluster.backups())) {
                throw new UsageException(
                        "the site that has replaced the one of " + backup.name().baseName()
                                + " has a newer backup, which would stay `latest`; stop the backups of that site, back up this site again, and accept that backup");
            }
            var lost = cluster.losses().listOpen(backup);
            if (lost.isEmpty()) {
                terminal.printNote(backup.name().baseName() + " has no loss that waits for a decision.");
            }
            for (var earlier : lost) {
                opened.store().put(earlier.resolveAcceptanceName(), new byte[0]);
                terminal.printNote("Accepted that " + backup.name().baseName() + " lacks writes that are in "
                        + earlier.name().baseName() + ". Pruning keeps that backup until --delete names it.");
            }
            var remaining = opened.source()
                    .readClusterOf(backup)
                    .findOpenLoss(BackupLocation.parse(text).store());
            remaining.ifPresent(loss -> loss.formatLines("runbook: ").forEach(terminal::printNote));
            return remaining.isEmpty() ? ExitCode.DONE : ExitCode.STUCK;
        }
    }
}
