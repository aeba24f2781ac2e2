package dev.runbook.cli.runs;

import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.inventory.AbstractConnectingCommand;
import dev.runbook.cli.options.InventoryOverrideOptions;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.controller.reports.RunStatusFormatter;
import dev.runbook.engine.controller.reports.json.JsonOutputEnums;
import dev.runbook.engine.controller.reports.json.RunJsonOutputMapper;
import dev.runbook.engine.controller.store.DecryptedFileCleaner;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.journal.UnsupportedJournalException;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lists the runs recorded on the local machine or on a remote host. */
abstract sealed class AbstractRunListCommand extends AbstractConnectingCommand
        permits RunsCommand, RunsCommand.ListRunsCommand {

    @Option(
            names = "--from-node",
            paramLabel = "HOST",
            description = "List the runs recorded on HOST and show how to take them over, for example after losing the"
                    + " machine that started them. With -i [USER@]HOST, that host is the default.")
    @Nullable
    String fromNode;

    @Mixin
    InventoryOverrideOptions inventory = new InventoryOverrideOptions();

    AbstractRunListCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        if (fromNode != null) {
            return new RemoteRunLister(terminal, createHostConnector(inventory.inventories())).list(fromNode);
        }
        if (!inventory.inventories().isEmpty()) {
            throw new UsageException(
                    "-i can only be used with --from-node HOST; listing the runs on this machine does not require an"
                            + " inventory");
        }
        var store = new StateDirectory(environment).openRunStore();
        for (var run : store.listRuns()) {
            printRun(terminal, store, run);
        }
        new DecryptedFileCleaner(store, environment.clock())
                .describeRetainedFiles()
                .forEach(terminal::printNote);
        new KeptValueCleanup(terminal).printDirectories();
        return ExitCode.DONE;
    }

    /** Lists a run of another version of runbook. Such runs are normal after an upgrade, so they are not errors. */
    static void printUnsupportedRun(Terminal terminal, String run, UnsupportedJournalException cause) {
        if (terminal.isJsonEnabled()) {
            terminal.printProblems(List.of(RunStore.createUnsupportedJournalProblem(run, cause)));
        } else {
            terminal.println("%-24s %-12s %s".formatted(run, "unknown", cause.getMessage()));
            terminal.println("  " + cause.hint());
        }
    }

    /** Prints a summary of one run. An unreadable journal is reported, and the other runs are still listed. */
    private static void printRun(Terminal terminal, RunStore store, String run) throws IOException {
        try {
            var events = store.readEvents(run).orElse(List.of());
            boolean abandoned = store.isAbandoned(run);
            var line = RunJsonOutputMapper.of(run, events);
            terminal.emitJson(abandoned ? line.withStatus(JsonOutputEnums.RunStatus.ABANDONED) : line);
            terminal.printText(RunHistoryFormatter.renderSummary(
                    run, abandoned ? "abandoned" : RunHistoryFormatter.describeStatus(events), events));
            var holder = RunLock.findLockHolder(store, run);
            if (holder.isPresent() && !terminal.isJsonEnabled()) {
                terminal.println("  the run is being executed by " + holder.get() + ", "
                        + RunStatusFormatter.describeRunStatus(events));
                terminal.println("  to follow the run: "
                        + SuggestedCommand.of("runs", "watch", run).inBackticks());
            }
        } catch (UsageException e) {
            var error = store.findJournalError(run).orElseGet(() -> new IOException(e.getMessage(), e));
            if (error instanceof UnsupportedJournalException unsupported) {
                printUnsupportedRun(terminal, run, unsupported);
                return;
            }
            terminal.printProblems(List.of(Problem.onCommandLine(
                    "unreadable-journal",
                    RunStore.describeJournalError(run, error),
                    store.buildCorruptJournalHint(run))));
        }
    }
}
