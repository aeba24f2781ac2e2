package dev.runbook.cli.runs;

import dev.runbook.api.model.Problem;
import dev.runbook.cli.terminal.LiveProgressDisplay;
import dev.runbook.cli.terminal.MonotonicClock;
import dev.runbook.cli.terminal.Terminal;
import dev.runbook.engine.controller.caller.ProgressTracker;
import dev.runbook.engine.controller.caller.RecoveryListener;
import dev.runbook.engine.controller.reports.FailureFormatter;
import dev.runbook.engine.controller.reports.live.PendingHostsProgress;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.transport.NodeSet;
import java.util.List;

/** Prints the progress of a takeover, a revert or a cleanup, and asks its questions at the terminal. */
record RecoveryPrinter(Terminal terminal, boolean assumeYes) implements RecoveryListener {
    @Override
    public void onProblems(List<Problem> problems) {
        terminal.printProblems(problems);
    }

    @Override
    public void onNotice(String text) {
        terminal.printNote(text);
    }

    @Override
    public boolean confirm(String question) {
        return assumeYes || terminal.confirm(question);
    }

    @Override
    public boolean isAttended() {
        return terminal.environment().console().isPresent();
    }

    @Override
    public boolean confirmReview(String question) {
        return terminal.confirm(question);
    }

    @Override
    public void onFailures(List<RunOutcome.UnresolvedAction> failures) {
        new FailureFormatter(terminal.style()).renderFailedActions(failures).forEach(terminal::printNote);
    }

    @Override
    public ProgressTracker onWaitingForHosts(NodeSet fleet) {
        var progress = new PendingHostsProgress(
                new MonotonicClock(terminal.environment().clock()),
                fleet.nodes().keySet());
        return LiveProgressDisplay.start(terminal, progress)::close;
    }

    @Override
    public void beforeChange() {
        terminal.environment().hosts().markChanged();
    }
}
