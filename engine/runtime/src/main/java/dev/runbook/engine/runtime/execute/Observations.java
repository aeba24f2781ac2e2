package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.execute.RunCancellationSignal.CancellationMode;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one process has learned about a run, in addition to the journal. Every process begins without observations, so no
 * result of an earlier process counts.
 *
 * @param done the answers of {@link RunDecision} that this process has carried out
 * @param pass the progress through the steps, or empty before the first step of this process
 * @param interrupt what the operator has asked for with Ctrl-C
 * @param latest the newest result. A guard that has no objection, and most tasks, have no result.
 */
record Observations(
        String run, Set<RunDecision.Next> done, Optional<Pass> pass, CancellationMode interrupt, Result latest) {
    /**
     * The progress of a process through the steps. A pass ends with its stage.
     *
     * @param position the first step that may be next, apart from stale checks
     * @param staleSteps the finished checks that must run again, in ascending order
     * @param observed the guards that have been observed for the next step
     * @param isConfirmed whether the operator has confirmed the next step
     * @param repairs the failures so far, if the run can only go forward
     */
    record Pass(
            int position,
            List<Integer> staleSteps,
            Set<RunGuard> observed,
            boolean isConfirmed,
            Optional<RunOutcome.ManualInterventionOutcome> repairs) {
        Pass after(RunDecision.Next next, Result result) {
            if (next instanceof StepDecision.ObserveBefore(var guard, var _)) {
                var guards = new HashSet<>(observed);
                guards.add(guard);
                return new Pass(position, staleSteps, guards, isConfirmed, repairs);
            }
            if (next instanceof StepDecision.Confirm(var step, var stale)
                    && result instanceof Confirmed(var hasWaited)) {
                var due = new ArrayList<>(staleSteps);
                due.addAll(0, hasWaited ? stale : List.of());
                return new Pass(step.index(), due, observed, true, repairs);
            }
            if (next instanceof StepDecision.Perform(var steps, var _) && result instanceof Performed performed) {
                int last = steps.getLast().index();
                var due = staleSteps.stream().filter(index -> index > last).toList();
                return last < position
                        ? new Pass(position, due, observed, isConfirmed, performed.repairs())
                        : new Pass(last + 1, due, Set.of(), false, performed.repairs());
            }
            return this;
        }
    }

    sealed interface Result {}

    /** A result that {@link StepDecision} judges. */
    sealed interface StepResult extends Result {}

    record Nothing() implements Result {}

    /** The process has tried to lock {@code hostCount} hosts. */
    record Locked(RunLockManager.LockAcquisitionResult locks, int hostCount) implements Result {}

    /** The run must not start or continue. Nothing has been executed. */
    record Refused(List<RunOutcome.UnresolvedAction> reasons, boolean releasesLocks) implements Result {}

    /** The hosts know that steps follow. */
    record Ready() implements StepResult {}

    record PassBegun() implements StepResult {}

    /** {@code hasWaited} is false if the answer was given in advance. */
    record Confirmed(boolean hasWaited) implements StepResult {}

    /** The operator has said no, has interrupted the run, or has not answered in time. */
    record Declined(RunPlan.Step step) implements StepResult {}

    /** The steps that begin with {@code step} have run. {@code repairs} is that of the {@link Pass}. */
    record Performed(
            RunPlan.Step step, Optional<StopCause> failure, Optional<RunOutcome.ManualInterventionOutcome> repairs)
            implements StepResult {}

    /** The run cannot go on to its next step or stage. */
    record Obstructed(StopCause cause) implements StepResult {}

    /** The interpreter has planned a stage, which is not stored yet. */
    record StagePlanned(RunEvent.RunPlanned stage) implements StepResult {}

    /** This process cannot plan further tasks, but a later one may. */
    record CannotContinue(String reason) implements StepResult {}

    /** A host could not record the retry from a checkpoint. */
    record RetryRefused(RunOutcome.UnresolvedAction failure) implements Result {}

    /** The run must not go forward any more. */
    record RollbackDue(StopCause cause) implements Result {}

    /**
     * The run has failed. The event is not in the journal yet.
     *
     * @param isVerdict whether the interpreter has found the failure in the results of a finished stage
     */
    record Failed(RunEvent.RunFailed event, boolean isVerdict) implements Result {}

    /** The journal has the failure. */
    record FailureRecorded() implements Result {}

    /** The undo has ended. {@code isForced} says that the operator has forced an exit. */
    record Undone(StopCause cause, RollbackRunner.RollbackResult result, boolean isForced) implements Result {}

    /** The run is back at its last checkpoint, and new logins have been checked. */
    record AtCheckpoint(StopCause cause, boolean hasLockedOutHost) implements Result {}

    /** No further step can run in this process. */
    record Finished(RunOutcome outcome) implements Result {}

    record LockLost(String newOwner) implements Result {}

    /** The local journal cannot be written. The journal on {@code host} has the remaining progress. */
    record JournalUnwritable(String reason, String host) implements Result {}

    static Observations none(String run) {
        return new Observations(run, Set.of(), Optional.empty(), CancellationMode.NONE, new Nothing());
    }

    Observations after(RunDecision.Next next, Optional<Result> result) {
        var all = new HashSet<>(done);
        if (!(next instanceof StepDecision.Answer)) {
            all.add(next);
        }
        var newest = result.orElse(latest);
        var progress = next instanceof StepDecision.BeginPass(var firstStep, var staleSteps)
                ? Optional.of(new Pass(firstStep, staleSteps, Set.of(), false, Optional.empty()))
                : pass.map(earlier -> earlier.after(next, newest));
        return new Observations(run, all, progress, interrupt, newest);
    }

    /** Returns the state with a failure that the journal does not have yet. */
    RunState includeFailure(RunState journal) {
        return latest instanceof Failed(var event, var _) ? journal.applyEvent(event) : journal;
    }

    Observations with(Result result) {
        return new Observations(run, done, pass, interrupt, result);
    }

    Observations with(CancellationMode requested) {
        return new Observations(run, done, pass, requested, latest);
    }
}
