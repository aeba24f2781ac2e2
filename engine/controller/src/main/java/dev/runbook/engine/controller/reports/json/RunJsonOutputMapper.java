package dev.runbook.engine.controller.reports.json;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.controller.reports.FailureFormatter;
import dev.runbook.engine.controller.reports.FollowUpCommandSuggester;
import dev.runbook.engine.controller.reports.RunHistory;
import dev.runbook.engine.controller.reports.RunHistoryFormatter;
import dev.runbook.engine.runtime.execute.RevertPlanBuilder;
import dev.runbook.engine.runtime.execute.RunDecision;
import dev.runbook.engine.runtime.execute.RunOutcome;
import dev.runbook.engine.runtime.execute.UnknownOutcomeAction;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Converts the events, outcomes and journals of runs to JSON output lines. */
public final class RunJsonOutputMapper {
    private RunJsonOutputMapper() {}

    /**
     * Converts a journal event to a JSON output record. File contents are omitted, because they are needed only to
     * resume a run.
     */
    public static JsonOutputRecord of(RunEvent event) {
        return switch (event) {
            case RunEvent.RunBegan began ->
                new RunEventJsonOutput.RunBegan(
                        began.at(),
                        began.run(),
                        began.runbook(),
                        began.hosts(),
                        began.epoch(),
                        began.call().runbookFile(),
                        began.call().inventories(),
                        new TreeMap<>(began.call().inputs()),
                        began.call().runbookSha256());
            case RunEvent.RunPlanned planned ->
                new RunEventJsonOutput.RunPlanned(planned.at(), toRunSteps(planned.plan()));
            case RunEvent.StagePlanned staged ->
                new RunEventJsonOutput.StagePlanned(
                        staged.at(),
                        staged.plan().stages().getLast().kind(),
                        toRunSteps(staged.plan()),
                        toVerdicts(staged));
            case RunEvent.StepIntended step ->
                new RunEventJsonOutput.StepBegan(
                        step.at(), step.step() + 1, step.name(), step.type(), toHostActions(step.actions()));
            case RunEvent.StepsReleased released ->
                new RunEventJsonOutput.StepsReleased(released.at(), released.first() + 1, released.last() + 1);
            case RunEvent.StepsWithdrawn withdrawn ->
                new RunEventJsonOutput.StepsWithdrawn(withdrawn.at(), withdrawn.first() + 1);
            case RunEvent.ActionEnded ended ->
                new RunEventJsonOutput.ActionEnded(
                        ended.at(),
                        ended.step() + 1,
                        ended.host(),
                        ended.index() + 1,
                        toActionResultKind(ended.result()),
                        JsonOutputMapper.toSeconds(ended.result().took()),
                        ended.result().findFailure().map(JsonOutputMapper::of));
            case RunEvent.StepResumed resumed ->
                new RunEventJsonOutput.StepResumed(resumed.at(), resumed.step() + 1, toActionNumbers(resumed));
            case RunEvent.InDoubtResolved resolved ->
                new RunEventJsonOutput.InDoubtResolved(
                        resolved.at(),
                        resolved.step() + 1,
                        resolved.host(),
                        resolved.index() + 1,
                        resolved.status(),
                        resolved.by());
            case RunEvent.StepEnded ended -> new RunEventJsonOutput.StepEnded(ended.at(), ended.step() + 1);
            case RunEvent.CommitBegan commit -> new RunEventJsonOutput.CommitBegan(commit.at(), commit.step() + 1);
            case RunEvent.RunCommitted committed ->
                new RunEventJsonOutput.RunCommitted(committed.at(), committed.step() + 1);
            case RunEvent.RunFailed failed ->
                new RunEventJsonOutput.RunFailed(failed.at(), toFailureCause(failed.cause()), toVerdicts(failed));
            case RunEvent.RunResumed resumed -> new RunEventJsonOutput.RunResumed(resumed.at());
            case RunEvent.RollbackBegan began ->
                new RunEventJsonOutput.RollbackBegan(began.at(), toFailureCause(began.cause()));
            case RunEvent.StepUndoBegan undo ->
                new RunEventJsonOutput.StepUndoBegan(undo.at(), undo.step() + 1, undo.hosts());
            case RunEvent.UndoEnded ended ->
                new RunEventJsonOutput.UndoEnded(
                        ended.at(),
                        ended.step() + 1,
                        ended.host(),
                        ended.index() + 1,
                        toActionResultKind(ended.result()),
                        JsonOutputMapper.toSeconds(ended.result().took()),
                        ended.result().findFailure().map(JsonOutputMapper::of));
            case RunEvent.RetryBegan retry -> new RunEventJsonOutput.RetryBegan(retry.at(), retry.attempt());
            case RunEvent.RunEnded ended -> new RunEventJsonOutput.RunEnded(ended.at(), ended.ending());
        };
    }

    private static List<RunEventJsonOutput.RunStep> toRunSteps(RunPlan plan) {
        return plan.steps().stream()
                .map(step -> new RunEventJsonOutput.RunStep(
                        step.index() + 1, step.name(), step.type(), step.commits(), toHostActions(step.actions())))
                .toList();
    }

    private static List<RunEventJsonOutput.TaskVerdict> toVerdicts(RunEvent event) {
        return RunHistory.listVerdicts(event).stream()
                .map(verdict -> new RunEventJsonOutput.TaskVerdict(
                        verdict.step() + 1, verdict.host(), verdict.changed(), verdict.status()))
                .toList();
    }

    /** Returns the last JSON output record of a run, which describes its outcome. */
    public static RunJsonOutput.Outcome of(
            FollowUpCommandSuggester run,
            RunOutcome outcome,
            int exitCode,
            List<String> verifiedChecks,
            List<String> lockedHosts) {
        return new RunJsonOutput.Outcome(
                run.run(),
                toRunStatus(outcome, run.events()),
                exitCode,
                toFailureCause(outcome).map(RunJsonOutputMapper::toFailureCause),
                outcome.unresolvedActions().stream()
                        .map(left -> new RunJsonOutput.UnresolvedAction(
                                left.host(), left.step(), left.action(), JsonOutputMapper.of(left.failure())))
                        .toList(),
                outcome instanceof RunOutcome.DecisionRequiredOutcome(var inDoubt)
                        ? inDoubt.stream()
                                .map(RunJsonOutputMapper::convertInDoubtActionToJson)
                                .toList()
                        : List.of(),
                outcome.remainingChanges(),
                outcome.changedHosts(),
                verifiedChecks,
                run.isRunCommitted(),
                lockedHosts,
                run.suggestCommandsFor(outcome).stream()
                        .map(followUp -> followUp.command().toString())
                        .toList());
    }

    public static JsonOutputEnums.RunStatus toRunStatus(RunOutcome outcome, List<RunEvent> events) {
        return switch (outcome) {
            case RunOutcome.SuccessOutcome _
            when RevertPlanBuilder.isPartialRevert(events) -> JsonOutputEnums.RunStatus.PARTLY_APPLIED;
            case RunOutcome.LockLostOutcome _ -> JsonOutputEnums.RunStatus.TAKEN_OVER;
            case RunOutcome.DecisionRequiredOutcome _ -> JsonOutputEnums.RunStatus.UNDECIDED;
            case RunOutcome.NotStartedOutcome _ -> JsonOutputEnums.RunStatus.NOT_BEGUN;
            case RunOutcome _ -> toRunStatus(RunDecision.toExitState(outcome));
        };
    }

    private static Optional<RunEvent.StopCause> toFailureCause(RunOutcome outcome) {
        return switch (outcome) {
            case RunOutcome.ManualInterventionOutcome stuck -> Optional.of(stuck.cause());
            case RunOutcome.LockLostOutcome(var by) -> Optional.of(new RunEvent.StopCause.StopRequested(by));
            case RunOutcome _ -> FailureFormatter.findCause(outcome);
        };
    }

    private static RunJsonOutput.InDoubtAction convertInDoubtActionToJson(UnknownOutcomeAction action) {
        return new RunJsonOutput.InDoubtAction(
                action.host(),
                action.step() + 1,
                action.stepName(),
                action.program().describe());
    }

    /** Converts a run to the JSON output record that represents it in a list of runs. */
    public static RunJsonOutput.Run of(String run, List<RunEvent> events) {
        var began = RunHistory.findFirst(events, RunEvent.RunBegan.class);
        return new RunJsonOutput.Run(
                run,
                RunHistoryFormatter.findFinalRunState(events)
                        .map(RunJsonOutputMapper::toRunStatus)
                        .orElse(JsonOutputEnums.RunStatus.UNFINISHED),
                began.map(RunEvent.RunBegan::at),
                began.map(RunEvent.RunBegan::runbook),
                began.map(RunEvent.RunBegan::hosts).orElse(List.of()));
    }

    private static JsonOutputEnums.RunStatus toRunStatus(RunEvent.ExitState ending) {
        return switch (ending) {
            case SUCCEEDED -> JsonOutputEnums.RunStatus.SUCCEEDED;
            case ROLLED_BACK -> JsonOutputEnums.RunStatus.ROLLED_BACK;
            case PAUSED -> JsonOutputEnums.RunStatus.PAUSED;
            case PARTLY_APPLIED -> JsonOutputEnums.RunStatus.PARTLY_APPLIED;
            case STOPPED -> JsonOutputEnums.RunStatus.STOPPED;
            case STUCK -> JsonOutputEnums.RunStatus.STUCK;
            case INTERRUPTED -> JsonOutputEnums.RunStatus.INTERRUPTED;
        };
    }

    private static List<RunEventJsonOutput.HostActionNumbers> toActionNumbers(RunEvent.StepResumed resumed) {
        var hosts = new ArrayList<RunEventJsonOutput.HostActionNumbers>();
        resumed.actions()
                .forEach((host, indexes) -> hosts.add(new RunEventJsonOutput.HostActionNumbers(
                        host, indexes.stream().map(index -> index + 1).toList())));
        return hosts;
    }

    private static List<RunEventJsonOutput.HostActions> toHostActions(Map<String, List<Action>> actions) {
        var hosts = new ArrayList<RunEventJsonOutput.HostActions>();
        new TreeMap<>(actions)
                .forEach((host, each) -> hosts.add(new RunEventJsonOutput.HostActions(
                        host, each.stream().map(JsonOutputMapper::of).toList())));
        return hosts;
    }

    private static RunEventJsonOutput.FailureCause toFailureCause(RunEvent.StopCause cause) {
        return switch (cause) {
            case RunEvent.StopCause.ActionFailed failed ->
                new RunEventJsonOutput.FailureCause(
                        JsonOutputEnums.CauseKind.ACTION_FAILED,
                        OptionalInt.of(failed.step() + 1),
                        Optional.of(failed.stepName()),
                        Optional.of(failed.host()),
                        Optional.of(failed.action()),
                        JsonOutputMapper.of(failed.failure()));
            case RunEvent.StopCause.HostLost lost ->
                new RunEventJsonOutput.FailureCause(
                        JsonOutputEnums.CauseKind.HOST_LOST,
                        OptionalInt.of(lost.step() + 1),
                        Optional.of(lost.stepName()),
                        Optional.of(lost.host()),
                        Optional.empty(),
                        JsonOutputMapper.of(OperationFailure.of(lost.reason())));
            case RunEvent.StopCause.TaskFailed failed ->
                toCauseWithoutStep(JsonOutputEnums.CauseKind.TASK_FAILED, failed.host(), failed.describe());
            case RunEvent.StopCause.LoginFailed failed ->
                toCauseWithoutStep(
                        JsonOutputEnums.CauseKind.LOGIN_FAILED,
                        failed.reasons().keySet().stream().findFirst(),
                        failed.describe());
            case RunEvent.StopCause.StopRequested(var by) ->
                toCauseWithoutStep(JsonOutputEnums.CauseKind.REQUESTED, Optional.empty(), by);
        };
    }

    private static RunEventJsonOutput.FailureCause toCauseWithoutStep(
            JsonOutputEnums.CauseKind kind, Optional<String> host, String reason) {
        var failure = JsonOutputMapper.of(OperationFailure.of(reason));
        return new RunEventJsonOutput.FailureCause(
                kind, OptionalInt.empty(), Optional.empty(), host, Optional.empty(), failure);
    }

    private static JsonOutputEnums.ActionResultKind toActionResultKind(ActionResult result) {
        return switch (result) {
            case ActionResult.SuccessResult _ -> JsonOutputEnums.ActionResultKind.DONE;
            case ActionResult.UnchangedResult _ -> JsonOutputEnums.ActionResultKind.ALREADY_DONE;
            case ActionResult.PreconditionFailedResult _ -> JsonOutputEnums.ActionResultKind.REFUSED;
            case ActionResult.UndeliveredResult _, ActionResult.LockLostResult _ ->
                JsonOutputEnums.ActionResultKind.BARRED;
            case ActionResult.FailedResult _ -> JsonOutputEnums.ActionResultKind.FAILED;
            case ActionResult.UnknownOutcomeResult _ -> JsonOutputEnums.ActionResultKind.IN_DOUBT;
            case ActionResult.NotStartedResult _ -> JsonOutputEnums.ActionResultKind.NOT_BEGUN;
        };
    }
}
