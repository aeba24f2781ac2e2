package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.SettingsOption;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.history.store.BackupCatalog;
import dev.runbook.etcd.history.store.BackupFinder;
import dev.runbook.etcd.history.store.HiddenBackups;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description =
                "Lists the backups in a store and their status, newest first. For a single backup, shows its contents"
                        + " and verification results. Does not decrypt anything.")
final class ListCommand extends AbstractBackupReadingCommand {
    @Parameters(
            paramLabel = "STORE|BACKUP",
            arity = "0..1",
            description = BackupHandle.STORE_DESCRIPTION
                    + " To show a single backup, append its name, /latest or /latest-verified to the directory"
                    + " of its cluster.")
    String url = "";

    @Mixin
    SettingsOption inventory = new SettingsOption();

    ListCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws IOException, UsageException {
        if (BackupLocation.hasSelector(url)) {
            new BackupDetailsPrinter(terminal, stores).print(url);
            return ExitCode.DONE;
        }
        try (var store = stores.openStore(url)) {
            var hidden = new HiddenBackups(
                    store, stores.readAllowedSigners(), environment.clock().instant());
            BackupCatalog catalog;
            try {
                catalog = BackupCatalog.read(store, hidden.signers(), hidden.now());
            } catch (IOException e) {
                throw BackupFinder.mentionHiddenBackups(hidden, e);
            }
            catalog.ignoredChecks()
                    .forEach(check -> terminal.printNote("runbook: ignoring backup verification result " + check));
            var clusters = new ArrayList<>(catalog.clusters());
            clusters.addAll(hidden.find("", _ -> true, terminal::printNote));
            if (clusters.isEmpty()) {
                printEmptyStoreNote(terminal, store.url());
            }
            List<List<String>> rows = new ArrayList<>();
            for (var cluster : clusters) {
                for (var backup : cluster.backups()) {
                    terminal.emitJson(BackupFormatter.toJsonLine(cluster.name(), backup));
                    var size = ByteSizeFormatter.format(backup.size());
                    rows.add(List.of(
                            cluster.name(),
                            backup.name().baseName(),
                            size,
                            BackupFormatter.describeIntegrityStatus(backup)));
                }
            }
            if (!terminal.isJsonEnabled() && !rows.isEmpty()) {
                rows.addFirst(List.of("CLUSTER", "BACKUP", "SIZE", "STATE"));
                terminal.printLines(DisplayFormatter.alignColumns(rows));
            }
            for (var cluster : catalog.clusters()) {
                ShippedLogReport.read(terminal, stores, store, cluster).printPeriods();
            }
        }
        return ExitCode.DONE;
    }
}
