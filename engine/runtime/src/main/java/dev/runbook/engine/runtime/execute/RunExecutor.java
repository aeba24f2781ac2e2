package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.execute.Observations.Result;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Executes a plan, resumes a run, and rolls a run back or stops it if an action fails. {@link RunDecision} decides, and
 * this class acts.
 */
public final class RunExecutor {
    // The guards observe the hosts through these fields.
    final NodeSet fleet;
    final RunEventRecorder log;
    final NodeLockRequest claim;
    final RunLockManager locks;
    final StageRunner stages;
    final LoginGuard logins;
    final StoppedUnitGuard units;
    OutageGuard outageGuard = OutageGuard.NONE;
    RunIntent intent = new RunIntent.Resume(List.of());

    private final Clock clock;
    private final RunCancellationSignal interrupt;
    private final ConfirmationPrompter operator;

    private Optional<NewPlan> newPlan = Optional.empty();
    private Optional<Map<String, NodeJournal>> hostJournals = Optional.empty();

    /**
     * The plan of a new run, before it is stored.
     *
     * @param check empty if the plan needs no check on the hosts, so that it is sent with the lock request
     */
    private record NewPlan(
            RunEvent.RunPlanned event,
            Function<String, NodeLockRequest.RunMetadataFile> files,
            Optional<PlanValidityCheck> check) {}

    /**
     * Creates an executor for one run.
     *
     * @param state the state in which an earlier process left the run, or the initial state
     * @param hasRunEnded tests whether the run that holds a lock has finished, in which case its leftover lock is
     *     released
     */
    public RunExecutor(
            NodeSet fleet,
            RunJournal journal,
            RunObserver observer,
            Clock clock,
            RunCancellationSignal interrupt,
            NodeLockRequest claim,
            RunState state,
            Predicate<NodeLockRequest> hasRunEnded,
            ConfirmationPrompter operator) {
        this.fleet = fleet;
        this.log = new RunEventRecorder(journal, observer, state, fleet::disconnect, fleet::cancel);
        this.clock = clock;
        this.interrupt = interrupt;
        this.claim = claim;
        this.locks = new RunLockManager(fleet, claim, hasRunEnded);
        this.logins = new LoginGuard(fleet, log, interrupt);
        this.stages = new StageRunner(fleet, log, clock, interrupt, claim, locks, logins);
        this.units = new StoppedUnitGuard(fleet, log, claim.run());
        this.operator = operator;
        state.plan().ifPresent(locks::requireActions);
        interrupt.addListener(this::cancelInterruptibleActions);
    }

    /**
     * Cancels the running actions after Ctrl-C. The first Ctrl-C does not cancel a rollback or the steps after the
     * run's commit step.
     */
    private void cancelInterruptibleActions() {
        if (interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW
                || RunDecision.canCancelActions(log.state())) {
            fleet.cancel();
        }
    }

    /**
     * Returns the hosts that the run still has locked. An unfinished run keeps its locks until its commit step. After
     * that, a host remains locked only if it did not respond to the request to release the lock.
     */
    public List<String> lockedHosts() {
        return locks.lockedHosts();
    }

    /**
     * Makes this executor refuse to lock, and therefore to change, a host that does not store the given plan. Call this
     * method for a run whose plan was read from a host and is not trusted.
     *
     * @param sha256 see {@link RunOwnershipTransfer#readStoredPlanDigest}
     */
    public void requireStoredPlan(String sha256) {
        locks.requireStoredPlan(sha256);
    }

    /** Sets the test of whether this controller has the current journal of a lock's run. Otherwise, the hint for that lock suggests a takeover. */
    public void setLocalJournalCheck(Predicate<NodeLockRequest> hasLocalJournal) {
        locks.setLocalJournalCheck(hasLocalJournal);
    }

    public void setOutageGuard(OutageGuard guard) {
        outageGuard = guard;
    }

    public void setAllowsRunningUnits(boolean isAllowed) {
        units.setAllowsRunningUnits(isAllowed);
    }

    public void setLoginPolicy(LoginPolicy policy) {
        logins.setPolicy(policy);
    }

    /** Returns what the checks of new logins have found. The connections must still be open. */
    public LoginReport createLoginReport() {
        return logins.createReport();
    }

    /** Verifies that the hosts still match the plan. Runs with the locks held, immediately before the first action. */
    @FunctionalInterface
    public interface PlanValidityCheck {
        /** Returns the differences from the plan, or an empty list if the plan is still valid. */
        List<RunOutcome.UnresolvedAction> findDifferences();

        /**
         * Returns whether validating the plan requires queries to the hosts. If it does not, the plan can be sent
         * together with the lock request, which saves a round trip.
         */
        default boolean requiresHostQueries() {
            return true;
        }
    }

    /** Sets the source of further stages. Without one, a run can only finish its last stage or roll back. */
    public void setStageSource(StageSource source) {
        stages.setSource(source);
        source.setPauseListener(this::beginPause);
    }

    /** Executes a plan of one stage, like {@link #applyStages}. */
    public RunOutcome applyPlan(Plan plan, RunEvent.RunInvocation call, PlanValidityCheck finalCheck) {
        return applyStages(StageSource.NextStage.only(plan), call, finalCheck);
    }

    /**
     * Locks every host, verifies that the plan is still valid, and then executes the stages in order.
     *
     * @param first the first stage, whose facts must name every host that any stage may use
     */
    public RunOutcome applyStages(
            StageSource.NextStage first, RunEvent.RunInvocation call, PlanValidityCheck finalCheck) {
        return drive(new RunIntent.Apply(first, call, finalCheck));
    }

    /**
     * Resumes an unfinished run from its journal. Executes the remaining actions, continues a rollback that had
     * started, retries the steps after the checkpoint of a paused run, or repeats the failed task of a stopped run. An action with an unknown outcome is executed
     * only if its host reports that it was not done. If the host has no record, the user decides.
     *
     * @throws IllegalStateException if the run has ended, unless {@link RunState#canResumeAfterStop} holds
     */
    public RunOutcome resume(List<UnknownOutcomeAction.UserDecision> decisions) {
        return drive(new RunIntent.Resume(decisions));
    }

    /** Ends a committed run whose data a later run has replaced. Only starts the services that the run still keeps stopped. */
    public RunOutcome closeReplacedRun() {
        return drive(new RunIntent.Close());
    }

    /** Calls {@link #rollBack(StopCause, List)} without user decisions about actions with an unknown outcome. */
    public RunOutcome rollBack(StopCause cause) {
        return rollBack(cause, List.of());
    }

    /**
     * Rolls back an unfinished run from its journal. A run that has reached a checkpoint is rolled back only to that
     * checkpoint, and ends as partly applied. A run that has a {@link RollbackObstacle} is stopped instead.
     *
     * @throws IllegalStateException if the run is committed or has ended
     */
    public RunOutcome rollBack(StopCause cause, List<UnknownOutcomeAction.UserDecision> decisions) {
        return drive(new RunIntent.RollBack(cause, decisions, /* isSuperseded= */ false));
    }

    /**
     * Rolls back a run on hosts that were down while another run replaced the data on the remaining hosts. Files and
     * data are restored, but services stay stopped because their cluster no longer exists.
     */
    public RunOutcome rollBackSupersededRun(StopCause cause) {
        stages.setSource(StageSource.unavailable("a later run has replaced the cluster"));
        return drive(new RunIntent.RollBack(cause, List.of(), /* isSuperseded= */ true));
    }

    /** Stops immediately if another process takes over the locks, or if the local journal cannot be written. */
    private RunOutcome drive(RunIntent requested) {
        intent = requested;
        newPlan = Optional.empty();
        hostJournals = Optional.empty();
        var seen = Observations.none(claim.run());
        try {
            return driveFrom(seen);
        } catch (RuntimeException e) {
            return driveFrom(seen.with(log.findNewLockOwner()
                    .<Result>map(Observations.LockLost::new)
                    .orElseGet(() -> new Observations.JournalUnwritable(
                            log.findWriteError().orElseThrow(() -> e),
                            fleet.nodes().firstEntry().getKey()))));
        }
    }

    private RunOutcome driveFrom(Observations initial) {
        var seen = initial;
        while (true) {
            var next = RunDecision.decide(log.state(), seen.with(interrupt.requestedMode()), intent);
            Optional<Result> result = Optional.empty();
            switch (next) {
                case RunDecision.Task task -> result = perform(task);
                case StepDecision.Answer answer -> result = perform(answer);
                case RunDecision.Observe(var guard) ->
                    result = guard.observe(this, seen.includeFailure(log.state()), List.of());
                case RunDecision.ReportFailure(var cause) -> result = Optional.of(stages.fail(cause));
                case RunDecision.RecordFailure(var event) -> {
                    log.write(event);
                    result = Optional.of(new Observations.FailureRecorded());
                }
                case RunDecision.Undo undo -> result = Optional.of(undo(undo));
                case RunDecision.CheckLogins(var cause) -> {
                    logins.checkAfterFailure();
                    result = Optional.of(new Observations.AtCheckpoint(
                            cause, !logins.createReport().rescuableHosts().isEmpty()));
                }
                case RunDecision.Archive(var from, var to) ->
                    RetainedPathArchiver.archive(
                            log.state().plan().orElseThrow().steps().subList(from, to), fleet, claim, log);
                case RunDecision.Note(var text) -> {
                    var _ = locks.appendNoteOnAllHosts(text);
                }
                case RunDecision.End end -> {
                    return end(end);
                }
            }
            seen = seen.after(next, result);
        }
    }

    private Optional<Result> perform(RunDecision.Task task) {
        return switch (task) {
            case BEGIN -> begin();
            case LOCK ->
                Optional.of(new Observations.Locked(lock(), fleet.nodes().size()));
            case STORE_PLAN -> Optional.of(storePlan());
            case RECONCILE -> reconcile();
            case ANNOUNCE_RESUME -> Optional.of(announceResume());
            case ANNOUNCE_RETRY -> Optional.of(announceRetry());
            case RECORD_VERSIONS -> {
                stages.createFileGuard().recordInitialVersions(listAvailableHosts());
                yield Optional.empty();
            }
            case REMEMBER_EDITS -> {
                createEditedFileGuard().rememberEdits(listAvailableHosts());
                yield Optional.empty();
            }
        };
    }

    private Optional<Result> perform(StepDecision.Answer answer) {
        return switch (answer) {
            case StepDecision.BeginPass _ -> Optional.of(stages.beginPass());
            case StepDecision.ObserveBefore(var guard, var steps) -> guard.observe(this, log.state(), steps);
            case StepDecision.Confirm(var step, var _) -> Optional.of(confirm(step));
            case StepDecision.Perform(var steps, var mode) ->
                Optional.of(stages.getSteps().perform(steps, mode));
            case StepDecision.PlanStage _ -> Optional.of(stages.planStage());
            case StepDecision.BeginStage(var stage) -> Optional.of(stages.beginStage(stage));
            case StepDecision.PlanCleanup(var latest) -> Optional.of(stages.planCleanup(latest));
        };
    }

    private Result confirm(RunPlan.Step step) {
        beginPause();
        var answer = stages.getSteps().confirm(step, operator);
        if (answer instanceof Observations.Confirmed(var hasWaited) && !hasWaited) {
            units.cancelPause();
        }
        return answer;
    }

    private void beginPause() {
        if (RunDecision.findStepMode(log.state()) != RunDecision.StepMode.CLEANUP) {
            units.beginPause(listAvailableHosts());
        }
    }

    private Optional<Result> begin() {
        var apply = (RunIntent.Apply) intent;
        var plan = apply.first().plan();
        var began = new RunEvent.RunBegan(
                clock.instant(),
                claim.run(),
                plan.runbook(),
                List.copyOf(plan.hosts()),
                claim.epoch(),
                apply.call(),
                Optional.of(claim.owner()));
        log.write(began);
        var planned = PlanJournalConverter.toJournalRecord(apply.first(), log.state(), clock.instant());
        if (!apply.first().last() && plan.steps().stream().anyMatch(PlannedStep::commits)) {
            throw new IllegalArgumentException("only the last stage can commit");
        }
        newPlan = Optional.of(new NewPlan(
                planned,
                RunOwnershipTransfer.splitPlan(fleet, began, planned),
                Optional.of(apply.check()).filter(PlanValidityCheck::requiresHostQueries)));
        return Optional.empty();
    }

    private RunLockManager.LockAcquisitionResult lock() {
        return newPlan.map(plan -> locks.acquire(
                        ActionSequenceNumbers.computeMaxRecordsPerNode(
                                plan.event().plan()),
                        plan.check().isPresent() ? Optional.empty() : Optional.of(plan.files())))
                .orElseGet(locks::acquire);
    }

    private Result storePlan() {
        var plan = newPlan.orElseThrow();
        // The hosts come first, because a resume assumes that they have the plan that is in the journal.
        List<RunOutcome.UnresolvedAction> failures =
                plan.check().isPresent() ? locks.storeOnAllHosts(plan.files()) : List.of();
        log.write(plan.event());
        return failures.isEmpty() ? new Observations.Ready() : new Observations.Refused(failures, true);
    }

    private Optional<Result> reconcile() {
        var nodeJournals = reconciler();
        nodeJournals.resolveInDoubtActions(log.state(), clock.instant()).forEach(log::write);
        var decisions = RunDecision.listDecisions(log.state(), intent);
        recordUserDecisions(decisions, nodeJournals);
        stages.setEarlierProgress(nodeJournals, decisions);
        return Optional.empty();
    }

    private void recordUserDecisions(
            List<UnknownOutcomeAction.UserDecision> decisions, NodeJournalReconciler nodeJournals) {
        for (var inDoubt : UnknownOutcomeAction.findAll(log.state(), nodeJournals)) {
            decisions.stream()
                    .filter(inDoubt::isResolvedBy)
                    .findFirst()
                    .ifPresent(decision -> log.write(new RunEvent.InDoubtResolved(
                            clock.instant(),
                            inDoubt.step(),
                            inDoubt.host(),
                            inDoubt.index(),
                            decision.done() ? ActionStatus.DONE : ActionStatus.NOT_STARTED,
                            claim.owner())));
        }
    }

    private Result announceResume() {
        var failures = announce(RunProgressJournalEntries.RESUMED);
        if (!failures.isEmpty()) {
            return new Observations.Refused(failures, true);
        }
        // With more stages, the record of the next stage ends the stop.
        if (stages.resumesStoredPlan()) {
            log.write(new RunEvent.RunResumed(clock.instant()));
        }
        return new Observations.Ready();
    }

    /** The hosts record the new attempt first, so that a takeover does not mistake old records for current ones. */
    private Result announceRetry() {
        var failures = announce(RunProgressJournalEntries.formatStepStartEntry(
                log.state().findLastCheckpoint().orElseThrow(), claim.epoch()));
        if (!failures.isEmpty()) {
            return new Observations.RetryRefused(failures.getFirst());
        }
        log.write(new RunEvent.RetryBegan(clock.instant(), claim.epoch()));
        stages.setEarlierProgress(new NodeJournalReconciler(Map.of(), claim.epoch()), List.of());
        return new Observations.Ready();
    }

    /** The operator may have rebooted a host to repair it, which is harmless while the run has nothing to undo. */
    private List<RunOutcome.UnresolvedAction> announce(String note) {
        var failures = locks.acknowledgeReboots();
        return failures.isEmpty() ? locks.appendNoteOnAllHosts(note) : failures;
    }

    private Result undo(RunDecision.Undo undo) {
        log.write(new RunEvent.RollbackBegan(clock.instant(), undo.cause()));
        // A host that returns later must learn of the rollback, even if the other hosts had nothing to undo.
        if (undo.notifiesHosts() || !locks.lockFailuresByHost().isEmpty()) {
            // Ignore unreachable hosts here, because the rollback reports them.
            var _ = locks.appendNoteOnAllHosts(ReconstructedJournal.ROLLBACK_NOTE);
        }
        var result = undoSteps();
        return new Observations.Undone(
                undo.cause(), result, interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW);
    }

    /** Undoes the steps since the last checkpoint, with a second try on the hosts that were lost and have returned. */
    private RollbackRunner.RollbackResult undoSteps() {
        var rollback = new RollbackRunner(fleet, log, clock, interrupt, claim, intent.isSuperseded());
        var result = rollback.run(log.state(), new TreeMap<>(locks.lockFailuresByHost()));
        var lost = result.unreachable();
        var reconnectedHosts = interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW
                ? Set.<String>of()
                : locks.retryAcquire(lost);
        // Remember which hosts responded during the first rollback attempt. The retry runs only on the hosts that have
        // reconnected, and would wrongly report all other hosts as unreachable.
        var reachable = new HashSet<>(result.unresolvedByHost().keySet());
        reachable.removeAll(lost);
        if (!reconnectedHosts.isEmpty()) {
            new NodeJournalReconciler(
                            locks.readJournals(reconnectedHosts), log.state().attempt())
                    .resolveInDoubtActions(log.state(), clock.instant())
                    .forEach(log::write);
            result = rollback.run(log.state(), result.getUnresolvedExcluding(reconnectedHosts));
        }
        var unreachable = new HashSet<>(result.unreachable());
        unreachable.removeAll(reachable);
        // A new run must also leave out the lost hosts that have nothing to undo.
        unreachable.addAll(locks.lockFailuresByHost().keySet());
        return new RollbackRunner.RollbackResult(result.unresolvedByHost(), unreachable, result.reachedAllSteps());
    }

    private RunOutcome end(RunDecision.End end) {
        if (end.checksLogins()) {
            logins.checkAfterFailure();
        }
        end.ending().ifPresent(ending -> log.write(new RunEvent.RunEnded(clock.instant(), ending)));
        if (end.outcome() instanceof RunOutcome.SuccessOutcome) {
            log.state().plan().ifPresent(plan -> RetainedPathArchiver.archive(plan.steps(), fleet, claim, log));
        }
        if (end.releasesLocks()) {
            locks.release();
        }
        return end.outcome();
    }

    List<RunOutcome.UnresolvedAction> findDifferencesFromPlan() {
        return newPlan.flatMap(NewPlan::check)
                .map(PlanValidityCheck::findDifferences)
                .orElse(List.of());
    }

    /** Reads the journals of the reachable hosts once, so that all guards judge the same records. */
    Map<String, NodeJournal> readJournals() {
        if (hostJournals.isEmpty()) {
            hostJournals = Optional.of(locks.readJournals());
        }
        return hostJournals.get();
    }

    NodeJournalReconciler reconciler() {
        return new NodeJournalReconciler(readJournals(), log.state().attempt());
    }

    LaterRunGuard createLaterRunGuard(RunState state) {
        return new LaterRunGuard(fleet, claim.run(), state);
    }

    Set<String> listHostsToUndo(RunState state) {
        var hosts = new LinkedHashSet<>(readJournals().keySet());
        if (intent.isSuperseded()) {
            // The rollback changes only the hosts that were down. Such a host may have rejoined the cluster since.
            hosts.retainAll(PendingRollbackHostFinder.findHostsWithChanges(state));
        }
        return hosts;
    }

    List<RunOutcome.UnresolvedAction> findHostsAheadOf(RunState state, boolean isRollback) {
        return reconciler().findHostsAheadOf(state, isRollback).stream()
                .map(locks::describeUnknownProgress)
                .toList();
    }

    /** The steps of a last stage attach to a command that is still running. */
    List<RunOutcome.UnresolvedAction> findRunningCommands() {
        var hosts = reconciler().listHostsWithRunningCommand();
        return hosts.isEmpty() || stages.resumesStoredPlan()
                ? List.of()
                : RunOutcome.NotStartedOutcome.ofResume("a command of the run is still running on "
                                + String.join(", ", hosts) + ". Resume the run when it has ended")
                        .reasons();
    }

    EditedFileGuard createEditedFileGuard() {
        var plan = log.state().plan().orElseThrow();
        // The versions of files are recorded for one stage, and the steps after `always` are planned from fresh facts.
        boolean isAfterCleanup = plan.stages().getLast().kind() == RunPlan.StageKind.CLEANUP;
        var steps = new ArrayList<>(plan.steps());
        steps.removeIf(step -> isAfterCleanup || plan.isSuperseded(step.index()));
        return new EditedFileGuard(fleet, claim, log, new RunPlan(steps));
    }

    Set<String> listAvailableHosts() {
        var hosts = new LinkedHashSet<>(fleet.nodes().keySet());
        hosts.removeAll(locks.lockFailuresByHost().keySet());
        return hosts;
    }
}
