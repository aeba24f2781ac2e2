package dev.runbook.cli.backups;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractBackupReadingCommand;
import dev.runbook.cli.options.SettingsOption;
import dev.runbook.cli.snapshot.DisplayFormatter;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.backup.catalog.Backup;
import dev.runbook.etcd.backup.catalog.BackupJsonOutput;
import dev.runbook.etcd.backup.catalog.BackupLocation;
import dev.runbook.etcd.backup.store.BackupStore;
import dev.runbook.etcd.history.store.BackupCatalog;
import dev.runbook.etcd.history.store.HiddenBackups;
import dev.runbook.etcd.history.store.StoredLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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
        try (var source = openSource(url)) {
            var hidden = new HiddenBackups(source);
            BackupCatalog catalog;
            try {
                catalog = source.readCatalog();
            } catch (IOException e) {
                throw hidden.explain(e);
            }
            catalog.ignoredChecks()
                    .forEach(check -> terminal.printNote("runbook: ignoring backup verification result " + check));
            var backups = new LinkedHashMap<Backup, String>();
            catalog.clusters()
                    .forEach(cluster -> cluster.backups().forEach(backup -> backups.put(backup, cluster.name())));
            backups.putAll(hidden.find("", _ -> true, terminal::printNote));
            if (catalog.clusters().isEmpty() && backups.isEmpty()) {
                printEmptyStoreNote(terminal, source.store().url());
            }
            List<List<String>> rows = new ArrayList<>();
            backups.forEach((backup, cluster) -> {
                terminal.emitJson(BackupFormatter.toJsonLine(cluster, backup));
                var size = ByteSizeFormatter.format(backup.size());
                rows.add(List.of(
                        cluster, backup.name().baseName(), size, BackupFormatter.describeIntegrityStatus(backup)));
            });
            if (!terminal.isJsonEnabled() && !rows.isEmpty()) {
                rows.addFirst(List.of("CLUSTER", "BACKUP", "SIZE", "STATE"));
                terminal.printLines(DisplayFormatter.alignColumns(rows));
            }
            for (var cluster : catalog.clusters()) {
                printPeriods(terminal, source.store(), cluster.name(), source.readLog(cluster));
            }
        }
        return ExitCode.DONE;
    }

    private static void printPeriods(Terminal terminal, BackupStore store, String cluster, StoredLog log)
            throws IOException {
        for (var period : log.checkNewestPieces(store, StoredLog.CHECKED_BYTES).listPeriods()) {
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
}
