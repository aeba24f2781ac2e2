package dev.runbook.cli.backups;

import dev.runbook.backup.catalogue.Backup;
import dev.runbook.backup.catalogue.Catalogue;
import dev.runbook.backup.catalogue.Cluster;
import dev.runbook.cli.snapshot.HumanText;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.UsageError;
import dev.runbook.text.Sizes;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code runbook backups list}. */
@Command(
        name = "list",
        mixinStandardHelpOptions = true,
        description = "Lists the backups in a store with their state, newest first. Decrypts nothing.")
final class ListCommand implements Callable<Integer> {
    @Parameters(paramLabel = "STORE", description = "URL or folder of one cluster's backups, or of several.")
    String url = "";

    @Mixin
    AccessOptions access = new AccessOptions();

    @Override
    public Integer call() throws IOException, UsageError {
        var terminal = access.terminal();
        try (var store = access.stores().open(url)) {
            var catalogue = Catalogue.read(store, Instant.now());
            catalogue.damaged().forEach(check -> terminal.note("runbook: ignoring the check " + check));
            if (catalogue.clusters().isEmpty()) {
                terminal.note(store.url() + " holds no backups");
            }
            List<List<String>> rows = new ArrayList<>();
            for (var cluster : catalogue.clusters()) {
                for (var backup : cluster.backups()) {
                    terminal.emit(BackupText.line(cluster.name(), backup));
                    rows.add(row(cluster, backup));
                }
            }
            if (!terminal.json() && !rows.isEmpty()) {
                rows.addFirst(List.of("CLUSTER", "BACKUP", "SIZE", "STATE"));
                terminal.lines(HumanText.columns(rows));
            }
        }
        return ExitCode.DONE.number();
    }

    private static List<String> row(Cluster cluster, Backup backup) {
        return List.of(cluster.name(), backup.name().stem(), Sizes.of(backup.size()), BackupText.state(backup));
    }
}
