package dev.runbook.cli.protect;

import dev.runbook.cli.inventory.CliHostConnector;
import dev.runbook.cli.options.ConnectionOptions;
import dev.runbook.cli.options.ShippedFileLocator;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.formats.io.LocalProgram;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.journal.JournalFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Runs the commands of the service, each in a process of its own. The service can therefore kill a drill, and a large
 * snapshot does not grow its heap.
 *
 * @param directory the state directory of the commands
 */
record ServiceCommands(ConnectionOptions connections, Supplier<List<Path>> inventories, Path directory) {
    private static final Duration TIMEOUT = Duration.ofHours(2);
    private static final String HOST_DIRECTORY = "/var/lib/runbook-drills";
    private static final int SHOWN_LINES = 20;

    /** Runs a subcommand of {@code backups}, which takes the store and the keys from the inventory. */
    void runOnStore(String subcommand, List<String> options) throws IOException {
        var arguments = new ArrayList<>(List.of("backups", subcommand));
        arguments.addAll(options);
        inventories
                .get()
                .forEach(inventory -> arguments.addAll(List.of(
                        "-i",
                        connections
                                .environment()
                                .resolve(inventory)
                                .toAbsolutePath()
                                .toString())));
        run(arguments);
    }

    /** Removes what a killed drill has left on the hosts. */
    void rollBackUnfinishedRuns() throws IOException {
        var store = RunStore.forDirectory(directory);
        for (var run : store.listRuns()) {
            if (RunDecision.isUnfinished(JournalFile.replayEvents(store.readEventsBeforeCorruption(run)))) {
                run(List.of("rollback", run, "--yes"));
            }
        }
    }

    /** Throws {@link InterruptedIOException} if an interrupt has killed the process. */
    private void run(List<String> arguments) throws IOException {
        var environment = connections.environment();
        var command = new ArrayList<>(List.of(new ShippedFileLocator(environment)
                .findLauncher()
                .toAbsolutePath()
                .toString()));
        command.addAll(arguments);
        command.addAll(connections.toArguments());
        var variables = new HashMap<>(environment.variables());
        variables.put("RUNBOOK_STATE", directory.toString());
        variables.put("RUNBOOK_CACHE", directory.resolve("cache").toString());
        variables.put(CliHostConnector.HOST_DIRECTORY_VARIABLE, HOST_DIRECTORY);
        try {
            var outcome = LocalProgram.run(command, environment.directory(), variables, "", TIMEOUT);
            if (outcome.status() != 0) {
                var lines = (outcome.output() + outcome.errors())
                        .lines()
                        .filter(line -> !line.isBlank())
                        .toList();
                throw new IOException(String.join(
                        "\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())));
            }
        } catch (TimeoutException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
