package dev.runbook.cli.runs;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.Problem;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.cli.terminal.ExitCode;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.UsageException;
import dev.runbook.engine.controller.hosts.InventoryHostConnector;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.controller.reports.json.JsonOutputEnums;
import dev.runbook.engine.controller.reports.json.RunJsonOutputMapper;
import dev.runbook.engine.runtime.execute.RunOwnershipTransfer;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.UnsupportedJournalException;
import dev.runbook.engine.transport.Node;
import dev.runbook.engine.transport.NodeSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Lists the runs recorded on a host, for a user whose machine does not have the journals of those runs. */
record RemoteRunLister(Terminal terminal, InventoryHostConnector hosts) {
    ExitCode list(String host) throws UsageException {
        var opened = hosts.open(List.of(host));
        if (opened.isEmpty()) {
            return ExitCode.BAD_INPUT;
        }
        try (var fleet = opened.get();
                var withSudo = hosts.openWithSudoWhereNeeded(fleet)) {
            int count = printRuns(fleet, host);
            if (withSudo.nodes().isEmpty()) {
                fleet.node(host).requireAccessToRuns(Node.NO_RUN);
            } else {
                count += printRuns(withSudo, host);
                withSudo.node(host).requireAccessToRuns(Node.NO_RUN);
            }
            if (count == 0) {
                terminal.println("No runs found on " + host + ".");
            }
            return ExitCode.DONE;
        } catch (NodeUnreachableException e) {
            terminal.printProblems(List.of(Problem.onHost(
                    host,
                    "unreachable",
                    e.formatMessageWithoutHost(host),
                    e.advice() + ", or specify another host of the run")));
            return ExitCode.PREFLIGHT;
        }
    }

    /** Prints the runs that a connection can read, and returns their number. */
    private int printRuns(NodeSet fleet, String host) throws NodeUnreachableException {
        var runs = fleet.node(host).listRuns();
        for (var run : runs.reversed()) {
            printRun(fleet, host, run);
        }
        return runs.size();
    }

    private void printRun(NodeSet fleet, String host, String run) throws NodeUnreachableException {
        var journal = fleet.node(host).readJournal(run);
        var holder = journal.holder().filter(claim -> claim.run().equals(run));
        var events = new ArrayList<RunEvent>();
        try {
            RunOwnershipTransfer.readStoredPlan(fleet.node(host), run)
                    .ifPresent(stored -> events.addAll(List.of(stored.began(), stored.planned())));
        } catch (UnsupportedJournalException e) {
            AbstractRunListCommand.printUnsupportedRun(terminal, run, e);
            return;
        } catch (IOException e) {
            terminal.printProblems(List.of(Problem.onHost(
                    host,
                    "unreadable-journal",
                    "cannot use the stored plan of run " + run + ": " + e.getMessage(),
                    "use --from-node to specify another host of the run")));
            return;
        }
        if (!events.isEmpty()) {
            RunOwnershipTransfer.findEnding(journal, run)
                    .ifPresent(ending ->
                            events.add(new RunEvent.RunEnded(events.getFirst().at(), ending)));
        }
        // The host's journal does not record whether the final steps succeeded, so report only that the run has ended.
        boolean ended = holder.isEmpty()
                && RunHistoryFormatter.findFinalRunState(events).isEmpty()
                && !events.isEmpty();
        boolean committed = RunOwnershipTransfer.hasCommitRecord(journal);
        var line = RunJsonOutputMapper.of(run, events);
        var status = committed ? JsonOutputEnums.RunStatus.COMMITTED : JsonOutputEnums.RunStatus.ENDED;
        terminal.emitJson(ended ? line.withStatus(status) : line);
        if (terminal.isJsonEnabled()) {
            return;
        }
        terminal.println(
                events.isEmpty()
                        ? "%-24s %-12s %s"
                                .formatted(
                                        run, "not started", "(no plan was stored on this host, so nothing was changed)")
                        : ended
                                ? RunHistoryFormatter.renderSummary(run, committed ? "committed" : "ended", events)
                                        + (journal.records().isEmpty() ? " (the run made no changes on this host)" : "")
                                : RunHistoryFormatter.renderSummary(run, events));
        if (holder.isPresent() && events.isEmpty()) {
            terminal.println("  the run holds the host lock. If its process is no longer running, run "
                    + SuggestedCommand.of("unlock").withInventory().inBackticks());
        }
        if (holder.isPresent() && !events.isEmpty()) {
            var inventories =
                    hosts.request().inventories().stream().map(String::valueOf).toList();
            terminal.println("  the host has been locked by " + holder.get().owner() + " since "
                    + holder.get().since()
                    + (journal.connected() ? "; the lock owner is connected" : "; the lock owner is not connected"));
            terminal.println("  next: "
                    + SuggestedCommand.of("resume", run, "--from-node", host).withInventories(inventories));
            if (!committed) {
                terminal.println("    or: "
                        + SuggestedCommand.of("rollback", run, "--from-node", host)
                                .withInventories(inventories));
            }
        }
    }
}
