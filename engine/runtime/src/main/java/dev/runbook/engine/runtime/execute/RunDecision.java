package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.ExitState;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.RunPhase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides what a process does next with a run. The decision is a pure function of the journal, the observations of the
 * process and the operator's intent. {@link RunExecutor} carries out each answer, and then asks again.
 *
 * <p>The events of the journal set the phase. A run goes from {@code NEW} through {@code FORWARD} and {@code COMMITTING} to
 * {@code COMMITTED}, or through {@code FAILED} to {@code BACKWARD}. The endings {@code STUCK} and {@code INTERRUPTED} keep
 * the phase, {@code PAUSED} is a phase too, and every other ending leads to {@code ENDED}. A change without an undo is a
 * {@link RollbackObstacle}. The run then ends as {@code STOPPED}, and accepts a resume if its failed task can be repeated.
 */
public record RunDecision(RunState journal, Observations seen, RunIntent intent) {
    /** What a process does with a run if every guard passes and no step fails. */
    enum Course {
        NEW_RUN,
        /** Continues a run that an earlier process has left before the commit. */
        FORWARD,
        AFTER_COMMIT,
        /** Repeats the failed task of a run that has stopped, because it could not roll back. */
        AFTER_STOP,
        /** Repeats the steps after the checkpoint of a paused run. */
        RETRY,
        BACKWARD,
        /** See {@link RunIntent.Close}. */
        CLOSING;

        /** A lost host prevents neither the rollback of the other hosts nor the end of a committed run. */
        boolean needsEveryHost() {
            return switch (this) {
                case NEW_RUN, FORWARD, AFTER_STOP, RETRY -> true;
                case AFTER_COMMIT, BACKWARD, CLOSING -> false;
            };
        }
    }

    /** What a failure of a step leads to. */
    enum StepMode {
        /** The run rolls back, or stops if it cannot. */
        REVERSIBLE,
        /** The run goes on without the host. A resume repeats the step there. */
        COMMITTED,
        /** The tasks of {@code always} go on without the host, and the failure is final. */
        CLEANUP
    }

    sealed interface Next
            permits Task,
                    Observe,
                    ReportFailure,
                    RecordFailure,
                    Undo,
                    CheckLogins,
                    Archive,
                    Note,
                    End,
                    StepDecision.Answer {}

    enum Task implements Next {
        /** Writes the first record of the journal. */
        BEGIN,
        LOCK,
        /** Stores the plan on the hosts, and then in the journal. */
        STORE_PLAN,
        /** Adds the results to the journal that only the hosts or the operator know. */
        RECONCILE,
        ANNOUNCE_RESUME,
        ANNOUNCE_RETRY,
        /** Records the versions of the files that the remaining steps rely on. */
        RECORD_VERSIONS,
        /** Records the files that somebody has edited, which a retry from the checkpoint must know. */
        REMEMBER_EDITS
    }

    record Observe(RunGuard guard) implements Next {}

    /** Tells the interpreter that the run goes no further, and receives its report. */
    record ReportFailure(StopCause cause) implements Next {}

    record RecordFailure(RunEvent.RunFailed event) implements Next {}

    /**
     * Undoes the steps since the last checkpoint.
     *
     * @param notifiesHosts whether the hosts record the rollback even if all of them are locked
     */
    record Undo(StopCause cause, boolean notifiesHosts) implements Next {}

    /** Checks new logins, before a run that is back at its checkpoint pauses or ends. */
    record CheckLogins(StopCause cause) implements Next {}

    /** Tidies up what the steps from {@code from} to {@code to}, exclusive, have retained for a rollback. */
    record Archive(int from, int to) implements Next {}

    /** Appends a note to the journal of each host. If no host gets it, a later controller comes to the same decision. */
    record Note(String text) implements Next {}

    /**
     * Ends the process.
     *
     * @param ending what the journal records, or empty if the run stays as the process has found it
     * @param releasesLocks whether the process asks the hosts to release their locks. A lost host keeps its lock.
     */
    record End(RunOutcome outcome, boolean checksLogins, Optional<ExitState> ending, boolean releasesLocks)
            implements Next {}

    /** Returns the course for an intent, or empty if the state of the run does not accept that intent. */
    static Optional<Course> findCourse(RunState journal, RunIntent intent) {
        var phase = journal.phase();
        return switch (intent) {
            case RunIntent.Apply _ -> Optional.of(Course.NEW_RUN);
            case RunIntent.Close _ -> Optional.of(Course.CLOSING).filter(_ -> phase == RunPhase.COMMITTED);
            case RunIntent.RollBack _ ->
                Optional.of(Course.BACKWARD).filter(_ -> phase != RunPhase.COMMITTED && phase != RunPhase.ENDED);
            case RunIntent.Resume _ ->
                switch (phase) {
                    // Without a plan in the journal, no action has run.
                    case NEW, FORWARD, COMMITTING ->
                        Optional.of(journal.plan().isPresent() ? Course.FORWARD : Course.BACKWARD);
                    case COMMITTED -> Optional.of(Course.AFTER_COMMIT);
                    case FAILED, BACKWARD -> Optional.of(Course.BACKWARD);
                    case PAUSED -> Optional.of(Course.RETRY);
                    case ENDED -> Optional.of(Course.AFTER_STOP).filter(_ -> journal.canResumeAfterStop());
                };
        };
    }

    /** Returns whether the journal or the command already implies a rollback, so that a host may have recorded one. */
    static boolean knowsOfRollback(RunState journal, RunIntent intent) {
        return intent instanceof RunIntent.RollBack || journal.cause().isPresent();
    }

    /** Returns the operator's answers that apply. A retry repeats every step after the checkpoint, whatever they say. */
    static List<UnknownOutcomeAction.UserDecision> listDecisions(RunState journal, RunIntent intent) {
        return findCourse(journal, intent).equals(Optional.of(Course.RETRY)) ? List.of() : intent.decisions();
    }

    static StepMode findStepMode(RunState journal) {
        return switch (journal.phase()) {
            case NEW, FORWARD, COMMITTING, BACKWARD, PAUSED, ENDED -> StepMode.REVERSIBLE;
            case COMMITTED -> StepMode.COMMITTED;
            case FAILED -> StepMode.CLEANUP;
        };
    }

    /** Returns whether the first Ctrl-C cancels the running actions. It cancels neither a rollback nor a commit. */
    static boolean canCancelActions(RunState journal) {
        return journal.phase() == RunPhase.FORWARD;
    }

    /** @throws IllegalStateException if the process has only just started, and {@link #findCourse} is empty */
    static Next decide(RunState journal, Observations seen, RunIntent intent) {
        return new RunDecision(journal, seen, intent).decide();
    }

    private Next decide() {
        return switch (seen.latest()) {
            case Observations.Nothing _ -> enter();
            case Observations.Locked locked -> refuseWithoutLocks(locked).orElseGet(this::enter);
            case Observations.Refused(var reasons, var releasesLocks) -> refuse(reasons, releasesLocks);
            case Observations.StepResult result -> createStepDecision().decide(result);
            case Observations.RetryRefused(var failure) -> {
                int checkpoint = journal.findLastCheckpoint().orElseThrow();
                var step = listSteps().get(checkpoint).name();
                // Nothing has run since the checkpoint, so the run pauses there again.
                yield new CheckLogins(new StopCause.HostLost(
                        checkpoint, step, failure.host(), failure.failure().summary()));
            }
            case Observations.RollbackDue(var cause) -> turnBack(cause);
            case Observations.Failed(var event, var isVerdict) -> handleFailure(event, isVerdict);
            case Observations.FailureRecorded _ -> rollBackOrStop();
            case Observations.Undone undone -> finishRollback(undone);
            case Observations.AtCheckpoint at -> pauseOrEnd(at);
            case Observations.Finished(RunOutcome.NotStartedOutcome(var reasons)) -> refuse(reasons, false);
            case Observations.Finished(var outcome) -> end(outcome);
            case Observations.LockLost(var newOwner) -> leave(new RunOutcome.LockLostOutcome(newOwner), false);
            case Observations.JournalUnwritable failure -> leaveWithoutJournal(failure);
        };
    }

    private StepDecision createStepDecision() {
        return new StepDecision(this, journal, seen, findStepMode(journal));
    }

    Course getCourse() {
        return findCourse(journal, intent)
                .orElseThrow(() -> new IllegalStateException("run " + seen.run() + " is "
                        + journal.phase().name().toLowerCase(Locale.ROOT) + ", so it does not accept this command"));
    }

    /** No step runs and nothing is undone until every guard of the course has been observed. */
    private Next enter() {
        var course = getCourse();
        var sequence = new ArrayList<Next>();
        if (course == Course.NEW_RUN) {
            sequence.add(Task.BEGIN);
        }
        sequence.addAll(listGuards(RunGuard.Moment.BEFORE_LOCKING, course));
        sequence.add(Task.LOCK);
        sequence.addAll(listGuards(RunGuard.Moment.AFTER_LOCKING, course));
        if (course != Course.NEW_RUN) {
            sequence.add(Task.RECONCILE);
        }
        sequence.addAll(listGuards(RunGuard.Moment.AFTER_RECONCILING, course));
        return findUndone(sequence).orElseGet(() -> switch (course) {
            case NEW_RUN -> Task.STORE_PLAN;
            case FORWARD, AFTER_COMMIT -> createStepDecision().beginPass();
            case AFTER_STOP -> Task.ANNOUNCE_RESUME;
            case RETRY -> Task.ANNOUNCE_RETRY;
            case CLOSING -> new StepDecision.BeginPass(0, List.of());
            case BACKWARD ->
                turnBack(
                        intent instanceof RunIntent.RollBack requested
                                ? requested.cause()
                                : journal.cause()
                                        .orElse(
                                                new StopCause.StopRequested(
                                                        "the runbook process exited before the plan was written to the journal")));
        });
    }

    private static List<Next> listGuards(RunGuard.Moment moment, Course course) {
        return RunGuard.list(moment, course).stream().<Next>map(Observe::new).toList();
    }

    private Optional<Next> findUndone(List<Next> sequence) {
        return sequence.stream().filter(next -> !seen.done().contains(next)).findFirst();
    }

    private Optional<Next> refuseWithoutLocks(Observations.Locked locked) {
        var locks = locked.locks();
        boolean canUseOtherHosts =
                locks.rejected().isEmpty() && locks.unavailable().size() < locked.hostCount();
        if (locks.allFailures().isEmpty() || (canUseOtherHosts && !getCourse().needsEveryHost())) {
            return Optional.empty();
        }
        if (getCourse() == Course.NEW_RUN) {
            // A new run that lacks a lock has already released the others.
            return Optional.of(new End(
                    new RunOutcome.NotStartedOutcome(locks.allFailures()),
                    false,
                    Optional.of(ExitState.ROLLED_BACK),
                    false));
        }
        boolean canRollBack = canUseOtherHosts && RollbackObstacle.find(journal).isEmpty();
        return Optional.of(refuse(
                canRollBack
                        ? locks.unavailable().stream()
                                .map(this::addRollbackHint)
                                .toList()
                        : locks.allFailures(),
                false));
    }

    private RunOutcome.UnresolvedAction addRollbackHint(RunOutcome.UnresolvedAction unavailable) {
        return new RunOutcome.UnresolvedAction(
                unavailable.host(),
                unavailable.step(),
                unavailable.action(),
                unavailable.failure().summary()
                        + ". The run needs every host to continue. To roll back the other hosts instead, run "
                        + SuggestedCommand.of("rollback", seen.run()).inBackticks());
    }

    /** A refusal ends a new run, and leaves any other run in the state in which the process has found it. */
    private Next refuse(List<RunOutcome.UnresolvedAction> reasons, boolean releasesLocks) {
        var refusal = new RunOutcome.NotStartedOutcome(reasons);
        return intent instanceof RunIntent.Apply || journal.isStopped()
                ? end(refusal)
                : leave(refusal, releasesLocks || journal.phase() == RunPhase.COMMITTED);
    }

    /** Takes back a run that an earlier process has left. */
    private Next turnBack(StopCause cause) {
        if (mayPause()
                && journal.findLastCheckpoint().isPresent()
                && !seen.done().contains(Task.REMEMBER_EDITS)) {
            return Task.REMEMBER_EDITS;
        }
        return switch (journal.phase()) {
            case PAUSED -> new CheckLogins(cause);
            case BACKWARD -> undo(cause);
            case FAILED -> rollBackOrStop();
            case NEW, FORWARD, COMMITTING -> new ReportFailure(cause);
            case COMMITTED, ENDED -> throw new IllegalStateException("run " + seen.run() + " can only go forward");
        };
    }

    /** An operator who asks for a rollback wants the run to end. */
    private boolean mayPause() {
        return !(intent instanceof RunIntent.RollBack);
    }

    private Next handleFailure(RunEvent.RunFailed event, boolean isVerdict) {
        boolean staysUnfinished = seen.interrupt() == RunCancellationSignal.CancellationMode.STOP_NOW
                || (!listSteps().isEmpty() && !listSteps().getLast().rollsBack());
        if (isVerdict && staysUnfinished && !journal.isStopped()) {
            return end(new RunOutcome.InterruptedOutcome(event.cause()));
        }
        if (RollbackObstacle.find(journal.applyEvent(event)).isPresent()) {
            return new RecordFailure(event);
        }
        // Without an interpreter, the start of the rollback says everything that the event would say.
        return findUndone(listGuards(RunGuard.Moment.BEFORE_ROLLBACK, getCourse()))
                .orElseGet(() -> event.report().resultsLength() == 0 ? undo(event.cause()) : new RecordFailure(event));
    }

    /** Runs {@code always}, and then makes the one decision of a failed run. */
    private Next rollBackOrStop() {
        if (journal.failures().current().getLast().report().awaitsCleanup()) {
            // Without the note, a takeover would take a cleanup stage that only some hosts have for tampering.
            return findUndone(List.of(new Note(RunProgressJournalEntries.FAILED)))
                    .orElseGet(() -> journal.isInCleanupStage()
                            ? createStepDecision().beginPass()
                            : new StepDecision.PlanCleanup(Optional.empty()));
        }
        if (RollbackObstacle.find(journal).isEmpty()) {
            return undo(journal.cause().orElseThrow());
        }
        var started = new Archive(0, Collections.max(journal.steps().keySet()) + 1);
        return findUndone(List.of(started, new Note(RunProgressJournalEntries.STOPPED)))
                .orElseGet(() -> end(RunOutcome.StoppedOutcome.of(journal)));
    }

    private Next undo(StopCause cause) {
        // A host that was lost during the commit may have stored its commit record, which must no longer count.
        boolean mayHaveCommitRecord = journal.phase() == RunPhase.COMMITTING || journal.phase() == RunPhase.FAILED;
        return new Undo(
                cause,
                mayHaveCommitRecord
                        || journal.undoableSteps().values().stream()
                                .anyMatch(step ->
                                        RunProgressJournalEntries.shouldRecordStepStartOnAllHosts(step.roles())));
    }

    private Next finishRollback(Observations.Undone undone) {
        var cause = undone.cause();
        var result = undone.result();
        if (!result.isComplete()) {
            return end(
                    undone.isForced()
                            ? new RunOutcome.InterruptedOutcome(cause)
                            : new RunOutcome.ManualInterventionOutcome(
                                    cause, false, result.unresolvedActions(), result.unreachable()));
        }
        var cleanup = new Archive(
                journal.plan().map(RunPlan::countForwardSteps).orElse(0),
                listSteps().size());
        if (cleanup.from() < cleanup.to() && !seen.done().contains(cleanup)) {
            return cleanup;
        }
        return journal.findLastCheckpoint().isPresent()
                ? new CheckLogins(cause)
                : end(RunOutcome.RolledBackOutcome.of(cause, journal));
    }

    private Next pauseOrEnd(Observations.AtCheckpoint at) {
        // A paused run could not be resumed without a login, and only a run that has ended can be reverted.
        boolean pauses = mayPause() && journal.canRetryFromCheckpoint() && !at.hasLockedOutHost();
        var kept = new Archive(0, journal.findLastCheckpoint().orElseThrow() + 1);
        return findUndone(List.of(
                        kept,
                        new Note(pauses ? RunProgressJournalEntries.PAUSED : RunProgressJournalEntries.PARTLY_APPLIED)))
                .orElseGet(() -> end(RunOutcome.CheckpointOutcome.of(at.cause(), journal, pauses)));
    }

    Next end(RunOutcome outcome) {
        // The hosts have recorded a resume, but the run is still stopped.
        var stillStopped = new Note(RunProgressJournalEntries.STOPPED);
        if (journal.isStopped()
                && seen.done().contains(Task.ANNOUNCE_RESUME)
                && !seen.done().contains(stillStopped)) {
            return stillStopped;
        }
        var ending = journal.isStopped() ? ExitState.STOPPED : toExitState(outcome);
        boolean hasFailed = !(outcome instanceof RunOutcome.SuccessOutcome
                || outcome instanceof RunOutcome.NotStartedOutcome
                || outcome instanceof RunOutcome.DecisionRequiredOutcome);
        // An unfinished run keeps its locks so that no other run can start. A committed run always releases them,
        // because the hosts would otherwise stay locked permanently and block a new restore.
        var phase =
                journal.applyEvent(new RunEvent.RunEnded(Instant.EPOCH, ending)).phase();
        return new End(outcome, hasFailed, Optional.of(ending), phase == RunPhase.ENDED || phase == RunPhase.COMMITTED);
    }

    public static ExitState toExitState(RunOutcome outcome) {
        return switch (outcome) {
            case RunOutcome.SuccessOutcome _ -> ExitState.SUCCEEDED;
            case RunOutcome.RolledBackOutcome _, RunOutcome.NotStartedOutcome _ -> ExitState.ROLLED_BACK;
            case RunOutcome.CheckpointOutcome stopped -> stopped.paused() ? ExitState.PAUSED : ExitState.PARTLY_APPLIED;
            case RunOutcome.StoppedOutcome _ -> ExitState.STOPPED;
            case RunOutcome.ManualInterventionOutcome _, RunOutcome.DecisionRequiredOutcome _ -> ExitState.STUCK;
            case RunOutcome.InterruptedOutcome _, RunOutcome.LockLostOutcome _ -> ExitState.INTERRUPTED;
        };
    }

    private static Next leave(RunOutcome outcome, boolean releasesLocks) {
        return new End(outcome, false, Optional.empty(), releasesLocks);
    }

    private Next leaveWithoutJournal(Observations.JournalUnwritable failure) {
        if (journal.plan().isPresent()) {
            var cause = new StopCause.StopRequested(
                    failure.reason() + "; free up disk space first, or continue on another machine with "
                            + SuggestedCommand.formatFromNodeOptions(failure.host()));
            return leave(new RunOutcome.InterruptedOutcome(cause), false);
        }
        // No action runs before the plan is in the journal, so the locks can be released.
        var reason = new RunOutcome.UnresolvedAction("this machine", "journal", "write the journal", failure.reason());
        return leave(new RunOutcome.NotStartedOutcome(List.of(reason)), true);
    }

    private List<RunPlan.Step> listSteps() {
        return journal.plan().map(RunPlan::steps).orElse(List.of());
    }

    // Other classes ask the following questions instead of looking at the phase of a run.

    /** Returns whether the run accepts {@code resume}. A guard may still object once it has observed the hosts. */
    public static boolean acceptsResume(RunState journal) {
        return findCourseOfResume(journal).isPresent();
    }

    /** Returns whether the run accepts {@code rollback}. A guard may still object once it has observed the hosts. */
    public static boolean acceptsRollback(RunState journal) {
        var rollback = new RunIntent.RollBack(new StopCause.StopRequested("the operator"), List.of(), false);
        return findCourse(journal, rollback).isPresent();
    }

    /** Returns whether the run has work left that only a resume can finish, because it has passed its commit. */
    public static boolean mustGoForward(RunState journal) {
        return findCourse(journal, new RunIntent.Close()).isPresent();
    }

    /** Returns whether the run needs a further command, and so may hold locks. A stopped run needs none. */
    public static boolean isUnfinished(RunState journal) {
        return acceptsRollback(journal) || mustGoForward(journal);
    }

    /** Returns whether a resume would execute further tasks. */
    public static boolean resumesForward(RunState journal) {
        return findCourseOfResume(journal)
                .filter(course -> course != Course.BACKWARD)
                .isPresent();
    }

    /** Returns whether a resume would continue a rollback that has already begun. */
    public static boolean resumesRollback(RunState journal) {
        return journal.phase() == RunPhase.BACKWARD;
    }

    /** Returns whether a resume would repeat every step after the last checkpoint. */
    public static boolean resumesFromCheckpoint(RunState journal) {
        return journal.phase() == RunPhase.PAUSED;
    }

    /** Returns the reason why a rollback would stop the run instead. A rollback that has begun is never questioned. */
    public static Optional<RollbackObstacle> findReasonToStop(RunState journal) {
        return resumesRollback(journal) || resumesFromCheckpoint(journal)
                ? Optional.empty()
                : RollbackObstacle.find(journal);
    }

    /** Returns how a run has ended, if its hosts report only that it has. */
    public static ExitState inferEnding(RunState journal) {
        if (journal.cause().isEmpty()) {
            return ExitState.SUCCEEDED;
        }
        if (findReasonToStop(journal).isPresent()) {
            return ExitState.STOPPED;
        }
        return journal.findLastCheckpoint().isPresent() ? ExitState.PARTLY_APPLIED : ExitState.ROLLED_BACK;
    }

    private static Optional<Course> findCourseOfResume(RunState journal) {
        return findCourse(journal, new RunIntent.Resume(List.of()));
    }
}
