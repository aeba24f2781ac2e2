package dev.runbook.cli.runs;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.formats.text.ByteSizeFormatter;
import dev.runbook.etcd.history.source.HistoryCache;
import dev.runbook.etcd.objects.lookup.KeptChanges;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;

/** Lists and removes the old values that {@code history} has kept. They may be the only copy, so the user must name them. */
record KeptValueCleanup(Terminal terminal) {
    void printDirectories() throws IOException {
        for (var directory :
                KeptChanges.listDirectories(new StateDirectory(terminal.environment()).resolveKeptValues())) {
            terminal.printNote(describe(directory) + " To remove them, run "
                    + SuggestedCommand.of("runs", "clean", String.valueOf(directory.getFileName()))
                            .inBackticks() + ".");
        }
    }

    Optional<Path> findDirectory(String id) throws IOException {
        return KeptChanges.listDirectories(new StateDirectory(terminal.environment()).resolveKeptValues()).stream()
                .filter(directory -> String.valueOf(directory.getFileName()).equals(id))
                .findFirst();
    }

    /** Also empties the cache, which has the same Secrets. Returns false if the user declines. */
    boolean remove(Path directory, boolean assumeYes) throws IOException {
        terminal.println(describe(directory));
        if (!assumeYes && !terminal.confirm("Remove these values? You may no longer be able to undo their changes.")) {
            return false;
        }
        KeptChanges.remove(directory);
        new HistoryCache(new StateDirectory(terminal.environment()).resolveHistoryCache()).removeFiles("", Instant.MAX);
        terminal.println("Removed the old values, and the cached databases and logs.");
        return true;
    }

    private static String describe(Path directory) throws IOException {
        return directory + " holds " + ByteSizeFormatter.format(KeptChanges.measure(directory))
                + " of old values of changed objects, which may be the only copy.";
    }
}
