package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Effect;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.plan.HandlerTrigger;
import dev.runbook.engine.runtime.plan.HostPlan;
import dev.runbook.engine.runtime.plan.RollbackLimits;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The state of a run, computed by replaying its events. The same logic drives a live run and recovers from a journal
 * after a crash.
 *
 * @param steps the steps started so far, by index and in ascending order
 * @param finished the indexes of the steps that every host has finished
 * @param plan the plan, or empty if the run stopped before the plan was written
 * @param cause the reason why the run rolls back or stops
 * @param attempt identifies the current attempt. It starts at 1 and increases when the run is retried from a
 *     checkpoint.
 */
public record RunState(
        RunPhase phase,
        Map<Integer, StepState> steps,
        Set<Integer> finished,
        Optional<RunPlan> plan,
        Optional<StopCause> cause,
        long attempt,
        FailureLog failures) {
    /** The phase of a run. A run is not considered committed until every host has the commit record. */
    public enum RunPhase {
        NEW,
        FORWARD,
        COMMITTING,
        COMMITTED,
        /** A failure is recorded. The run finishes {@code always}, and then rolls back or stops. */
        FAILED,
        BACKWARD,
        /** The steps after the last checkpoint have been rolled back. */
        PAUSED,
        ENDED
    }

    public enum ActionStatus {
        /** The action was scheduled in the journal but has no result, so it may or may not have been executed. */
        IN_DOUBT,
        DONE,
        /** The effect of the action existed before this run, so a rollback does not undo it. */
        ALREADY_DONE,
        /** The action failed and may have had a partial effect. */
        FAILED,
        /** The action was never started, or the host rejected it before changing anything. */
        NOT_STARTED,
        UNDONE;

        /** Returns whether the action may have had an effect that has not been undone. */
        public boolean hasBegun() {
            return switch (this) {
                case DONE, FAILED, IN_DOUBT -> true;
                case ALREADY_DONE, NOT_STARTED, UNDONE -> false;
            };
        }

        /** Returns whether the run may have executed the action, even if it has since been undone. */
        public boolean hasEverBegun() {
            return hasBegun() || this == UNDONE;
        }

        /** Returns whether the action has had its effect, or has found it in place. */
        public boolean hasSucceeded() {
            return this == DONE || this == ALREADY_DONE;
        }

        /** Returns whether the action has begun without being known to have succeeded. */
        public boolean isUnresolved() {
            return this == FAILED || this == IN_DOUBT;
        }
    }

    public RunState {
        steps = toPersistent(steps);
        finished = toPersistent(finished);
    }

    /** Returns a map that is cheap to copy, because each event copies the state, and a run can have thousands of steps. */
    private static TreePMap<Integer, StepState> toPersistent(Map<Integer, StepState> steps) {
        return steps instanceof TreePMap<Integer, StepState> same ? same : TreePMap.from(steps);
    }

    private static TreePSet<Integer> toPersistent(Set<Integer> steps) {
        return steps instanceof TreePSet<Integer> same ? same : TreePSet.from(steps);
    }

    public static RunState initial() {
        return new RunState(RunPhase.NEW, Map.of(), Set.of(), Optional.empty(), Optional.empty(), 1, FailureLog.EMPTY);
    }

    public RunState applyEvent(RunEvent event) {
        return switch (event) {
            case RunEvent.RunBegan _ -> phase == RunPhase.NEW ? withPhase(RunPhase.FORWARD) : this;
            case RunEvent.RunPlanned planned -> withPlan(planned.plan());
            case RunEvent.StagePlanned staged ->
                (isStopped() ? toForwardState(attempt) : this)
                        .withPlan(plan.orElseThrow().append(staged.plan()));
            case RunEvent.StepIntended intended -> withStepStarted(intended);
            case RunEvent.StepsReleased released -> withStepRangeStarted(released);
            case RunEvent.StepsWithdrawn withdrawn -> withSteps(new TreeMap<>(steps).headMap(withdrawn.first()));
            case RunEvent.StepResumed resumed ->
                withStep(resumed.step(), step -> step.withActionsResumed(resumed.actions()))
                        .withStepFinished(resumed.step(), false);
            case RunEvent.ActionEnded ended ->
                withStep(
                        ended.step(),
                        step -> step.withStatus(ended.host(), ended.index(), toActionStatus(ended.result()))
                                .withFailureOf(ended.host(), ended.result()));
            case RunEvent.InDoubtResolved resolved ->
                withStep(
                        resolved.step(), step -> step.withStatus(resolved.host(), resolved.index(), resolved.status()));
            case RunEvent.StepEnded ended -> withStepFinished(ended.step(), true);
            // A run that is already committed stays committed when a second commit step starts.
            case RunEvent.CommitBegan _ -> phase == RunPhase.COMMITTED ? this : withPhase(RunPhase.COMMITTING);
            case RunEvent.RunCommitted committed ->
                withPhase(RunPhase.COMMITTED).withStepFinished(committed.step(), true);
            case RunEvent.RunFailed failed ->
                withCause(RunPhase.FAILED, failed.cause()).withFailures(failures.withFailure(failed));
            case RunEvent.RunResumed _ -> toForwardState(attempt);
            case RunEvent.RollbackBegan rollback -> withCause(RunPhase.BACKWARD, rollback.cause());
            case RunEvent.StepUndoBegan began -> withStep(began.step(), step -> step.withUndoStarted(began.hosts()));
            case RunEvent.UndoEnded ended ->
                withStep(ended.step(), step -> step.withUndoResult(ended.host(), ended.index(), ended.result()))
                        .withUndoNote(ended);
            case RunEvent.RetryBegan retry -> withSteps(keptSteps()).toForwardState(retry.attempt());
            case RunEvent.RunEnded ended ->
                // A run that was interrupted or needs manual intervention can still be resumed or rolled back, so its
                // phase does not change.
                switch (ended.ending()) {
                    case SUCCEEDED, ROLLED_BACK, PARTLY_APPLIED -> withPhase(RunPhase.ENDED);
                    case STOPPED ->
                        withPhase(RunPhase.ENDED).withFailures(failures.withStop(RollbackObstacle.find(this)));
                    case PAUSED -> toPausedState();
                    case STUCK, INTERRUPTED -> this;
                };
        };
    }

    /** Returns the state of a step that has started. */
    public StepState getStep(int number) {
        return Objects.requireNonNull(steps.get(number));
    }

    /** Returns the planned steps, or an empty list if the journal has no plan. */
    public List<RunPlan.Step> listPlannedSteps() {
        return plan.orElse(RunPlan.EMPTY).steps();
    }

    /** Returns whether the step is a handler that a host skips, because all notifying steps found nothing to change. */
    public boolean skipsHandler(RunPlan.Step handler, String host) {
        var triggers = handler.triggersOn(host);
        return !triggers.isEmpty() && triggers.stream().allMatch(this::hasChangedNothing);
    }

    /** Returns whether a finished step found nothing to change on a host, or skipped it. */
    public boolean hasChangedNothing(HandlerTrigger trigger) {
        var step = steps.get(trigger.step());
        if (step == null) {
            return false;
        }
        var actions = step.actionsOn(trigger.host());
        return IntStream.range(0, actions.size())
                .filter(index -> HostPlan.notifiesHandlers(actions.get(index)))
                .allMatch(index -> step.status(trigger.host(), index) == ActionStatus.ALREADY_DONE);
    }

    /** Returns the index of the run's last checkpoint. A checkpoint takes effect once its start is recorded. */
    public Optional<Integer> findLastCheckpoint() {
        return steps.entrySet().stream()
                .filter(step -> step.getValue().isCheckpoint())
                .map(Map.Entry::getKey)
                .max(Integer::compare);
    }

    /** Returns whether a command of the author has started on any host, so that an undo must destroy nothing. */
    public boolean hasRunCommand() {
        return hasStarted(steps, Effect.RunsAuthorCommand.class) || hasStarted(steps, Effect.HasNoUndo.class);
    }

    /** Returns whether a command without an undo has started since the last checkpoint, whatever its task reported. */
    public boolean hasRunCommandWithoutUndo() {
        return hasStarted(stepsAfterLastCheckpoint(), Effect.HasNoUndo.class);
    }

    private static boolean hasStarted(Map<Integer, StepState> steps, Class<? extends Effect> effect) {
        for (var step : steps.values()) {
            for (var host : step.actions().keySet()) {
                if (!step.hasFailedToStart(host)
                        && step.hasAction(
                                host, (action, status) -> status.hasEverBegun() && action.hasEffect(effect))) {
                    return true;
                }
            }
        }
        return false;
    }

    public NavigableMap<Integer, StepState> stepsAfterLastCheckpoint() {
        return new TreeMap<>(steps).tailMap(findLastCheckpoint().orElse(-1), false);
    }

    /** Returns the started steps that a rollback covers. See also {@link CleanupUndoFilter}. */
    public NavigableMap<Integer, StepState> undoableSteps() {
        return CleanupUndoFilter.apply(stepsAfterLastCheckpoint());
    }

    /** Returns whether the run has failed after a change without an undo, and has ended without undoing anything. */
    public boolean isStopped() {
        return failures.isStopped();
    }

    /** Returns whether the failed task of a stopped run can be repeated. */
    public boolean canResumeAfterStop() {
        return isStopped()
                && (plan.orElseThrow().hasLastStage()
                        || failures.current().getFirst().report().isRetriable());
    }

    /** Returns the first step that has yet to finish. */
    public Optional<RunPlan.Step> findNextStep() {
        for (var step : listPlannedSteps()) {
            if (!finished.contains(step.index()) && !plan.orElseThrow().isSuperseded(step.index())) {
                return Optional.of(step);
            }
        }
        return Optional.empty();
    }

    /** Returns whether the run may pause at its last checkpoint, because no stage rests on the results of later steps. */
    public boolean canRetryFromCheckpoint() {
        int checkpoint = findLastCheckpoint().orElse(-1);
        return plan.isPresent()
                && plan.get().hasLastStage()
                && checkpoint >= plan.get().stages().getLast().firstStep()
                && !plan.get().steps().get(checkpoint).roles().contains(RollbackLimits.ADDED_CHECKPOINT);
    }

    /** Returns the started steps that a rollback does not undo. */
    public NavigableMap<Integer, StepState> keptSteps() {
        return new TreeMap<>(steps).headMap(findLastCheckpoint().orElse(-1), true);
    }

    /**
     * Returns the position in the results file from which the interpreter continues. That is the position of its last
     * answer in the journal, except that a stopped run goes back to its failure.
     */
    public long resultsLength() {
        if (plan.isEmpty()) {
            return 0;
        }
        if (isStopped() && !plan.get().hasLastStage()) {
            return failures.current().getFirst().report().resultsLength();
        }
        if (failures.current().isEmpty() || isStopped() || isInCleanupStage()) {
            return plan.get().stages().getLast().resultsLength();
        }
        return failures.current().getLast().report().resultsLength();
    }

    /** Returns whether a cleanup stage has been planned since the interpreter last reported a failure. */
    public boolean isInCleanupStage() {
        return !failures.current().isEmpty()
                && plan.orElseThrow().stages().size()
                        > failures.current().getLast().stageCount();
    }

    /** Returns the newest verdict for each step and host that has one, by step index and host. */
    public Map<Integer, Map<String, StepVerdict>> collectVerdicts() {
        return collectVerdicts(List.of());
    }

    /** Like {@link #collectVerdicts()}, with further verdicts that the journal does not have yet. */
    public Map<Integer, Map<String, StepVerdict>> collectVerdicts(List<StepVerdict> newVerdicts) {
        var all = new ArrayList<StepVerdict>();
        plan.ifPresent(known -> known.stages().forEach(stage -> all.addAll(stage.verdicts())));
        all.addAll(failures.verdicts());
        all.addAll(newVerdicts);
        var newest = new HashMap<Integer, Map<String, StepVerdict>>();
        for (var verdict : all) {
            newest.computeIfAbsent(verdict.step(), _ -> new HashMap<>()).put(verdict.host(), verdict);
        }
        return newest;
    }

    public RunState withSteps(Map<Integer, StepState> next) {
        return new RunState(phase, next, finished, plan, cause, attempt, failures);
    }

    private RunState withPlan(RunPlan next) {
        return new RunState(phase, steps, finished, Optional.of(next), cause, attempt, failures);
    }

    private RunState withCause(RunPhase next, StopCause reason) {
        return new RunState(next, steps, finished, plan, Optional.of(reason), attempt, failures);
    }

    private RunState withFailures(FailureLog next) {
        return new RunState(phase, steps, finished, plan, cause, attempt, next);
    }

    private RunState withUndoNote(RunEvent.UndoEnded ended) {
        if (ended.result() instanceof ActionResult.SuccessResult success
                && success.note().isPresent()) {
            return withFailures(
                    failures.withUndoNote(ended.host(), success.note().get()));
        }
        return this;
    }

    private RunState toForwardState(long nextAttempt) {
        return new RunState(
                RunPhase.FORWARD,
                steps,
                finished,
                plan,
                Optional.empty(),
                nextAttempt,
                failures.withoutCurrentFailure());
    }

    private RunState toPausedState() {
        var stillFinished = new HashSet<>(finished);
        stillFinished.retainAll(keptSteps().keySet());
        return new RunState(RunPhase.PAUSED, steps, stillFinished, plan, cause, attempt, failures);
    }

    private RunState withPhase(RunPhase next) {
        return new RunState(next, steps, finished, plan, cause, attempt, failures);
    }

    private RunState withStepFinished(int step, boolean isFinished) {
        var next = isFinished
                ? toPersistent(finished).plus(step)
                : toPersistent(finished).minus(step);
        return new RunState(phase, steps, next, plan, cause, attempt, failures);
    }

    private RunState withStepStarted(RunEvent.StepIntended intended) {
        return withStep(intended.step(), StepState.fromWriteAheadEvent(intended));
    }

    private RunState withStep(int step, StepState state) {
        return withSteps(toPersistent(steps).plus(step, state));
    }

    /** Marks all steps in the event's range as started, because any host may have started any of them. */
    private RunState withStepRangeStarted(RunEvent.StepsReleased released) {
        var next = this;
        for (var step : plan.orElseThrow().steps().subList(released.first(), released.last() + 1)) {
            next = next.withStepStarted(step.toWriteAheadEvent(released.at()));
        }
        return next;
    }

    private RunState withStep(int step, UnaryOperator<StepState> change) {
        var before = steps.get(step);
        return before == null ? this : withStep(step, change.apply(before));
    }

    private static ActionStatus toActionStatus(ActionResult result) {
        return switch (result) {
            case ActionResult.SuccessResult _ -> ActionStatus.DONE;
            case ActionResult.UnchangedResult _ -> ActionStatus.ALREADY_DONE;
            case ActionResult.PreconditionFailedResult _ -> ActionStatus.NOT_STARTED;
            case ActionResult.UndeliveredResult _ -> ActionStatus.NOT_STARTED;
            case ActionResult.NotStartedResult _ -> ActionStatus.NOT_STARTED;
            case ActionResult.FailedResult _ -> ActionStatus.FAILED;
            case ActionResult.UnknownOutcomeResult _, ActionResult.LockLostResult _ -> ActionStatus.IN_DOUBT;
        };
    }

    /** Refers to a step that has started, in the words of {@link RunPlan.Step#describe}. */
    public String describeStep(int number) {
        return plan().map(known -> known.steps().get(number).describe())
                .orElseGet(() -> "step " + (number + 1) + " (" + getStep(number).name() + ")");
    }

    /** Returns where a step is, see {@link RunPlan.Step#describePosition}. */
    public String describePosition(int number) {
        return plan().map(known -> known.steps().get(number).describePosition()).orElse("step " + (number + 1));
    }
}
