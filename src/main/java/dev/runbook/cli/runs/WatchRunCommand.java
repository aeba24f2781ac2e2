package dev.runbook.cli.runs;

import dev.runbook.cli.apply.RunProgressPrinter;
import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.controller.reports.RunStatusFormatter;
import dev.runbook.engine.controller.runs.RunResult;
import dev.runbook.engine.controller.store.RunLock;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The {@code runbook runs watch RUN} command, which follows the journal that another process writes. */
@Command(
        name = "watch",
        description = "Shows the progress of a run until it ends, for example after its terminal was closed. Exits with"
                + " the status of the run. Ctrl-C stops only this command, not the run.")
final class WatchRunCommand extends AbstractCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    @Parameters(paramLabel = "RUN", description = "The run ID, as listed by `runbook runs`.")
    String run = "";

    WatchRunCommand(CommandEnvironment environment) {
        super(environment);
    }

    @Override
    protected ExitCode execute(Terminal terminal) throws Exception {
        var store = new StateDirectory(environment).openRunStore();
        var events = store.requireEvents(run);
        RunLock.findLockHolder(store, run)
                .ifPresent(holder -> terminal.printNote("Run " + run + " is being executed by " + holder + ", "
                        + RunStatusFormatter.describeRunStatus(events) + ". Ctrl-C stops watching, not the run."));
        try (var view = new RunProgressPrinter(terminal, environment.clock(), false, 0, Optional.empty())) {
            return printResult(terminal, view, followJournal(store, view));
        }
    }

    /** Prints the events of the run until no process executes it, and returns all events. */
    private List<RunEvent> followJournal(RunStore store, RunProgressPrinter view)
            throws UsageException, IOException, InterruptedException {
        var printed = List.<RunEvent>of();
        long printedBytes = -1;
        while (true) {
            // Check the lock first, so that the last events of a process that is just exiting are not missed.
            boolean isActive = RunLock.findLockHolder(store, run).isPresent();
            long bytes = Files.size(store.journalPath(run));
            if (bytes != printedBytes) {
                var events = store.requireEvents(run);
                events.stream().skip(printed.size()).forEach(view::accept);
                printed = events;
                printedBytes = bytes;
            }
            if (!isActive) {
                return printed;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private ExitCode printResult(Terminal terminal, RunProgressPrinter view, List<RunEvent> events) {
        var style = terminal.style();
        var next = new FollowUpCommandSuggester(run, events);
        var state = JournalFile.replayEvents(events);
        var ending = !events.isEmpty() && events.getLast() instanceof RunEvent.RunEnded ended
                ? ended.ending()
                : RunEvent.ExitState.INTERRUPTED;
        // Only these results describe the cause of a failure.
        if (ending != RunEvent.ExitState.ROLLED_BACK && ending != RunEvent.ExitState.STOPPED) {
            view.finishProgress(Optional.empty());
        }
        return switch (ending) {
            case SUCCEEDED -> view.printRunResult(new RunResult(run, new RunOutcome.SuccessOutcome()));
            case ROLLED_BACK -> {
                if (state.cause().isEmpty()) {
                    terminal.println(style.red("Not started.") + " Run " + run + " changed nothing.");
                    yield ExitCode.PREFLIGHT;
                }
                yield view.printRunResult(new RunResult(
                        run, RunOutcome.RolledBackOutcome.of(state.cause().get(), state)));
            }
            case STOPPED -> view.printRunResult(new RunResult(run, RunOutcome.StoppedOutcome.of(state)));
            case PARTLY_APPLIED -> {
                terminal.println(style.yellow("Partly applied.") + " Run " + run + " has ended at a checkpoint.");
                yield ExitCode.of(ending);
            }
            case PAUSED -> {
                terminal.println(style.yellow("Paused.") + " Run " + run + " was rolled back to its last checkpoint.");
                yield printFailuresAndNextCommands(terminal, next, ending);
            }
            case INTERRUPTED -> {
                terminal.println(style.yellow("Interrupted.") + " Run " + run
                        + " is unfinished, and no process on this machine is executing it.");
                yield printFailuresAndNextCommands(terminal, next, ending);
            }
            case STUCK -> {
                terminal.println(style.red("Manual intervention required.") + " Run " + run + " has stopped.");
                yield printFailuresAndNextCommands(terminal, next, ending);
            }
        };
    }

    private static ExitCode printFailuresAndNextCommands(
            Terminal terminal, FollowUpCommandSuggester next, RunEvent.ExitState ending) {
        terminal.printLines(new RunHistoryFormatter(terminal.style()).renderLatestFailures(next.events()));
        terminal.println("  next: " + next.formatResumeOrRollbackCommands());
        return ExitCode.of(ending);
    }
}
