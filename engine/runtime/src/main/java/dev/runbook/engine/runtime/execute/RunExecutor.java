package dev.runbook.engine.runtime.execute;

import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.model.SuggestedCommand;
import dev.runbook.engine.runtime.journal.RollbackObstacle;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.ExitState;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.plan.Plan;
import dev.runbook.engine.runtime.plan.PlannedStep;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Executes a plan, resumes a run, and rolls a run back or stops it if an action fails. */
public final class RunExecutor {
    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final Clock clock;
    private final RunCancellationSignal interrupt;
    private final NodeLockRequest claim;
    private final RunLockManager locks;
    private final LoginGuard logins;
    private final StageRunner stages;

    private boolean superseded;

    /** Whether the user asked to end the run. If so, the run ends instead of pausing at its last checkpoint. */
    private boolean endRequested;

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
        this.stages = new StageRunner(fleet, log, clock, interrupt, claim, locks, logins, operator);
        state.plan().ifPresent(locks::requireActions);
        interrupt.addListener(this::cancelInterruptibleActions);
    }

    /**
     * Cancels the running actions after Ctrl-C. The first Ctrl-C does not cancel a rollback or the steps after the
     * run's commit step.
     */
    private void cancelInterruptibleActions() {
        if (interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW
                || log.state().phase() == RunState.RunPhase.FORWARD) {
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
        stages.setOutageGuard(guard);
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
        return runUnlessLockIsLost(() -> startRun(first, call, finalCheck));
    }

    /**
     * Runs a task, and stops immediately if another process takes over the run's locks. Also stops if the local journal
     * cannot be written. The journals on the hosts then record the remaining progress.
     */
    private RunOutcome runUnlessLockIsLost(Supplier<RunOutcome> work) {
        try {
            return work.get();
        } catch (RuntimeException e) {
            if (log.findNewLockOwner().isPresent()) {
                return new RunOutcome.LockLostOutcome(log.findNewLockOwner().get());
            }
            return handleJournalFailure(log.findWriteError().orElseThrow(() -> e));
        }
    }

    private RunOutcome handleJournalFailure(String reason) {
        if (log.state().plan().isPresent()) {
            return new RunOutcome.InterruptedOutcome(new StopCause.StopRequested(
                    reason + "; free up disk space first, or continue on another machine with "
                            + SuggestedCommand.formatFromNodeOptions(
                                    fleet.nodes().firstEntry().getKey())));
        }
        // No action runs before the plan is written to the journal, so the host locks can be released.
        locks.release();
        return new RunOutcome.NotStartedOutcome(List.of(new RunOutcome.UnresolvedAction(
                "this machine", "journal", "write the journal", OperationFailure.of(reason))));
    }

    private RunOutcome startRun(
            StageSource.NextStage first, RunEvent.RunInvocation call, PlanValidityCheck finalCheck) {
        var plan = first.plan();
        var began = new RunEvent.RunBegan(
                clock.instant(),
                claim.run(),
                plan.runbook(),
                List.copyOf(plan.hosts()),
                claim.epoch(),
                call,
                Optional.of(claim.owner()));
        log.write(began);
        var planned = PlanJournalConverter.toJournalRecord(first, log.state(), clock.instant());
        if (!first.last() && plan.steps().stream().anyMatch(PlannedStep::commits)) {
            throw new IllegalArgumentException("only the last stage can commit");
        }
        var text = RunOwnershipTransfer.splitPlan(fleet, began, planned);
        boolean queriesHosts = finalCheck.requiresHostQueries();
        var refused = locks.acquire(
                        ActionSequenceNumbers.computeMaxRecordsPerNode(planned.plan()),
                        queriesHosts ? Optional.empty() : Optional.of(text))
                .allFailures();
        if (refused.isEmpty() && queriesHosts) {
            refused = finalCheck.findDifferences();
            if (!refused.isEmpty()) {
                locks.release();
            }
        }
        if (!refused.isEmpty()) {
            log.write(new RunEvent.RunEnded(clock.instant(), ExitState.ROLLED_BACK));
            return new RunOutcome.NotStartedOutcome(refused);
        }
        // The hosts come first, because a resume assumes that they have the plan that is in the journal.
        refused = queriesHosts ? locks.storeOnAllHosts(text) : List.of();
        log.write(planned);
        return finishRun(refused.isEmpty() ? executeRemainingSteps() : new RunOutcome.NotStartedOutcome(refused));
    }

    /**
     * Resumes an unfinished run from its journal. Executes the remaining actions, continues a rollback that had
     * started, retries the steps after the checkpoint of a paused run, or repeats the failed task of a stopped run. An action with an unknown outcome is executed
     * only if its host reports that it was not done. If the host has no record, the user decides.
     *
     * @throws IllegalStateException if the run has ended, unless {@link RunState#canResumeAfterStop} holds
     */
    public RunOutcome resume(List<UnknownOutcomeAction.UserDecision> decisions) {
        return runUnlessLockIsLost(() -> resumeFromJournal(decisions));
    }

    /**
     * Ends a committed run whose data a later run has replaced. Only starts the services that the run still keeps stopped.
     */
    public RunOutcome closeReplacedRun() {
        return runUnlessLockIsLost(() -> runWithLocks(
                HostReachabilityPolicy.ANY_HOST, List.of(), _ -> List.of(), _ -> finishStages(stages.endOutage())));
    }

    private RunOutcome resumeFromJournal(List<UnknownOutcomeAction.UserDecision> decisions) {
        return switch (log.state().phase()) {
            case ENDED -> {
                if (!log.state().canResumeAfterStop()) {
                    throw new IllegalStateException("run " + claim.run() + " has already ended");
                }
                yield runWithLocks(
                        HostReachabilityPolicy.EVERY_HOST,
                        decisions,
                        _ -> stages.findUndecidedCommands(),
                        _ -> continueUnlessFileWasEdited(this::continueAfterStop));
            }
            case FAILED, BACKWARD -> lockAndRollBack(log.state().cause().orElseThrow(), decisions);
            case PAUSED ->
                runWithLocks(
                        HostReachabilityPolicy.EVERY_HOST,
                        List.of(),
                        _ -> List.of(),
                        _ -> continueUnlessFileWasEdited(this::retryFromCheckpoint));
            case NEW, FORWARD, COMMITTING, COMMITTED -> {
                var plan = log.state().plan();
                var obstacle = plan.flatMap(_ -> stages.findObstacle());
                if (obstacle.isPresent()) {
                    yield refuseToContinue(obstacle.get());
                }
                yield plan.isEmpty()
                        // The previous process stopped before it wrote the plan to the journal, so no action has run.
                        ? lockAndRollBack(
                                new StopCause.StopRequested(
                                        "the runbook process exited before the plan was written to the journal"),
                                decisions)
                        : runWithLocks(
                                log.state().phase() == RunState.RunPhase.COMMITTED
                                        ? HostReachabilityPolicy.ANY_HOST
                                        : HostReachabilityPolicy.EVERY_HOST,
                                decisions,
                                nodeJournals -> findRebootRequiringRollback(nodeJournals)
                                                .isPresent()
                                        ? List.of()
                                        : stages.findUndecidedCommands(),
                                nodeJournals -> findRebootRequiringRollback(nodeJournals)
                                        .map(this::rollBackAfterPause)
                                        .orElseGet(() -> continueUnlessFileWasEdited(this::executeRemainingSteps)));
            }
        };
    }

    private RunOutcome refuseToContinue(String reason) {
        return RunOutcome.NotStartedOutcome.ofResume(reason + ". To end the run, use "
                + SuggestedCommand.of("rollback", claim.run()).inBackticks());
    }

    private RunOutcome continueAfterStop() {
        // The user may have rebooted a host to repair it, and nothing that the run keeps in memory is needed any more.
        var failures = locks.acknowledgeReboots();
        if (failures.isEmpty()) {
            failures = locks.appendNoteOnAllHosts(RunProgressJournalEntries.RESUMED);
        }
        if (failures.isEmpty() && log.state().plan().orElseThrow().hasLastStage()) {
            log.write(new RunEvent.RunResumed(clock.instant()));
        }
        var outcome = failures.isEmpty() ? executeRemainingSteps() : new RunOutcome.NotStartedOutcome(failures);
        if (log.state().isStopped()) {
            var _ = locks.appendNoteOnAllHosts(RunProgressJournalEntries.STOPPED);
        }
        return outcome;
    }

    private RunOutcome continueUnlessFileWasEdited(Supplier<RunOutcome> work) {
        var edited = createEditedFileGuard().findEditedFiles(listAvailableHosts());
        if (!edited.isEmpty()) {
            return new RunOutcome.NotStartedOutcome(edited);
        }
        var failures = new ServiceHolds(fleet, log.state(), /* rollsBack= */ false)
                .restore(locks.lockFailuresByHost().keySet(), claim, log);
        return failures.isEmpty()
                ? work.get()
                : new RunOutcome.InterruptedOutcome(failures.values().iterator().next());
    }

    private EditedFileGuard createEditedFileGuard() {
        var plan = log.state().plan().orElseThrow();
        // The versions of files are recorded for one stage, and the steps after `always` are planned from fresh facts.
        boolean isAfterCleanup = plan.stages().getLast().kind() == RunPlan.StageKind.CLEANUP;
        var steps = new ArrayList<>(plan.steps());
        steps.removeIf(step -> isAfterCleanup || plan.isSuperseded(step.index()));
        return new EditedFileGuard(fleet, claim, log, new RunPlan(steps));
    }

    private Set<String> listAvailableHosts() {
        var hosts = new LinkedHashSet<>(fleet.nodes().keySet());
        hosts.removeAll(locks.lockFailuresByHost().keySet());
        return hosts;
    }

    /** Rolls back a run that an earlier process has left. If the run then pauses, its retry must know the edits. */
    private RunOutcome rollBackAfterPause(StopCause cause) {
        if (!endRequested && log.state().findLastCheckpoint().isPresent()) {
            createEditedFileGuard().rememberEdits(listAvailableHosts());
        }
        return switch (log.state().phase()) {
            case PAUSED ->
                endAtCheckpoint(cause, log.state().findLastCheckpoint().orElseThrow());
            case BACKWARD -> runRollback(cause);
            case FAILED -> rollBackOrStop();
            case NEW, FORWARD, COMMITTING, COMMITTED, ENDED -> finishStages(stages.fail(cause));
        };
    }

    /**
     * Retries the steps after the last checkpoint. The new attempt is first recorded on the hosts, so that a process
     * that takes over the run does not mistake old journal records for current ones.
     */
    private RunOutcome retryFromCheckpoint() {
        int checkpoint = log.state().findLastCheckpoint().orElseThrow();
        // The user may have rebooted a host to repair it, which is harmless while there is nothing to undo.
        var failures = locks.acknowledgeReboots();
        if (failures.isEmpty()) {
            failures = locks.appendNoteOnAllHosts(
                    RunProgressJournalEntries.formatStepStartEntry(checkpoint, claim.epoch()));
        }
        var plan = log.state().plan().orElseThrow();
        if (!failures.isEmpty()) {
            var failure = failures.getFirst();
            return endAtCheckpoint(
                    new StopCause.HostLost(
                            checkpoint,
                            plan.steps().get(checkpoint).name(),
                            failure.host(),
                            failure.failure().summary()),
                    checkpoint);
        }
        log.write(new RunEvent.RetryBegan(clock.instant(), claim.epoch()));
        stages.setEarlierProgress(new NodeJournalReconciler(Map.of(), claim.epoch()), List.of());
        return executeRemainingSteps();
    }

    private RunOutcome endAtCheckpoint(StopCause cause, int checkpoint) {
        logins.checkAfterFailure();
        // A paused run could not be resumed without a login, and only a run that has ended can be reverted.
        boolean pauses = !endRequested
                && log.state().canRetryFromCheckpoint()
                && logins.createReport().rescuableHosts().isEmpty();
        var keptSteps = log.state().plan().orElseThrow().steps().subList(0, checkpoint + 1);
        RetainedPathArchiver.archive(keptSteps, fleet, claim, log);
        // Ignore failures to write the journal note. If no host has the note, a later controller only repeats the
        // rollback.
        var _ = locks.appendNoteOnAllHosts(
                pauses ? RunProgressJournalEntries.PAUSED : RunProgressJournalEntries.PARTLY_APPLIED);
        return RunOutcome.CheckpointOutcome.of(cause, log.state(), pauses);
    }

    /**
     * Returns a cause for rolling back if a host has rebooted. Returns empty if the run can no longer be rolled back
     * and must continue.
     */
    private Optional<StopCause> findRebootRequiringRollback(NodeJournalReconciler nodeJournals) {
        if (log.state().phase() == RunState.RunPhase.COMMITTED) {
            return Optional.empty();
        }
        var reboot = nodeJournals.findRebootedHost(log.state());
        if (reboot.isPresent() && new RollbackPrecheck(fleet).canRollBack(log.state())) {
            return reboot;
        }
        return Optional.empty();
    }

    /** Calls {@link #rollBack(StopCause, List)} without user decisions about actions with an unknown outcome. */
    public RunOutcome rollBack(StopCause cause) {
        return rollBack(cause, List.of());
    }

    /**
     * Rolls back an unfinished run from its journal. A run that has reached a checkpoint is rolled back only to that
     * checkpoint, and ends as partly applied. A run that has a {@link RollbackObstacle} is stopped instead.
     *
     * @throws IllegalStateException if the run is committed
     */
    public RunOutcome rollBack(StopCause cause, List<UnknownOutcomeAction.UserDecision> decisions) {
        if (log.state().phase() == RunState.RunPhase.COMMITTED) {
            throw new IllegalStateException("run " + claim.run() + " is committed and can only be resumed");
        }
        endRequested = true;
        return runUnlessLockIsLost(() -> lockAndRollBack(cause, decisions));
    }

    /**
     * Rolls back a run on hosts that were down while another run replaced the data on the remaining hosts. Files and
     * data are restored, but services stay stopped because their cluster no longer exists.
     */
    public RunOutcome rollBackSupersededRun(StopCause cause) {
        superseded = true;
        stages.setSource(StageSource.unavailable("a later run has replaced the cluster"));
        return rollBack(cause);
    }

    private RunOutcome lockAndRollBack(StopCause cause, List<UnknownOutcomeAction.UserDecision> decisions) {
        // A command with an unknown outcome is reported as unresolved unless the user has specified its outcome. All
        // other actions are rolled back.
        return runWithLocks(HostReachabilityPolicy.ANY_HOST, decisions, _ -> List.of(), _ -> rollBackAfterPause(cause));
    }

    private enum HostReachabilityPolicy {
        EVERY_HOST,
        /**
         * The rollback can proceed if at least one host is reachable. The other hosts are reported as unresolved until
         * they are reachable again.
         */
        ANY_HOST
    }

    private RunOutcome runWithLocks(
            HostReachabilityPolicy required,
            List<UnknownOutcomeAction.UserDecision> decisions,
            Function<NodeJournalReconciler, List<UnknownOutcomeAction>> inDoubtActions,
            Function<NodeJournalReconciler, RunOutcome> work) {
        var lockResult = locks.acquire();
        boolean hasEnoughHosts = lockResult.unavailable().isEmpty()
                || (required == HostReachabilityPolicy.ANY_HOST
                        && lockResult.unavailable().size() < fleet.nodes().size());
        if (!lockResult.rejected().isEmpty() || !hasEnoughHosts) {
            boolean canRollBack = lockResult.rejected().isEmpty()
                    && RollbackObstacle.find(log.state()).isEmpty()
                    && lockResult.unavailable().size() < fleet.nodes().size();
            return leaveRunUnfinished(new RunOutcome.NotStartedOutcome(
                    canRollBack
                            ? lockResult.unavailable().stream()
                                    .map(this::addRollbackHint)
                                    .toList()
                            : lockResult.allFailures()));
        }
        var journals = locks.readJournals();
        var newer = locks.findHostsWithNewerEpoch(journals);
        if (newer.isEmpty()) {
            newer = findConflictsWithLaterRuns(journals.keySet());
        }
        if (!newer.isEmpty()) {
            var refusal = leaveRunUnfinished(new RunOutcome.NotStartedOutcome(newer));
            locks.release();
            return refusal;
        }
        var nodeJournals = new NodeJournalReconciler(journals, log.state().attempt());
        var ahead = findHostsAheadOfJournal(nodeJournals);
        if (!ahead.isEmpty()) {
            return leaveRunUnfinished(new RunOutcome.NotStartedOutcome(
                    ahead.stream().map(locks::describeUnknownProgress).toList()));
        }
        nodeJournals.resolveInDoubtActions(log.state(), clock.instant()).forEach(log::write);
        recordUserDecisions(decisions, nodeJournals);
        stages.setEarlierProgress(nodeJournals, decisions);
        var undecided = inDoubtActions.apply(nodeJournals);
        var outcome =
                undecided.isEmpty() ? work.apply(nodeJournals) : new RunOutcome.DecisionRequiredOutcome(undecided);
        return outcome instanceof RunOutcome.NotStartedOutcome refusal
                ? leaveRunUnfinished(refusal)
                : finishRun(outcome);
    }

    private RunOutcome.UnresolvedAction addRollbackHint(RunOutcome.UnresolvedAction unavailable) {
        return new RunOutcome.UnresolvedAction(
                unavailable.host(),
                unavailable.step(),
                unavailable.action(),
                OperationFailure.of(unavailable.failure().summary()
                        + ". The run needs every host to continue. To roll back the other hosts instead, run "
                        + SuggestedCommand.of("rollback", claim.run()).inBackticks()));
    }

    private List<String> findHostsAheadOfJournal(NodeJournalReconciler nodeJournals) {
        return switch (log.state().phase()) {
            case FORWARD, COMMITTING -> nodeJournals.findHostsAheadOf(log.state(), endRequested);
            case FAILED, BACKWARD, PAUSED -> nodeJournals.findHostsAheadOf(log.state(), true);
            // A committed run goes only forward, and a host does not repeat an action that it has recorded.
            case NEW, COMMITTED, ENDED -> List.of();
        };
    }

    /** A committed run is exempt, because it releases its locks on purpose and has no other way to finish. */
    private List<RunOutcome.UnresolvedAction> findConflictsWithLaterRuns(Set<String> hosts) {
        if (log.state().isStopped()) {
            return new LaterRunGuard(fleet, claim.run(), log.state()).findLaterChanges(hosts);
        }
        var phase = log.state().phase();
        var checked = new LinkedHashSet<>(hosts);
        if (superseded) {
            // The rollback changes only the hosts that were down. Such a host may have rejoined the cluster since.
            checked.retainAll(PendingRollbackHostFinder.findHostsWithChanges(log.state()));
        }
        return phase == RunState.RunPhase.COMMITTED
                ? List.of()
                : new LaterRunGuard(fleet, claim.run(), log.state())
                        .findConflicts(
                                checked,
                                endRequested
                                        || phase == RunState.RunPhase.FAILED
                                        || phase == RunState.RunPhase.BACKWARD);
    }

    /** Ends a process that refuses to continue a run. The run stays in the state in which the process found it. */
    private RunOutcome leaveRunUnfinished(RunOutcome.NotStartedOutcome refusal) {
        if (log.state().isStopped()) {
            return finishRun(refusal);
        }
        if (log.state().phase() == RunState.RunPhase.COMMITTED) {
            locks.release();
        }
        return refusal;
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

    private RunOutcome executeRemainingSteps() {
        return finishStages(stages.runForward());
    }

    private RunOutcome finishStages(StageRunner.Ending ending) {
        return switch (ending) {
            case StageRunner.Ending.Finished(var outcome) -> outcome;
            case StageRunner.Ending.Failed(var event) -> handleFailure(event);
        };
    }

    private RunOutcome handleFailure(RunEvent.RunFailed event) {
        var failed = log.state().applyEvent(event);
        if (RollbackObstacle.find(failed).isEmpty()) {
            var blocker = new RollbackPrecheck(fleet).findRollbackBlocker(failed);
            if (blocker.isPresent()) {
                // The failure stays out of the journal, because only going forward can end this run.
                return new RunOutcome.InterruptedOutcome(event.cause(), blocker);
            }
            if (event.report().resultsLength() == 0) {
                // Without an interpreter, the start of the rollback says everything that the event would say.
                return runRollback(event.cause());
            }
        }
        log.write(event);
        return rollBackOrStop();
    }

    /** Runs {@code always}, and then makes the one decision of a failed run. */
    private RunOutcome rollBackOrStop() {
        var cause = log.state().cause().orElseThrow();
        if (!stages.runCleanup()) {
            return new RunOutcome.InterruptedOutcome(cause);
        }
        if (RollbackObstacle.find(log.state()).isEmpty()) {
            return runRollback(cause);
        }
        int lastStarted = Collections.max(log.state().steps().keySet());
        var steps = log.state().plan().orElseThrow().steps().subList(0, lastStarted + 1);
        RetainedPathArchiver.archive(steps, fleet, claim, log);
        // A takeover that finds this note on no host comes to the same decision.
        var _ = locks.appendNoteOnAllHosts(RunProgressJournalEntries.STOPPED);
        return RunOutcome.StoppedOutcome.of(log.state());
    }

    private RunOutcome runRollback(StopCause cause) {
        announceRollback(cause);
        var result = undoSteps();
        if (result.isComplete()) {
            return finishRollback(cause);
        }
        return interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW
                ? new RunOutcome.InterruptedOutcome(cause)
                : new RunOutcome.ManualInterventionOutcome(
                        cause, false, result.unresolvedActions(), result.unreachable());
    }

    private RunOutcome finishRollback(StopCause cause) {
        var plan = log.state().plan().orElse(new RunPlan(List.of()));
        if (plan.countForwardSteps() < plan.steps().size()) {
            RetainedPathArchiver.archive(
                    plan.steps().subList(plan.countForwardSteps(), plan.steps().size()), fleet, claim, log);
        }
        var checkpoint = log.state().findLastCheckpoint();
        return checkpoint.isPresent()
                ? endAtCheckpoint(cause, checkpoint.get())
                : RunOutcome.RolledBackOutcome.of(cause, log.state());
    }

    private void announceRollback(StopCause cause) {
        // A host that was lost during the commit may have stored its commit record, which must no longer count.
        boolean mayHaveCommitRecord = log.state().phase() == RunState.RunPhase.COMMITTING
                || log.state().phase() == RunState.RunPhase.FAILED;
        log.write(new RunEvent.RollbackBegan(clock.instant(), cause));
        // A host that returns later must learn of the rollback, even if the other hosts had nothing to undo.
        if (mayHaveCommitRecord
                || !locks.lockFailuresByHost().isEmpty()
                || log.state().undoableSteps().values().stream()
                        .anyMatch(step -> RunProgressJournalEntries.shouldRecordStepStartOnAllHosts(step.roles()))) {
            // Ignore unreachable hosts here, because the rollback reports them.
            var _ = locks.appendNoteOnAllHosts(ReconstructedJournal.ROLLBACK_NOTE);
        }
    }

    /** Undoes the steps since the last checkpoint, with a second try on the hosts that were lost and have returned. */
    private RollbackRunner.RollbackResult undoSteps() {
        var rollback = new RollbackRunner(fleet, log, clock, interrupt, claim, superseded);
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

    private RunOutcome finishRun(RunOutcome outcome) {
        var ending = switch (outcome) {
            case RunOutcome.SuccessOutcome _ -> ExitState.SUCCEEDED;
            case RunOutcome.RolledBackOutcome _, RunOutcome.NotStartedOutcome _ -> ExitState.ROLLED_BACK;
            case RunOutcome.CheckpointOutcome stopped -> stopped.paused() ? ExitState.PAUSED : ExitState.PARTLY_APPLIED;
            case RunOutcome.StoppedOutcome _ -> ExitState.STOPPED;
            case RunOutcome.ManualInterventionOutcome _, RunOutcome.DecisionRequiredOutcome _ -> ExitState.STUCK;
            case RunOutcome.InterruptedOutcome _, RunOutcome.LockLostOutcome _ -> ExitState.INTERRUPTED;
        };
        if (!(outcome instanceof RunOutcome.SuccessOutcome
                || outcome instanceof RunOutcome.NotStartedOutcome
                || outcome instanceof RunOutcome.DecisionRequiredOutcome)) {
            logins.checkAfterFailure();
        }
        // A stopped run that could not be resumed stays stopped.
        log.write(new RunEvent.RunEnded(clock.instant(), log.state().isStopped() ? ExitState.STOPPED : ending));
        if (ending == ExitState.SUCCEEDED) {
            log.state().plan().ifPresent(plan -> RetainedPathArchiver.archive(plan.steps(), fleet, claim, log));
        }
        // An unfinished run keeps its host locks so that no other run can start. A committed run always releases them,
        // because the hosts would otherwise stay locked permanently and block a new restore.
        if (log.state().phase() == RunState.RunPhase.ENDED || log.state().phase() == RunState.RunPhase.COMMITTED) {
            locks.release();
        }
        return outcome;
    }
}
