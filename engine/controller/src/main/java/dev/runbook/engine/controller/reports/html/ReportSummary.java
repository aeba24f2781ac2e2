package dev.runbook.engine.controller.reports.html;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.controller.reports.FailureFormatter;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.formats.text.OutputStyle;
import dev.runbook.engine.runtime.execute.PendingRollbackHostFinder;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The outcome and the recommended next steps, shown at the top of an HTML report.
 *
 * @param title a headline of a few words
 * @param next the next steps, in the order in which the reader should consider them
 */
public record ReportSummary(
        Severity severity, String title, String text, String nextHeading, List<Recommendation> next) {
    /** The severity of a report's summary, which determines its color. The summary text also states the severity. */
    public enum Severity {
        GOOD,
        WARNING,
        BAD,
        NEUTRAL
    }

    /** A next step that a report recommends to the user. The CLI command may be an empty string. */
    public record Recommendation(String text, String command) {
        Recommendation(String text, SuggestedCommand command) {
            this(text, command.toString());
        }

        Recommendation(String text) {
            this(text, "");
        }
    }

    public ReportSummary(Severity severity, String title, String text, List<Recommendation> next) {
        this(severity, title, text, "Next steps", next);
    }

    static ReportSummary of(RunReportData data) {
        var verdict = summarizeOutcome(data);
        return data.isSimulated() && verdict.severity != Severity.GOOD
                ? new ReportSummary(
                        verdict.severity,
                        verdict.title,
                        verdict.text,
                        "Next steps if this had been a real run instead of a simulation",
                        verdict.next)
                : verdict;
    }

    private static ReportSummary summarizeOutcome(RunReportData data) {
        if (data.outcome().isPresent() && data.outcome().get() instanceof RunOutcome.LockLostOutcome(var by)) {
            return new ReportSummary(
                    Severity.WARNING,
                    "Taken over",
                    "Another runbook controller has taken over the run: " + by + ".",
                    List.of(new Recommendation(
                            "See the journal on the other runbook controller for the outcome of the run.")));
        }
        return RunHistoryFormatter.findFinalRunState(data.events())
                .map(ending -> switch (ending) {
                    case SUCCEEDED -> summarizeSuccessfulRun(data);
                    case ROLLED_BACK -> summarizeRolledBackRun(data);
                    case STUCK -> summarizeRunNeedingIntervention(data);
                    case PAUSED ->
                        new ReportSummary(
                                Severity.WARNING,
                                "Paused",
                                describeRollbackCause(data, "") + describeCheckpoint(data)
                                        + " The hosts remain locked.",
                                recommend(
                                        data,
                                        RunOutcome.CheckpointOutcome.of(
                                                findCause(data), JournalFile.replayEvents(data.events()), true)));
                    case PARTLY_APPLIED ->
                        new ReportSummary(
                                Severity.WARNING,
                                "Partly applied",
                                describeCheckpoint(data),
                                List.of(new Recommendation("To change the remaining hosts, apply the runbook again.")));
                    case STOPPED -> summarizeStoppedRun(data);
                    case INTERRUPTED ->
                        new ReportSummary(
                                Severity.WARNING,
                                "Interrupted",
                                data.isCommitted()
                                        ? "The run stopped after the commit, so it can be resumed but not rolled back."
                                        : "The run stopped before it finished, and its hosts remain locked.",
                                recommend(data, new RunOutcome.InterruptedOutcome(findCause(data))));
                })
                .orElseGet(() -> summarizeUnfinishedRun(data));
    }

    private static ReportSummary summarizeUnfinishedRun(RunReportData data) {
        var next = recommend(data, new RunOutcome.InterruptedOutcome(findCause(data)));
        next.addFirst(new Recommendation("First check that the run is not active:", SuggestedCommand.of("runs")));
        return new ReportSummary(
                Severity.WARNING,
                "Unfinished",
                "The journal does not record the end of the run. Either the run is still active, or the"
                        + " runbook process terminated unexpectedly.",
                next);
    }

    private static ReportSummary summarizeStoppedRun(RunReportData data) {
        var stopped = RunOutcome.StoppedOutcome.of(JournalFile.replayEvents(data.events()));

        var text = describeRollbackCause(data, "") + FailureFormatter.describeStop(stopped) + "."
                + describeRemainingChanges(stopped.unfinishedWork());
        return new ReportSummary(Severity.BAD, "Stopped", text, recommend(data, stopped));
    }

    private static String describeCheckpoint(RunReportData data) {
        var stopped = RunOutcome.CheckpointOutcome.of(findCause(data), JournalFile.replayEvents(data.events()), false);
        return "Later steps were rolled back, and "
                + FailureFormatter.of(OutputStyle.PLAIN, data.events()).describeChangesNotRolledBack(stopped) + "."
                + describeRemainingChanges(stopped.remainingChanges());
    }

    /** A journal that was rebuilt from the hosts may lack the cause. */
    private static RunEvent.StopCause findCause(RunReportData data) {
        return data.cause().orElse(new RunEvent.StopCause.StopRequested("an earlier controller"));
    }

    private static String describeRemainingChanges(List<String> changes) {
        return changes.isEmpty() ? "" : " Note: " + String.join("; ", changes) + ".";
    }

    /**
     * Returns the commands that the terminal suggests too.
     *
     * @param recorded the outcome as far as the journal shows it, for a report that has no other source
     */
    private static List<Recommendation> recommend(RunReportData data, RunOutcome recorded) {
        var suggester = new FollowUpCommandSuggester(data.run(), data.events());
        var next = new ArrayList<Recommendation>();
        for (var followUp : suggester.suggestCommandsForRealHosts(data.outcome().orElse(recorded))) {
            var text = followUp.purpose() + (followUp.condition().isEmpty() ? "" : ", " + followUp.condition()) + ":";
            next.add(new Recommendation(
                    next.isEmpty() ? RunReportData.capitalize(text) : "Or, " + text, followUp.command()));
        }
        return next;
    }

    private static ReportSummary summarizeSuccessfulRun(RunReportData data) {
        var next = new ArrayList<Recommendation>();
        if (data.isSimulated()) {
            next.add(new Recommendation(
                    "No action is required. The run was simulated and did not connect to any host."));
        } else {
            next.add(new Recommendation("No further action is required for this run."));
            var run = new FollowUpCommandSuggester(data.run(), data.events());
            if (run.canRevert()) {
                next.add(new Recommendation(
                        "Only " + run.describeEffectOfRevertCommand() + ":",
                        SuggestedCommand.of("revert", data.run())));
            }
            if (!RetainedArtifacts.findByHost(data).isEmpty()) {
                next.add(new Recommendation(
                        "To remove the files that the run kept, when they are no longer needed:",
                        SuggestedCommand.of("runs", "clean", data.run())));
            }
        }
        int steps = data.history().plannedSteps().size();
        var verifiedSuffix = VerificationTableRow.of(data.history()).stream().anyMatch(VerificationTableRow::isEqual)
                ? ", and the verification found the expected values on every member"
                : "";
        return new ReportSummary(
                Severity.GOOD,
                "Succeeded",
                (steps == 1 ? "The step" : "All " + steps + " steps") + " completed" + verifiedSuffix + ".",
                next);
    }

    private static ReportSummary summarizeRolledBackRun(RunReportData data) {
        var retry = new Recommendation("Fix the problem"
                + data.cause().map(ReportSummary::formatFailedHost).orElse("") + ", then apply the runbook again.");
        boolean begun = data.events().stream().anyMatch(RunEvent.StepIntended.class::isInstance);
        if (!begun) {
            return new ReportSummary(
                    Severity.WARNING,
                    "Not started",
                    "No host was changed. The journal does not record the reason; see the command output.",
                    List.of(retry));
        }
        var remaining = RunOutcome.RolledBackOutcome.of(findCause(data), JournalFile.replayEvents(data.events()))
                .remainingChanges();
        boolean requested = data.cause()
                .filter(RunEvent.StopCause.StopRequested.class::isInstance)
                .isPresent();
        return new ReportSummary(
                Severity.WARNING,
                "Rolled back",
                describeRollbackCause(data, "") + FailureFormatter.describeRollback(remaining) + "."
                        + describeRemainingChanges(remaining),
                requested
                        ? List.of(new Recommendation(
                                "No further action is required. The run was rolled back at the user's request,"
                                        + " not because of a failure."))
                        : List.of(retry));
    }

    private static ReportSummary summarizeRunNeedingIntervention(RunReportData data) {
        var hosts = FailedAction.findUnfinishedActions(data).stream()
                .map(FailedAction::host)
                .distinct()
                .toList();
        var stuck = new RunOutcome.ManualInterventionOutcome(findCause(data), data.isCommitted(), List.of(), Set.of());
        boolean undecided = data.outcome().orElse(null) instanceof RunOutcome.DecisionRequiredOutcome;
        if (data.isCommitted() && !undecided) {
            return new ReportSummary(
                    Severity.BAD,
                    "Manual intervention required",
                    "The run is committed and cannot be rolled back. Some steps are incomplete"
                            + formatHostSuffix(hosts) + ".",
                    recommend(data, stuck));
        }
        if (data.cause().isEmpty()) {
            var inDoubt = UnknownOutcomeAction.findAll(JournalFile.replayEvents(data.events()));
            return new ReportSummary(
                    Severity.BAD,
                    "Decision required",
                    "Commands may have run" + formatHostSuffix(hosts) + ", but their results are unknown.",
                    recommend(data, new RunOutcome.DecisionRequiredOutcome(inDoubt)));
        }
        var next = recommend(data, stuck);
        if (data.outcome().isEmpty()) {
            // The journal does not record which hosts were unreachable.
            next.add(new Recommendation(
                    "To proceed without HOST if the connection cannot be restored:",
                    SuggestedCommand.of("apply", "...", "--unreachable", "HOST")));
        }
        return new ReportSummary(
                Severity.BAD,
                "Manual intervention required",
                describeRollbackCause(data, ", and the rollback is incomplete")
                        + describeIncompleteRollback(data, hosts),
                next);
    }

    /**
     * Describes the cause of a rollback in one sentence with a trailing space. Returns an empty string if the cause is
     * unknown.
     */
    private static String describeRollbackCause(RunReportData data, String suffix) {
        return data.cause()
                .map(cause -> switch (cause) {
                    case RunEvent.StopCause.ActionFailed failed ->
                        RunReportData.capitalize(data.identifyStep(failed.step())) + " failed"
                                + formatFailedHost(cause);
                    case RunEvent.StopCause.HostLost lost ->
                        "The connection to " + lost.host() + " was lost in " + data.identifyStep(lost.step());
                    case RunEvent.StopCause.TaskFailed failed -> "A task failed (" + failed.describe() + ")";
                    case RunEvent.StopCause.LoginFailed failed -> "A check failed (" + failed.describe() + ")";
                    case RunEvent.StopCause.StopRequested _ -> "The rollback was requested";
                })
                .map(text -> text + suffix + ". ")
                .orElse("");
    }

    private static String formatFailedHost(RunEvent.StopCause cause) {
        return switch (cause) {
            case RunEvent.StopCause.ActionFailed failed -> " on " + failed.host();
            case RunEvent.StopCause.HostLost lost -> " on " + lost.host();
            case RunEvent.StopCause.StopRequested _,
                    RunEvent.StopCause.TaskFailed _,
                    RunEvent.StopCause.LoginFailed _ -> "";
        };
    }

    /** Describes which hosts were rolled back completely and which were not. */
    private static String describeIncompleteRollback(RunReportData data, List<String> unfinishedHosts) {
        var rolledBackHosts = new ArrayList<>(data.begin().hosts());
        rolledBackHosts.removeAll(unfinishedHosts);
        rolledBackHosts.removeAll(
                PendingRollbackHostFinder.findHostsToRollBack(JournalFile.replayEvents(data.events())));
        return (rolledBackHosts.isEmpty()
                        ? ""
                        : String.join(", ", rolledBackHosts) + (rolledBackHosts.size() == 1 ? " was" : " were")
                                + " rolled back. ")
                + "The rollback must still be completed" + formatHostSuffix(unfinishedHosts) + ".";
    }

    private static String formatHostSuffix(List<String> hosts) {
        return hosts.isEmpty() ? "" : " on " + String.join(", ", hosts);
    }
}
