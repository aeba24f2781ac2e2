package dev.runbook.cli.runs;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.cli.terminal.AbstractCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.ReportFile;
import dev.runbook.cli.terminal.StateDirectory;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.controller.reports.html.RunReportPage;
import dev.runbook.engine.controller.reports.json.RunJsonOutputMapper;
import dev.runbook.engine.controller.store.RunStore;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.UnsupportedJournalException;
import dev.runbook.etcd.cluster.downtime.DowntimeEstimate;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code runbook runs} command, which lists runs, and its subcommands. */
@Command(
        name = "runs",
        description =
                "Lists the runs on this machine, newest first. With --from-node, lists the runs recorded on a host.",
        subcommands = {
            RunsCommand.ListRunsCommand.class,
            RunsCommand.ShowRunCommand.class,
            WatchRunCommand.class,
            CleanRunsCommand.class
        })
public final class RunsCommand extends AbstractRunListCommand {
    public RunsCommand(CommandEnvironment environment) {
        super(environment);
    }

    /** The {@code runbook runs list} command, which is equivalent to {@code runbook runs}. */
    @Command(name = "list", description = "Lists the runs. Equivalent to `runbook runs`.")
    static final class ListRunsCommand extends AbstractRunListCommand {
        ListRunsCommand(CommandEnvironment environment) {
            super(environment);
        }
    }

    /** The {@code runbook runs show RUN} command, which prints the actions and the state of a run. */
    @Command(name = "show", description = "Shows the actions and the status of a run.")
    static final class ShowRunCommand extends AbstractCommand {
        @Parameters(paramLabel = "RUN", description = "The run ID, as listed by `runbook runs`.")
        String run = "";

        @Option(
                names = "--html",
                paramLabel = "FILE",
                description = "Write a self-contained HTML report with the outcome, timeline, verification results and"
                        + " changes of the run.")
        @Nullable
        Path html;

        ShowRunCommand(CommandEnvironment environment) {
            super(environment);
        }

        @Override
        protected ExitCode execute(Terminal terminal) throws Exception {
            var store = new StateDirectory(environment).openRunStore();
            if (html != null) {
                ReportFile.writePage(terminal, html, renderPage(store, run, store.requireEvents(run)));
                return ExitCode.DONE;
            }
            if (store.findJournalError(run)
                    .filter(error -> !(error instanceof UnsupportedJournalException))
                    .isPresent()) {
                var intactEvents = store.readEventsBeforeCorruption(run);
                terminal.printLines(new RunHistoryFormatter(terminal.style()).render(run, intactEvents));
                terminal.printNote(
                        "This is the state recorded before the corrupt part of the journal. Later events are not"
                                + " shown.");
            }
            var events = store.requireEvents(run);
            events.forEach(event -> terminal.emitJson(RunJsonOutputMapper.of(event)));
            if (!terminal.isJsonEnabled()) {
                terminal.printLines(new RunHistoryFormatter(terminal.style()).render(run, events));
                store.findOverwritingRun(run)
                        .ifPresent(later -> terminal.println(
                                "This run is abandoned, because run " + later + " has changed the same paths."));
            }
            return ExitCode.DONE;
        }
    }

    private static String renderPage(RunStore store, String run, List<RunEvent> events) throws UsageException {
        if (events.stream().noneMatch(RunEvent.RunBegan.class::isInstance)) {
            throw new UsageException(
                    "nothing to show: the journal of run " + run + " has no start record, so no host was changed");
        }
        return RunReportPage.render(events, DowntimeEstimate.of(events, store).forecast(), Optional.empty());
    }
}
