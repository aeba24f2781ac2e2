package dev.runbook.cli.history;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.etcd.core.objects.RegistryKey;
import dev.runbook.etcd.objects.history.HistoryJsonOutput;
import dev.runbook.etcd.objects.search.BackupSearch;
import java.util.List;
import java.util.Locale;

/**
 * Prints the changes between backups, and the command that recreates the newest deleted object.
 *
 * @param options the options with which the suggested command reads the backups
 */
record BackupChangePrinter(Terminal terminal, List<String> options) {
    void print(List<BackupSearch.Change> changes, int limit) {
        var shown = changes.stream().limit(limit).toList();
        for (var change : shown) {
            var backup = change.backup();
            var kind = change.kind().name().toLowerCase(Locale.ROOT);
            terminal.printResult(
                    new HistoryJsonOutput.BackupChange(
                            backup.name(),
                            backup.taken(),
                            change.key(),
                            kind,
                            change.source().location(),
                            change.diff()),
                    HistoryPrinter.escape(backup.name() + "  " + RegistryKey.of(change.key()) + " " + kind));
            change.diff().forEach(line -> terminal.printText("    " + HistoryPrinter.escape(line)));
        }
        if (changes.isEmpty()) {
            terminal.printNote("No backup contains a matching object. Leases and Events are shown only with --all.");
        } else if (changes.size() > limit) {
            terminal.printNote("There are more changes. Use --last N to show them.");
        }
        shown.stream()
                .filter(change -> change.kind() == BackupSearch.Kind.DELETED
                        && !RegistryKey.of(change.key()).resource().isEmpty())
                .findFirst()
                .ifPresent(this::printUndeleteCommand);
    }

    private void printUndeleteCommand(BackupSearch.Change deletion) {
        var command = SuggestedCommand.of(
                        "undelete",
                        HistoryPrinter.toArgument(deletion.key()),
                        "--from",
                        deletion.source().location())
                .withConnectionOptions()
                .with(options);
        terminal.printNote("To recreate the first deleted object, run: " + HistoryPrinter.escape(command.toString()));
    }
}
