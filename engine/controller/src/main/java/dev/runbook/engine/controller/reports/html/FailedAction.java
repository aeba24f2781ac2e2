package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.SecretMasker;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.runtime.execute.PendingRollbackHostFinder;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A failed action as shown on a report page. The step is given by its name and, if known, its position. */
record FailedAction(String host, String step, String action, OperationFailure failure) {
    /** Returns the failure that an event records, or empty if the user has ended the run. */
    static Optional<FailedAction> of(RunEvent failure, RunReportData data) {
        var at = ", at " + TimeFormatter.formatTimeOfDay(failure.at());
        return switch (RunHistory.findCause(failure).orElseThrow()) {
            case RunEvent.StopCause.ActionFailed failed ->
                Optional.of(new FailedAction(
                        failed.host(),
                        data.describeStep(failed.step(), failed.stepName()) + at,
                        failed.action(),
                        failed.failure()));
            case RunEvent.StopCause.HostLost lost ->
                Optional.of(new FailedAction(
                        lost.host(),
                        data.describeStep(lost.step(), lost.stepName()) + at,
                        "be reached",
                        OperationFailure.of(lost.reason())));
            case RunEvent.StopCause.StopRequested _,
                    RunEvent.StopCause.TaskFailed _,
                    RunEvent.StopCause.LoginFailed _ -> Optional.empty();
        };
    }

    String details() {
        return formatFailure(failure);
    }

    /**
     * Formats a failure with its command, error output and exit status. Values that look like secrets are masked.
     */
    static String formatFailure(OperationFailure failure) {
        var lines = new ArrayList<String>();
        lines.add(failure.summary());
        failure.command().ifPresent(command -> lines.add("$ " + command));
        failure.stderr().lines().forEach(lines::add);
        failure.exitCode().ifPresent(code -> lines.add("exit status " + code));
        return SecretMasker.maskSecrets(String.join("\n", lines));
    }

    /**
     * Returns the actions that still need to be executed or undone in a run that requires manual intervention. Returns
     * an empty list for other runs.
     */
    static List<FailedAction> findUnfinishedActions(RunReportData data) {
        if (data.outcome().isPresent()) {
            var known = fromOutcome(data.outcome().get(), data);
            if (!known.isEmpty()) {
                return known;
            }
        }
        boolean stuck = RunHistoryFormatter.findFinalRunState(data.events())
                .filter(RunEvent.ExitState.STUCK::equals)
                .isPresent();
        return stuck ? fromJournal(data) : List.of();
    }

    private static List<FailedAction> fromOutcome(RunOutcome outcome, RunReportData data) {
        if (outcome instanceof RunOutcome.DecisionRequiredOutcome(var programs)) {
            return programs.stream()
                    .map(each -> new FailedAction(
                            each.host(),
                            data.describeStep(each.step(), each.stepName()),
                            each.program().describe(),
                            OperationFailure.of("the command may have run completely or partially")))
                    .toList();
        }
        return outcome.unresolvedActions().stream().map(FailedAction::of).toList();
    }

    private static FailedAction of(RunOutcome.UnresolvedAction left) {
        return new FailedAction(left.host(), left.step(), left.action(), left.failure());
    }

    private static List<FailedAction> fromJournal(RunReportData data) {
        var found = new ArrayList<FailedAction>();
        // List the failures in chronological order.
        boolean committed = data.isCommitted();
        var steps = data.history().plannedSteps();
        for (var step : committed ? steps : steps.reversed()) {
            var stepName = (committed ? "" : "rollback of ") + data.describeStep(step.index(), step.name());
            data.history().getActionRecordsByHost(step.index()).forEach((host, records) -> {
                for (var record : records) {
                    var prefix = committed || record.action().direction().appliesToRollback() ? "" : "undo: ";
                    (committed ? record.result() : record.undo())
                            .flatMap(ActionResult::findFailure)
                            .ifPresent(failure -> found.add(new FailedAction(
                                    host, stepName, prefix + record.action().describe(), failure)));
                }
            });
        }
        if (found.isEmpty() && !committed && data.cause().isPresent()) {
            PendingRollbackHostFinder.findHostsToRollBack(JournalFile.replayEvents(data.events()))
                    .forEach(host -> found.add(new FailedAction(
                            host,
                            "rollback",
                            "undo all changes",
                            OperationFailure.of("the rollback did not finish on this host"))));
        }
        return found;
    }
}
