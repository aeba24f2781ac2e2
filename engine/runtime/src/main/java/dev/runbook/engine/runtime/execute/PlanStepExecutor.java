package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.ActionResult;
import dev.runbook.engine.runtime.execute.RunDecision.StepMode;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.plan.RollbackLimits;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogPolicy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Executes the steps that {@link StepDecision} chooses, continuing each step from its status in the journal. */
final class PlanStepExecutor {
    /** The interval at which to check for an interrupt while waiting for the user's confirmation. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private static final Duration DIAGNOSIS_TIMEOUT = Duration.ofSeconds(10);

    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final Clock clock;
    private final RunCancellationSignal interrupt;
    private final NodeLockRequest claim;
    private final NodeJournalReconciler nodeJournals;
    private final StepRunner runner;
    private final StageResultCollector collector;

    private final EditedFileGuard files;

    private final Map<String, RunOutcome.UnresolvedAction> unclaimedHosts;
    private final Set<String> droppedHosts;
    private final List<RunOutcome.UnresolvedAction> unresolvedActions = new ArrayList<>();
    private Optional<StopCause> firstFailure = Optional.empty();

    /** The hosts on which the task that ends the run has failed, by step index. */
    private final Map<Integer, Set<String>> failedHosts = new HashMap<>();

    PlanStepExecutor(
            StepRunner runner,
            NodeJournalReconciler nodeJournals,
            EditedFileGuard files,
            Map<String, RunOutcome.UnresolvedAction> unclaimedHosts) {
        this.files = files;

        this.unclaimedHosts = new LinkedHashMap<>(unclaimedHosts);
        this.droppedHosts = new LinkedHashSet<>(unclaimedHosts.keySet());
        this.fleet = runner.fleet();
        this.log = runner.log();
        this.clock = runner.clock();
        this.interrupt = runner.interrupt();
        this.claim = runner.claim();
        this.nodeJournals = nodeJournals;
        this.runner = runner;
        this.collector = runner.collector();
    }

    Set<String> listActiveHosts() {
        var hosts = new LinkedHashSet<>(fleet.nodes().keySet());
        hosts.removeAll(droppedHosts);
        return hosts;
    }

    Observations.Performed perform(List<RunPlan.Step> steps, StepMode mode) {
        if (mode == StepMode.COMMITTED) {
            // A refusal would leave the services stopped, and the run can no longer roll back.
            fleet.relaxSudoLogPolicy(SudoLogPolicy.REPORT);
        }
        var step = steps.getFirst();
        ReconstructedJournal.createDowntimeStartEntry(step, clock.instant())
                .ifPresent(note -> appendToHostJournals(step.actions().keySet(), note));
        var failures = step.commits()
                ? commitRun(step)
                : steps.size() > 1 ? executeStepsIndependentlyPerHost(steps) : executeStep(step, mode);
        var failure = failures.values().stream().findFirst();
        if (mode != StepMode.REVERSIBLE) {
            firstFailure = firstFailure.or(() -> failure);
            failures.forEach((host, cause) -> unresolvedActions.add(toUnresolvedAction(host, step, cause)));
            droppedHosts.addAll(failures.keySet());
        } else if (failure.isPresent() && step.rollsBack()) {
            finishFailedTask(log.state().plan().orElseThrow(), failures);
        }
        return new Observations.Performed(
                step,
                failure,
                firstFailure.map(
                        cause -> new RunOutcome.ManualInterventionOutcome(cause, true, unresolvedActions, Set.of())));
    }

    /**
     * Runs the remaining steps of a task that has failed, as Ansible runs the other hosts and the later items of a loop.
     * A run that stops then leaves the hosts as Ansible would. Nothing more is started after an interrupt or a lost host.
     */
    private void finishFailedTask(RunPlan plan, Map<String, StopCause> failures) {
        if (!recordFailedHosts(failures)) {
            return;
        }
        for (var step : plan.steps()
                .subList(Collections.min(failedHosts.keySet()) + 1, plan.steps().size())) {
            if (!step.roles().contains(RollbackLimits.CONTINUES_TASK)
                    || step.question().isPresent()
                    || interrupt.requestedMode() != RunCancellationSignal.CancellationMode.NONE
                    || (!log.state().finished().contains(step.index())
                            && !recordFailedHosts(executeStep(step, StepMode.REVERSIBLE)))) {
                return;
            }
        }
    }

    /** Returns false if one of the failures has left a result unknown. */
    private boolean recordFailedHosts(Map<String, StopCause> failures) {
        for (var cause : failures.values()) {
            if (!(cause instanceof StopCause.ActionFailed failed)
                    || !collector.hasKnownOutcome(
                            log.state().plan().orElseThrow().steps().get(failed.step()), failed.host())) {
                return false;
            }
            failedHosts.computeIfAbsent(failed.step(), _ -> new HashSet<>()).add(failed.host());
        }
        return true;
    }

    Observations.Result confirm(RunPlan.Step step, ConfirmationPrompter operator) {
        var question = step.question().orElseThrow();
        var response = operator.confirm(question);
        boolean hasWaited = !response.isDone();
        return awaitConfirmation(response, question.limit())
                ? new Observations.Confirmed(hasWaited)
                : new Observations.Declined(step);
    }

    Optional<StopCause> findEditedFile(RunPlan.Step step) {
        return files.findEditedFiles(listActiveHosts()).stream()
                .findFirst()
                .map(edit -> new StopCause.ActionFailed(
                        step.index(), step.name(), edit.host(), edit.action(), edit.failure()));
    }

    /** Returns whether the user confirmed before an interrupt or the timeout. */
    private boolean awaitConfirmation(Future<Boolean> response, Duration timeout) {
        var deadline = System.nanoTime() + timeout.toNanos();
        var confirmed = Optional.<Boolean>empty();
        while (confirmed.isEmpty()
                && interrupt.requestedMode() == RunCancellationSignal.CancellationMode.NONE
                && System.nanoTime() < deadline) {
            confirmed = pollConfirmation(response);
        }
        response.cancel(true);
        return confirmed.orElse(false);
    }

    private static Optional<Boolean> pollConfirmation(Future<Boolean> response) {
        try {
            return Optional.of(response.get(POLL_INTERVAL.toNanos(), TimeUnit.NANOSECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("failed to prompt for confirmation", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of(false);
        }
    }

    /** Returns the hosts that do not run a step, with the result that their actions get. */
    private Map<String, ActionResult> findSkippedHosts(RunPlan.Step step) {
        var skipped = new HashMap<String, ActionResult>();
        for (var host : listActiveHosts()) {
            if (log.state().skipsHandler(step, host)) {
                skipped.put(host, ActionResult.UnchangedResult.NOT_NOTIFIED);
            } else if (step.isOmittedOn(host)) {
                // The operator has agreed to do the step by hand, so its handlers run, and a rollback reports its
                // changes.
                skipped.put(
                        host,
                        new ActionResult.SuccessResult(
                                Duration.ZERO,
                                Optional.of("omitted, because only the machine that started the run has this step")));
            }
        }
        return skipped;
    }

    private Map<String, StopCause> executeStep(RunPlan.Step step, StepMode mode) {
        var pending = beginStep(step, findSkippedHosts(step), mode);
        if (mode != StepMode.CLEANUP) {
            recordStepStartOnHosts(List.of(step));
        }
        droppedHosts.forEach(host -> {
            var left = pending.remove(host);
            if (left != null) {
                runner.reportNotStarted(host, left, log::write);
                unresolvedActions.add(describeSkippedStep(host, step));
            }
        });
        boolean isJudged = step.roles().contains(RunPlan.JUDGED);
        var scope = mode != StepMode.REVERSIBLE || isJudged
                ? StepRunner.FailureScope.PER_HOST
                : chooseFailureScope(List.of(step));
        var failures = runner.execute(pending, scope, log::write);
        if (isJudged && !mayHaveCancelledActions(mode)) {
            failures.keySet().removeIf(host -> collector.hasKnownOutcome(step, host));
        }
        files.recordVersionsAfter(List.of(step), listActiveHosts());
        if (failures.isEmpty()
                && !failedHosts.containsKey(step.index())
                && droppedHosts.stream().allMatch(host -> step.actionsOn(host).isEmpty())) {
            log.write(new RunEvent.StepEnded(clock.instant(), step.index()));
        }
        return failures;
    }

    /** Lets the other hosts finish a task if no rollback may follow that would take their half-done work back. */
    private static StepRunner.FailureScope chooseFailureScope(List<RunPlan.Step> steps) {
        for (var step : steps.subList(1, steps.size())) {
            if (!step.roles().contains(RollbackLimits.CONTINUES_TASK)) {
                return StepRunner.FailureScope.ALL_HOSTS;
            }
        }
        return steps.getFirst().roles().contains(RollbackLimits.MAY_STOP_RUN)
                ? StepRunner.FailureScope.PER_HOST
                : StepRunner.FailureScope.ALL_HOSTS;
    }

    private boolean mayHaveCancelledActions(StepMode mode) {
        return switch (interrupt.requestedMode()) {
            case NONE -> false;
            case ROLL_BACK -> mode == StepMode.REVERSIBLE;
            case STOP_NOW -> true;
        };
    }

    /**
     * Records the start of a step in the journal of every host, if another machine would need that record to take over
     * the run. Of steps that start together, the last is recorded, because a lost host may have reached any of them.
     */
    private void recordStepStartOnHosts(List<RunPlan.Step> steps) {
        var step = steps.getLast();
        if (ReconstructedJournal.isAnnouncedByItsStage(log.state().plan().orElseThrow(), step)) {
            return;
        }
        boolean changes = steps.stream().flatMap(RunPlan.Step::streamActions).anyMatch(Action::changesHostState);
        boolean needsNote = (RunProgressJournalEntries.shouldRecordStepStartOnAllHosts(step.roles())
                        && !canLeaveNoteToNextStep(steps))
                || log.state().attempt() > 1
                // A takeover that cannot reach a host must know that its command may have run.
                || (step.canPreventRollback() && fleet.nodes().size() > 1);
        if (step.isCheckpoint() || (changes && needsNote)) {
            appendToHostJournals(
                    listActiveHosts(),
                    RunProgressJournalEntries.formatStepStartEntry(
                            step.index(), log.state().attempt()));
        }
    }

    /**
     * A command with {@code changed_when: false} leaves nothing for a rollback, so a takeover only has to learn of the steps
     * that follow it. All hosts store the next stage, and a further step of the batch has its own note.
     */
    private boolean canLeaveNoteToNextStep(List<RunPlan.Step> steps) {
        var planned = log.state().plan().orElseThrow().steps();
        int next = steps.getLast().index() + 1;
        if (next < planned.size()
                && !RunProgressJournalEntries.shouldRecordStepStartOnAllHosts(
                        planned.get(next).roles())) {
            return false;
        }
        return steps.stream().flatMap(RunPlan.Step::streamActions).allMatch(Action::isDeclaredUnchanged);
    }

    /** Executes the steps on each host without waiting for the other hosts. */
    private Map<String, StopCause> executeStepsIndependentlyPerHost(List<RunPlan.Step> steps) {
        log.write(new RunEvent.StepsReleased(
                clock.instant(), steps.getFirst().index(), steps.getLast().index()));
        recordStepStartOnHosts(steps);
        var pending = new LinkedHashMap<String, List<PendingAction>>();
        for (var step : steps) {
            for (var host : step.actions().keySet()) {
                var hostActions = findRemainingActions(step, host, /* isFirstAttempt= */ true);
                pending.computeIfAbsent(host, _ -> new ArrayList<>()).addAll(hostActions);
            }
        }
        pending.values().removeIf(List::isEmpty);
        var results = new ActionResultSequencer(log, clock, steps, pending, step -> {
            log.write(step.toWriteAheadEvent(clock.instant()));
            step.actions().keySet().forEach(host -> markRollbackOnlyActionsDone(step.index(), host));
        });
        var failures = runner.execute(pending, chooseFailureScope(steps), results);
        if (!failures.isEmpty()) {
            results.flushAfterFailure();
        }
        files.recordVersionsAfter(steps, listActiveHosts());
        return failures;
    }

    /** Writes the actions that a step is about to execute to the journal, and returns the pending actions by host. */
    private Map<String, List<PendingAction>> beginStep(
            RunPlan.Step step, Map<String, ActionResult> skipped, StepMode mode) {
        var before = Optional.ofNullable(log.state().steps().get(step.index()));
        if (before.isEmpty()) {
            log.write(step.toWriteAheadEvent(clock.instant()));
        }
        var state = before.orElseGet(() -> log.state().getStep(step.index()));
        boolean repeated = log.state().finished().contains(step.index());
        var pending = new LinkedHashMap<String, List<PendingAction>>();
        var indexes = new TreeMap<String, List<Integer>>();
        for (var host : step.actions().keySet()) {
            markRollbackOnlyActionsDone(step.index(), host);
            if (failedHosts.getOrDefault(step.index(), Set.of()).contains(host)
                    || collector.hasFailureToJudge(step.index(), state, host)) {
                continue;
            }
            var hostActions = repeated
                    ? PendingAction.listNonRollbackActions(step.index(), state, host)
                    : findRemainingActions(step, host, before.isEmpty());
            if (before.isPresent() && !repeated && !awaitsRunningCommand(host, hostActions)) {
                hostActions = PendingAction.prependStaleChecks(step.index(), state, host, hostActions);
            }
            var skipResult = skipped.get(host);
            if (skipResult != null) {
                hostActions.forEach(each -> log.write(each.toActionEndedEvent(clock.instant(), host, skipResult)));
                continue;
            }
            if (!hostActions.isEmpty()) {
                pending.put(host, hostActions);
                // A failure in a cleanup stage is final, so the action must keep its status.
                if (!(mode == StepMode.CLEANUP && droppedHosts.contains(host))) {
                    indexes.put(
                            host, hostActions.stream().map(PendingAction::index).toList());
                }
            }
        }
        if (before.isPresent() && !indexes.isEmpty()) {
            log.write(new RunEvent.StepResumed(clock.instant(), step.index(), indexes));
        }
        return pending;
    }

    /** Returns the remaining actions of a step that has started on a host, in order. */
    private List<PendingAction> findRemainingActions(RunPlan.Step step, String host, boolean isFirstAttempt) {
        return PendingAction.findRemainingActions(
                log.state(), step.index(), host, isFirstAttempt, claim.epoch(), nodeJournals);
    }

    /** Returns whether the first action reattaches to a command. The host allows this only at the start of a batch. */
    private boolean awaitsRunningCommand(String host, List<PendingAction> actions) {
        return actions.stream()
                .limit(1)
                .anyMatch(first -> nodeJournals
                        .findRunningCommand(
                                host, ActionSequenceNumbers.toBaseSequenceNumber(first.number()), first.action())
                        .isPresent());
    }

    /** Marks actions that run only during a rollback as done, because a rollback skips actions that are not done. */
    private void markRollbackOnlyActionsDone(int number, String host) {
        var step = log.state().getStep(number);
        for (int index = 0; index < step.actionsOn(host).size(); index++) {
            if (!step.actionsOn(host).get(index).direction().appliesToNormalRun()
                    && step.status(host, index) == ActionStatus.IN_DOUBT) {
                log.write(new RunEvent.ActionEnded(
                        clock.instant(), number, host, index, new ActionResult.SuccessResult(Duration.ZERO)));
            }
        }
    }

    /**
     * Commits the run by writing a commit record to every host. Until all hosts have the record, any failure rolls back
     * the run. A reboot between steps counts as a failure.
     */
    private Map<String, StopCause> commitRun(RunPlan.Step step) {
        log.write(new RunEvent.CommitBegan(clock.instant(), step.index()));
        var journals = new ConcurrentHashMap<String, NodeJournal>();
        var unread = NodeSet.runInParallel(
                fleet.nodes().keySet(),
                host -> sendCommitRequest(
                        step, host, () -> journals.put(host, fleet.node(host).readJournal(claim.run()))));
        var reboots = new HashMap<String, StopCause>();
        journals.forEach((host, journal) -> new NodeJournalReconciler(
                        Map.of(host, journal), log.state().attempt())
                .findRebootedHost(log.state())
                .ifPresent(cause -> reboots.put(host, cause)));
        // The check probes every host, so it must not run next to other requests.
        if (!reboots.isEmpty() && !new RollbackPrecheck(fleet).canRollBack(log.state())) {
            reboots.clear();
        }
        var results = NodeSet.runInParallel(
                fleet.nodes().keySet(),
                host -> Objects.requireNonNull(unread.get(host))
                        .or(() -> Optional.ofNullable(reboots.get(host)))
                        .or(() -> sendCommitRequest(
                                step,
                                host,
                                () -> fleet.node(host).appendJournalNote(claim, ReconstructedJournal.COMMIT_NOTE))));
        var failures = new LinkedHashMap<String, StopCause>();
        results.forEach((host, cause) -> cause.ifPresent(reason -> failures.put(host, reason)));
        if (failures.isEmpty()) {
            log.write(new RunEvent.RunCommitted(clock.instant(), step.index()));
        } else {
            // The run's commit record did not reach every host, so revoke it on the hosts that stored it.
            appendToHostJournals(
                    results.keySet().stream()
                            .filter(host -> !failures.containsKey(host))
                            .toList(),
                    ReconstructedJournal.COMMIT_REVOKED_NOTE);
        }
        return failures;
    }

    private Optional<StopCause> sendCommitRequest(
            RunPlan.Step step, String host, RunEventRecorder.HostRequest request) {
        return log.sendWithLock(request)
                .map(e -> new StopCause.HostLost(step.index(), step.name(), host, String.valueOf(e.getMessage())));
    }

    private RunOutcome.UnresolvedAction describeSkippedStep(String host, RunPlan.Step step) {
        var reason = unclaimedHosts.remove(host);
        if (reason != null) {
            firstFailure = firstFailure.or(() -> Optional.of(new StopCause.HostLost(
                    step.index(), step.name(), host, reason.failure().summary())));
            return reason;
        }
        return diagnoseEarlierFailure(host, step)
                .orElseGet(() -> new RunOutcome.UnresolvedAction(
                        host, step.name(), "run this step", "skipped because an earlier step failed on this host"));
    }

    /**
     * Runs the health probes of a skipped step once, to diagnose an earlier failure on the host. The result is not
     * recorded in the journal, so a resumed run repeats the probes.
     */
    private Optional<RunOutcome.UnresolvedAction> diagnoseEarlierFailure(String host, RunPlan.Step step) {
        for (var action : step.actionsOn(host)) {
            var probe = action.streamEffects(Effect.WaitsFor.class)
                    .map(Effect.WaitsFor::probe)
                    .findFirst();
            if (probe.filter(Probe::isUsefulForFailureDiagnosis).isPresent()) {
                try {
                    if (fleet.node(host).evaluateProbe(probe.get(), DIAGNOSIS_TIMEOUT)
                                    instanceof ProbeResult.ProbeFailure(var found, var permanent, var _)
                            && permanent) {
                        return Optional.of(
                                new RunOutcome.UnresolvedAction(host, step.name(), action.describe(), found));
                    }
                } catch (NodeUnreachableException e) {
                    return Optional.of(new RunOutcome.UnresolvedAction(
                            host, step.name(), "reach the host", String.valueOf(e.getMessage())));
                }
            }
        }
        return Optional.empty();
    }

    private static RunOutcome.UnresolvedAction toUnresolvedAction(String host, RunPlan.Step step, StopCause cause) {
        return switch (cause) {
            case StopCause.ActionFailed failed ->
                new RunOutcome.UnresolvedAction(host, step.name(), failed.action(), failed.failure());
            case StopCause.HostLost lost ->
                new RunOutcome.UnresolvedAction(host, step.name(), "reach the host", lost.reason());
            case StopCause.TaskFailed failed ->
                new RunOutcome.UnresolvedAction(host, step.name(), "continue", failed.reason());
            case StopCause.LoginFailed failed ->
                new RunOutcome.UnresolvedAction(host, step.name(), "continue", failed.describe());
            case StopCause.StopRequested requested ->
                new RunOutcome.UnresolvedAction(host, step.name(), "continue", requested.by());
        };
    }

    /**
     * Writes a note to the journal on each host, ignoring unreachable hosts. The next step reports those hosts, and a
     * process that takes over the run can read the note from another host.
     */
    private void appendToHostJournals(Collection<String> hosts, String text) {
        NodeSet.runInParallel(
                hosts, host -> log.sendWithLock(() -> fleet.node(host).appendJournalNote(claim, text)));
    }
}
