package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.execute.RunDecision.Course;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * A check that can keep a process from starting, continuing or rolling back a run. To add one, add a row to {@link
 * #TABLE}, and regenerate docs/reference/guards.md with {@code RunDecisionTest}.
 *
 * @param observes the objection, as a sentence for the reference
 */
record RunGuard(String name, Moment moment, Set<Course> courses, String observes, Check check) {
    /** All guards. Guards with the same {@link Moment} are checked in the order of this list. */
    static final List<RunGuard> TABLE = List.of(
            new RunGuard(
                    "remaining stages",
                    Moment.BEFORE_LOCKING,
                    EnumSet.of(Course.FORWARD),
                    "This controller cannot plan the remaining tasks.",
                    new Refuses(
                            false,
                            (run, _) -> run.stages.findObstacle().stream()
                                    .map(reason -> reason + ". To end the run, use "
                                            + SuggestedCommand.of("rollback", run.claim.run())
                                                    .inBackticks())
                                    .flatMap(reason -> RunOutcome.NotStartedOutcome.ofResume(reason).reasons().stream())
                                    .toList())),
            new RunGuard(
                    "stale plan",
                    Moment.AFTER_LOCKING,
                    EnumSet.of(Course.NEW_RUN),
                    "A host no longer matches the plan.",
                    new Refuses(true, (run, _) -> run.findDifferencesFromPlan())),
            new RunGuard(
                    "other controller",
                    Moment.AFTER_LOCKING,
                    EnumSet.complementOf(EnumSet.of(Course.NEW_RUN)),
                    "Another controller has continued the run.",
                    new Refuses(true, (run, _) -> run.locks.findHostsWithNewerEpoch(run.readJournals()))),
            // A committed run is exempt, because it releases its locks on purpose and has no other way to finish.
            new RunGuard(
                    "later conflict",
                    Moment.AFTER_LOCKING,
                    EnumSet.of(Course.FORWARD, Course.RETRY),
                    "A later run has changed a path of this run.",
                    new Refuses(
                            true,
                            (run, state) -> run.createLaterRunGuard(state)
                                    .findConflicts(run.readJournals().keySet(), false))),
            new RunGuard(
                    "later conflict with undo",
                    Moment.AFTER_LOCKING,
                    EnumSet.of(Course.BACKWARD),
                    "A later run has changed a path that the rollback would restore.",
                    new Refuses(
                            true,
                            (run, state) ->
                                    run.createLaterRunGuard(state).findConflicts(run.listHostsToUndo(state), true))),
            new RunGuard(
                    "later change",
                    Moment.AFTER_LOCKING,
                    EnumSet.of(Course.AFTER_STOP),
                    "A later run has changed a host in any way, or the files of this run are gone.",
                    new Refuses(
                            true,
                            (run, state) -> run.createLaterRunGuard(state)
                                    .findLaterChanges(run.readJournals().keySet()))),
            // A committed run goes only forward, and a host does not repeat an action that it has recorded.
            new RunGuard(
                    "host ahead",
                    Moment.AFTER_LOCKING,
                    EnumSet.of(Course.FORWARD),
                    "A host has recorded a step or a failure that the journal lacks.",
                    new Refuses(false, (run, state) -> run.findHostsAheadOf(state, false))),
            new RunGuard(
                    "host ahead of undo",
                    Moment.AFTER_LOCKING,
                    EnumSet.of(Course.RETRY, Course.BACKWARD),
                    "A host has recorded a change that the journal lacks.",
                    new Refuses(
                            false,
                            (run, state) ->
                                    run.findHostsAheadOf(state, RunDecision.knowsOfRollback(state, run.intent)))),
            new RunGuard(
                    "reboot",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.FORWARD),
                    "A host that has something to undo has rebooted during the run, and a rollback is still possible.",
                    new RollsBack((run, state) -> run.reconciler()
                            .findRebootedHost(state)
                            .filter(_ -> new RollbackPrecheck(run.fleet).canRollBack(state)))),
            new RunGuard(
                    "sudo log",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.FORWARD, Course.AFTER_STOP, Course.RETRY),
                    "The remaining steps would write confidential or large data to sudo's I/O log, and nobody has accepted that.",
                    new Refuses(
                            false,
                            (run, state) ->
                                    new SessionCheck(run.fleet).findRefusalsOfResume(state, run.listAvailableHosts()))),
            new RunGuard(
                    "unknown outcome",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.FORWARD, Course.AFTER_COMMIT, Course.AFTER_STOP),
                    "Nobody knows whether a command has completed, and it is not safe to repeat.",
                    new Asks((run, _) -> run.stages.findUndecidedCommands())),
            new RunGuard(
                    "edited file",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.FORWARD, Course.AFTER_COMMIT, Course.AFTER_STOP, Course.RETRY),
                    "Somebody has edited a file that the remaining steps rely on.",
                    new Refuses(
                            false, (run, _) -> run.createEditedFileGuard().findEditedFiles(run.listAvailableHosts()))),
            new RunGuard(
                    "released service",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.FORWARD, Course.RETRY),
                    "Somebody has started a service that the run had stopped, and stopping it again has failed.",
                    new Interrupts((run, state) -> new ServiceHolds(run.fleet, state, /* rollsBack= */ false)
                            .restore(run.locks.lockFailuresByHost().keySet(), run.claim, run.log).values().stream()
                                    .findFirst()
                                    .map(RunOutcome.InterruptedOutcome::new))),
            // A new stage cannot attach to that command, and would start it a second time.
            new RunGuard(
                    "running command",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.AFTER_STOP),
                    "A command of the failed task is still running.",
                    new Refuses(true, (run, _) -> run.findRunningCommands())),
            new RunGuard(
                    "running unit",
                    Moment.AFTER_RECONCILING,
                    EnumSet.range(Course.FORWARD, Course.RETRY),
                    "A unit that a task has stopped, and has not started again, is running or cannot be queried.",
                    new Refuses(false, (run, _) -> run.units.checkBeforeResume(run.listAvailableHosts(), run.intent))),
            new RunGuard(
                    "changed read",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.AFTER_STOP, Course.RETRY),
                    "A value that the remaining tasks rest on has changed since the run stopped, and decides them differently.",
                    new Refuses(true, (run, _) -> run.stages.findChangedDecisions())),
            new RunGuard(
                    "changed read after interruption",
                    Moment.AFTER_RECONCILING,
                    EnumSet.of(Course.FORWARD),
                    "A value has changed since the plan was created, so that a remaining task would no longer make its change.",
                    new Refuses(false, (run, _) -> run.stages.findChangedDecisions())),
            new RunGuard(
                    "start during pause",
                    Moment.BEFORE_STEP,
                    EnumSet.range(Course.NEW_RUN, Course.RETRY),
                    "A unit that a task has stopped has started during a `pause` task.",
                    new Fails(false, (run, steps) -> run.units.checkAfterPause(steps.getFirst()))),
            new RunGuard(
                    "new login",
                    Moment.BEFORE_STEP,
                    EnumSet.range(Course.NEW_RUN, Course.RETRY),
                    "Before a reboot or the next batch, a host that the run has changed accepts no new login.",
                    new Fails(
                            true,
                            (run, steps) -> run.logins.checkIfDueBefore(
                                    steps.getFirst(), run.stages.getSteps().listActiveHosts()))),
            new RunGuard(
                    "outage",
                    Moment.BEFORE_REVERSIBLE_STEP,
                    EnumSet.range(Course.NEW_RUN, Course.RETRY),
                    "The preparation is complete, and a check that was running next to it has failed.",
                    new Fails(
                            true,
                            (run, steps) -> OutageGuard.isDueBefore(steps, run.log.state())
                                    ? run.outageGuard.findObstacle()
                                    : Optional.empty())),
            // The run does not roll back, because the operator must decide whether to keep the edit.
            new RunGuard(
                    "edit during prompt",
                    Moment.AFTER_PROMPT,
                    EnumSet.range(Course.NEW_RUN, Course.RETRY),
                    "Somebody has edited a file that the remaining steps rely on.",
                    new Fails(false, (run, steps) -> run.stages.getSteps().findEditedFile(steps.getFirst()))),
            new RunGuard(
                    "start during prompt",
                    Moment.AFTER_PROMPT,
                    EnumSet.range(Course.NEW_RUN, Course.RETRY),
                    "A unit that a task has stopped has started while the run was waiting for the answer.",
                    new Fails(false, (run, steps) -> run.units.checkAfterPause(steps.getFirst()))),
            new RunGuard(
                    "last login",
                    Moment.AFTER_LAST_STEP,
                    EnumSet.range(Course.NEW_RUN, Course.RETRY),
                    "A host that the run has changed accepts no new login.",
                    new Fails(
                            true,
                            (run, _) -> run.logins.checkAtEnd(
                                    run.stages.getSteps().listActiveHosts(), run.locks.lockFailuresByHost()))),
            // A run that cannot roll back must be resumed, so its failure is not written to the journal.
            new RunGuard(
                    "rollback blocker",
                    Moment.BEFORE_ROLLBACK,
                    EnumSet.complementOf(EnumSet.of(Course.AFTER_COMMIT, Course.CLOSING)),
                    "When the run first turns back, a host reports that its earlier state can no longer work.",
                    new Interrupts((run, state) -> new RollbackPrecheck(run.fleet)
                            .findRollbackBlocker(state)
                            .map(blocker -> new RunOutcome.InterruptedOutcome(
                                    state.cause().orElseThrow(), Optional.of(blocker))))));

    enum Moment {
        BEFORE_LOCKING,
        AFTER_LOCKING,
        /** The journal has received the results that only the hosts had. */
        AFTER_RECONCILING,
        /** Also before a further stage is stored. The tasks of {@code always} after a failure have no guards. */
        BEFORE_STEP,
        /** The run is neither committed nor interrupted. */
        BEFORE_REVERSIBLE_STEP,
        /** The operator has confirmed a step, and not in advance. The stale checks of the plan follow. */
        AFTER_PROMPT,
        /** No step has failed. */
        AFTER_LAST_STEP,
        /** A failure has occurred that a rollback could take back. The guard sees the state with that failure. */
        BEFORE_ROLLBACK
    }

    /** The check that a guard performs. Its type determines what happens if the check fails. */
    sealed interface Check {}

    /** The process changes nothing. A new, committed or stopped run releases its locks in any case. */
    record Refuses(boolean releasesLocks, BiFunction<RunExecutor, RunState, List<RunOutcome.UnresolvedAction>> find)
            implements Check {}

    /** The operator must decide first. */
    record Asks(BiFunction<RunExecutor, RunState, List<UnknownOutcomeAction>> find) implements Check {}

    /** The process ends, and the run stays unfinished. */
    record Interrupts(BiFunction<RunExecutor, RunState, Optional<RunOutcome.InterruptedOutcome>> find)
            implements Check {}

    record RollsBack(BiFunction<RunExecutor, RunState, Optional<StopCause>> find) implements Check {}

    /** The run fails before the given steps. Unless {@code mayRollBack} is set, it stays unfinished. */
    record Fails(boolean mayRollBack, BiFunction<RunExecutor, List<RunPlan.Step>, Optional<StopCause>> find)
            implements Check {}

    static List<RunGuard> list(Moment moment, Course course) {
        return TABLE.stream()
                .filter(guard -> guard.moment == moment && guard.courses.contains(course))
                .toList();
    }

    /** Returns the objection, or empty if the run may go on. */
    Optional<Observations.Result> observe(RunExecutor run, RunState state, List<RunPlan.Step> steps) {
        return switch (check) {
            case Fails(var mayRollBack, var find) ->
                find.apply(run, steps)
                        .map(cause -> mayRollBack
                                ? new Observations.Obstructed(cause)
                                : new Observations.Finished(new RunOutcome.InterruptedOutcome(cause)));
            case Refuses(var releasesLocks, var find) ->
                Optional.of(find.apply(run, state))
                        .filter(reasons -> !reasons.isEmpty())
                        .map(reasons -> new Observations.Refused(reasons, releasesLocks));
            case Asks(var find) ->
                Optional.of(find.apply(run, state))
                        .filter(commands -> !commands.isEmpty())
                        .map(commands -> new Observations.Finished(new RunOutcome.DecisionRequiredOutcome(commands)));
            case Interrupts(var find) -> find.apply(run, state).map(Observations.Finished::new);
            case RollsBack(var find) -> find.apply(run, state).map(Observations.RollbackDue::new);
        };
    }
}
