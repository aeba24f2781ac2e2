package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.action.Probe;
import dev.runbook.api.action.ProbeResult;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import dev.runbook.engine.transport.SudoLogPolicy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Rolls back a run by doing the work that {@link RollbackOrder} lists.
 * If an undo fails on a host, the rollback stops on that host, because the
 * preconditions of the remaining undo actions may not hold. The other hosts continue unless {@link RollbackQuorumGuard}
 * prevents it. See also {@link UndoPostponement}.
 */
final class RollbackRunner {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(20);

    private static final String PENDING_REBOOT_MESSAGE = "the reboot is still pending, so the host can go down at any"
            + " time. Wait until the host has rebooted. Alternatively, cancel the reboot and remove the file"
            + " /var/lib/runbook/lock/reboot on the host";

    private final NodeSet fleet;
    private final RunEventRecorder log;
    private final Clock clock;
    private final RunCancellationSignal interrupt;
    private final NodeLockRequest claim;

    private final boolean superseded;
    private final Set<String> unreachable = ConcurrentHashMap.newKeySet();

    /** The hosts that have responded with a failure. They are not lost, although a repeated rollback skips them. */
    private final Set<String> failed = new HashSet<>();

    /**
     * Creates a rollback runner. If {@code superseded} is true, a later run has replaced the original cluster, so its
     * services are not restarted.
     */
    RollbackRunner(
            NodeSet fleet,
            RunEventRecorder log,
            Clock clock,
            RunCancellationSignal interrupt,
            NodeLockRequest claim,
            boolean superseded) {
        this.superseded = superseded;
        this.fleet = fleet;
        this.log = log;
        this.clock = clock;
        this.interrupt = interrupt;
        this.claim = claim;
    }

    /**
     * The result of a rollback.
     *
     * @param unresolvedByHost the action that could not be undone, by host
     * @param unreachable the subset of those hosts that were unreachable
     * @param reachedAllSteps whether the rollback reached every step
     */
    record RollbackResult(
            Map<String, RunOutcome.UnresolvedAction> unresolvedByHost,
            Set<String> unreachable,
            boolean reachedAllSteps) {
        RollbackResult {
            unresolvedByHost = Collections.unmodifiableMap(new LinkedHashMap<>(unresolvedByHost));
            unreachable = Set.copyOf(unreachable);
        }

        boolean isComplete() {
            return reachedAllSteps && unresolvedByHost.isEmpty();
        }

        List<RunOutcome.UnresolvedAction> unresolvedActions() {
            return List.copyOf(unresolvedByHost.values());
        }

        Map<String, RunOutcome.UnresolvedAction> getUnresolvedExcluding(Set<String> hosts) {
            var others = new LinkedHashMap<>(unresolvedByHost);
            others.keySet().removeAll(hosts);
            return others;
        }
    }

    /** Undoes the steps of a run on all hosts except {@code skippedHosts}, which maps each host to a reason. */
    RollbackResult run(RunState state, Map<String, RunOutcome.UnresolvedAction> skippedHosts) {
        fleet.relaxSudoLogPolicy(SudoLogPolicy.REPORT);
        var unresolved = new LinkedHashMap<>(skippedHosts);
        unresolved.keySet().retainAll(PendingRollbackHostFinder.findHostsToRollBack(state));
        unreachable.clear();
        unreachable.addAll(unresolved.keySet());
        if (hasPendingReboot(state, unresolved)) {
            // No health check can foresee the reboot, so it is not safe to undo anything on the other hosts either.
            return new RollbackResult(unresolved, unreachable, false);
        }
        BackgroundCommand.endAll(fleet, skippedHosts.keySet(), claim, log, clock);
        new ServiceHolds(fleet, state, /* rollsBack= */ true)
                .restore(skippedHosts.keySet(), claim, log)
                .forEach((host, cause) -> unresolved.put(
                        host,
                        new RunOutcome.UnresolvedAction(host, cause.stepName(), cause.action(), cause.failure())));
        boolean mayRestoredMembersServe = false;
        for (var turn : groupIntoTurns(RollbackOrder.listWork(state))) {
            if (isStopRequested()) {
                return new RollbackResult(unresolved, unreachable, false);
            }
            var postponement = choosePostponement(state, mayRestoredMembersServe);
            var possible = turn.stream()
                    .filter(work -> !unresolved.containsKey(work.host())
                            && fleet.nodes().containsKey(work.host()))
                    .toList();
            if (postponement == UndoPostponement.STARTS_AND_WAITS
                    && possible.stream()
                            .anyMatch(work -> UndoPostponement.mayStartServiceAnyway(
                                    work.actions().undos()))) {
                return new RollbackResult(unresolved, unreachable, false);
            }
            boolean isFinished = true;
            if (turn.stream().anyMatch(UndoWork::isRolling)) {
                isFinished = undoOneHostAtATime(possible, postponement, unresolved);
            } else if (!possible.isEmpty()) {
                undoInParallel(possible, postponement, unresolved);
            }
            unresolved.keySet().stream()
                    .filter(host -> !unreachable.contains(host))
                    .forEach(failed::add);
            mayRestoredMembersServe |= !superseded
                    && RollbackQuorumGuard.canRestoredMembersFormQuorum(
                            turn.getFirst().step(), unresolved.keySet());
            if (!isFinished || (mayRestoredMembersServe && !isOnlyMinorityReachable(state))) {
                return new RollbackResult(unresolved, unreachable, false);
            }
        }
        return new RollbackResult(unresolved, unreachable, true);
    }

    private UndoPostponement choosePostponement(RunState state, boolean mayRestoredMembersServe) {
        if (mayRestoredMembersServe) {
            return UndoPostponement.STARTS_AND_WAITS;
        }
        return isOnlyMinorityReachable(state) ? UndoPostponement.WAITS : UndoPostponement.NOTHING;
    }

    private boolean isOnlyMinorityReachable(RunState state) {
        var lost = new HashSet<>(unreachable);
        lost.removeAll(failed);
        return state.plan().isPresent()
                && RollbackQuorumGuard.isOnlyMinorityReachable(state.plan().get(), lost);
    }

    /** Splits the work where all hosts wait for each other. A turn is one step, or the rolling restarts after a step. */
    private static List<List<UndoWork>> groupIntoTurns(List<UndoWork> all) {
        var turns = new ArrayList<List<UndoWork>>();
        for (var work : all) {
            if (turns.isEmpty() || !isSameTurn(turns.getLast().getLast(), work)) {
                turns.add(new ArrayList<>());
            }
            turns.getLast().add(work);
        }
        return turns;
    }

    private static boolean isSameTurn(UndoWork first, UndoWork second) {
        return first.position().step() == second.position().step()
                && first.position().phase() == second.position().phase()
                && (first.number() == second.number() || (first.isRolling() && second.isRolling()));
    }

    /**
     * Returns whether a host is still up although the run has requested its reboot. Adds each host whose reboot is not
     * known to be over to {@code unresolved}, so that the run keeps its locks.
     */
    private boolean hasPendingReboot(RunState state, Map<String, RunOutcome.UnresolvedAction> unresolved) {
        boolean isPending = false;
        for (var step : state.undoableSteps().values()) {
            for (var host : new TreeSet<>(step.actions().keySet())) {
                if (!hasUnfinishedReboot(step, host) || !fleet.nodes().containsKey(host)) {
                    continue;
                }
                try {
                    if (fleet.node(host).readJournal(claim.run()).rebootPending()) {
                        isPending = true;
                        unresolved.put(host, toUnresolvedReboot(step, host, PENDING_REBOOT_MESSAGE));
                    }
                } catch (NodeUnreachableException e) {
                    unreachable.add(host);
                    unresolved.put(host, toUnresolvedReboot(step, host, e.formatMessageWithoutHost(host)));
                }
            }
        }
        return isPending;
    }

    private static boolean hasUnfinishedReboot(StepState step, String host) {
        return step.hasAction(
                host, (action, status) -> action.hasEffect(Effect.RebootsHost.class) && status.isUnresolved());
    }

    private static RunOutcome.UnresolvedAction toUnresolvedReboot(StepState step, String host, String reason) {
        return new RunOutcome.UnresolvedAction(host, step.name(), "confirm that the reboot is over", reason);
    }

    private void undoInParallel(
            List<UndoWork> turn, UndoPostponement postponement, Map<String, RunOutcome.UnresolvedAction> unresolved) {
        var byHost = new LinkedHashMap<String, UndoWork>();
        turn.forEach(work -> byHost.put(work.host(), work));
        var hosts = List.copyOf(byHost.keySet());
        announce(turn.getFirst().number(), turn);
        unresolved.putAll(NodeSet.findInParallel(
                hosts, host -> undoOnHost(Objects.requireNonNull(byHost.get(host)), postponement)));
    }

    /** Restarts services on one host at a time. Returns false if the operator has stopped the rollback meanwhile. */
    private boolean undoOneHostAtATime(
            List<UndoWork> turn, UndoPostponement postponement, Map<String, RunOutcome.UnresolvedAction> unresolved) {
        var remaining = new ArrayList<>(turn);
        var announced = new HashSet<Integer>();
        while (!remaining.isEmpty() && !isStopRequested()) {
            var next = remaining.remove(chooseNext(remaining));
            if (announced.add(next.number())) {
                announce(next.number(), turn);
            }
            undoOnHost(next, postponement).ifPresent(reason -> unresolved.put(next.host(), reason));
            remaining.removeIf(work -> unresolved.containsKey(work.host()));
        }
        return remaining.isEmpty();
    }

    /** A host whose service is down goes first, because no other instance can safely stop until that service runs. */
    private int chooseNext(List<UndoWork> remaining) {
        if (remaining.stream().map(UndoWork::host).distinct().count() == 1) {
            return 0;
        }
        var blockedHosts = new HashSet<String>();
        for (int index = 0; index < remaining.size(); index++) {
            var work = remaining.get(index);
            if (blockedHosts.add(work.host())
                    && work.actions().listPreconditions().stream()
                            .allMatch(probe -> isProbeSatisfied(work.host(), probe))) {
                return index;
            }
        }
        return 0;
    }

    private void announce(int number, List<UndoWork> turn) {
        var hosts = turn.stream()
                .filter(work -> work.number() == number)
                .map(UndoWork::host)
                .toList();
        log.write(new RunEvent.StepUndoBegan(clock.instant(), number, hosts));
    }

    private boolean isStopRequested() {
        return interrupt.requestedMode() == RunCancellationSignal.CancellationMode.STOP_NOW;
    }

    private Optional<RunOutcome.UnresolvedAction> undoOnHost(UndoWork work, UndoPostponement postponement) {
        int number = work.number();
        var step = work.step();
        var host = work.host();
        var undos = work.actions();
        var immediate =
                superseded ? skipServiceStarts(number, host, undos) : postponement.selectImmediate(undos.undos());
        if (!superseded && immediate.size() < undos.undos().size()) {
            try {
                fleet.node(host).appendJournalNote(claim, UndoPostponement.JOURNAL_NOTE);
            } catch (NodeUnreachableException e) {
                unreachable.add(host);
                return Optional.of(toUnresolvedAction(
                        step, host, undos.undos().getFirst(), OperationFailure.of(e.formatMessageWithoutHost(host))));
            }
        }
        var leftover = executeUndoActions(work, immediate);
        return leftover.or(() -> undos.irreversible()
                .map(impossible -> new RunOutcome.UnresolvedAction(
                        host,
                        step.name(),
                        "undo the action \"" + impossible.action().describe() + "\"",
                        "the action cannot be undone automatically: " + impossible.reason())));
    }

    private List<StepRollbackActions.UndoAction> skipServiceStarts(int step, String host, StepRollbackActions undos) {
        undos.undos().stream()
                .filter(undo -> undo.startsOrAwaitsService())
                .forEach(undo -> log.write(new RunEvent.UndoEnded(
                        clock.instant(), step, host, undo.index(), new ActionResult.UnchangedResult(Duration.ZERO))));
        return undos.undos().stream()
                .filter(undo -> !undo.startsOrAwaitsService())
                .toList();
    }

    private Optional<RunOutcome.UnresolvedAction> executeUndoActions(
            UndoWork work, List<StepRollbackActions.UndoAction> undos) {
        int number = work.number();
        var step = work.step();
        var host = work.host();
        var budget = new ReconnectBudget();
        var pending = undos;
        while (!pending.isEmpty()) {
            var remaining = pending;
            var results = new ArrayList<ActionResult>();
            var items = remaining.stream()
                    .map(each -> new HostProgressReporter.BatchItem(number, each.index(), each.action()))
                    .toList();
            var activity = new HostProgressReporter(log.observer(), host, items, (index, result) -> {
                log.throwIfLockLost(host, result);
                var item = remaining.get(index);
                var shortened = StepRunner.shortenOutput(item.action(), result);
                var reconciled = item.isRestart()
                        ? tolerateLostDependency(work, item, shortened)
                        : reconcileUndoResult(step, host, item.index(), shortened);
                results.add(reconciled);
                log.write(new RunEvent.UndoEnded(clock.instant(), number, host, item.index(), reconciled));
            });
            fleet.node(host).execute(buildBatch(number, remaining), activity.start());
            if (results.isEmpty()) {
                results.add(new ActionResult.PreconditionFailedResult(
                        OperationFailure.of("the connection to the host was lost"), Duration.ZERO));
            }
            if (results.getLast() instanceof ActionResult.UnknownOutcomeResult
                    && budget.allowsAnotherAttempt(
                            remaining.get(results.size() - 1).index(),
                            remaining.get(results.size() - 1).action(),
                            results.getLast().took())
                    && !isStopRequested()) {
                // Retry, because each undo action is idempotent and the host or its sshd may just be restarting.
                var inDoubt = remaining.subList(results.size() - 1, remaining.size());
                pending = prependPreconditions(
                        undos, inDoubt.subList(recordCompletedUndoActions(number, host, inDoubt), inDoubt.size()));
                continue;
            }
            var failure = StepRunner.extractFailure(results.getLast());
            if (failure.isPresent()) {
                if (results.getLast() instanceof ActionResult.UnknownOutcomeResult
                        || results.getLast() instanceof ActionResult.UndeliveredResult) {
                    unreachable.add(host);
                }
                remaining
                        .subList(results.size(), remaining.size())
                        .forEach(item -> log.write(new RunEvent.UndoEnded(
                                clock.instant(), number, host, item.index(), new ActionResult.NotStartedResult())));
                return Optional.of(toUnresolvedAction(step, host, remaining.get(results.size() - 1), failure.get()));
            }
            // A host aborts a batch when an action's precondition fails, so send the remaining actions again.
            pending = remaining.subList(results.size(), remaining.size());
        }
        return Optional.empty();
    }

    /** Repeats the safety checks before the remaining changes, because the host may have been lost for minutes. */
    private static List<StepRollbackActions.UndoAction> prependPreconditions(
            List<StepRollbackActions.UndoAction> all, List<StepRollbackActions.UndoAction> remaining) {
        return remaining.stream().noneMatch(undo -> undo.action().changesHostState())
                ? remaining
                : Stream.concat(
                                all.stream().filter(StepRollbackActions.UndoAction::isPrecondition),
                                remaining.stream().filter(undo -> !undo.isPrecondition()))
                        .toList();
    }

    /** Records the undo actions that the host completed after the connection was lost, and returns their count. */
    private int recordCompletedUndoActions(int step, String host, List<StepRollbackActions.UndoAction> inDoubt) {
        var batch = buildBatch(step, inDoubt);
        log.observer().onReconnecting(host);
        try {
            int completed = new InterruptedBatchReconciler(fleet.node(host).awaitPendingActions(batch), claim.epoch())
                    .countCompleted(batch.numbers());
            for (var item : inDoubt.subList(0, completed)) {
                log.write(new RunEvent.UndoEnded(
                        clock.instant(), step, host, item.index(), new ActionResult.SuccessResult(Duration.ZERO)));
            }
            return completed;
        } catch (NodeUnreachableException e) {
            // The host is still unreachable. The next undo attempt reports the error.
            return 0;
        }
    }

    private static RunOutcome.UnresolvedAction toUnresolvedAction(
            StepState step, String host, StepRollbackActions.UndoAction item, OperationFailure failure) {
        return new RunOutcome.UnresolvedAction(host, step.name(), item.action().describe(), failure);
    }

    private ActionBatch buildBatch(int step, List<StepRollbackActions.UndoAction> undos) {
        return new ActionBatch(
                claim.run(),
                claim.epoch(),
                undos.stream()
                        .map(each -> ActionSequenceNumbers.computeUndoSequenceNumber(step, each))
                        .map(number -> ActionSequenceNumbers.computeRerunSequenceNumber(
                                number, log.state().attempt()))
                        .toList(),
                undos.stream()
                        .map(each -> ActionSequenceNumbers.nameRecord(step, each.index()))
                        .toList(),
                StepRollbackActions.adaptTo(log.state(), undos));
    }

    /**
     * Checks whether the refused undo of a move had nothing to undo, and if so treats it as successful.
     * There is nothing to undo if the original action never ran, or if another process undid it and crashed before
     * recording the result. The check uses a probe, because hosts report failed preconditions only as text.
     */
    private ActionResult reconcileUndoResult(StepState step, String host, int index, ActionResult result) {
        boolean mayBeAlreadyUndone =
                step.status(host, index) != ActionStatus.DONE || step.isUndoOutcomeUnknown(host, index);
        return result instanceof ActionResult.PreconditionFailedResult
                        && mayBeAlreadyUndone
                        && step.actionsOn(host)
                                .get(index)
                                .streamEffects(Effect.MovesPath.class)
                                .anyMatch(move -> isProbeSatisfied(host, new Probe.PathExistsProbe(move.path())))
                ? new ActionResult.UnchangedResult(result.took())
                : result;
    }

    /**
     * Turns the failure of a repeated command into a note, if the rollback may have removed what the command needs.
     * No later attempt could succeed then, so the failure would keep the run unfinished for good.
     */
    private ActionResult tolerateLostDependency(
            UndoWork work, StepRollbackActions.UndoAction undo, ActionResult result) {
        if ((result instanceof ActionResult.FailedResult || result instanceof ActionResult.PreconditionFailedResult)
                && !isStopRequested()
                && work.mayHaveLostDependency(path -> isProbeSatisfied(work.host(), new Probe.PathAbsentProbe(path)))) {
            return new ActionResult.SuccessResult(
                    result.took(),
                    Optional.of("could not " + undo.action().describe() + " with the restored files: "
                            + result.findFailure().orElseThrow().summary()
                            + ". The rollback may have removed what the command needs. If its"
                            + " service still runs, restart that service yourself"));
        }
        return result;
    }

    private boolean isProbeSatisfied(String host, Probe probe) {
        try {
            return fleet.node(host).evaluateProbe(probe, PROBE_TIMEOUT) instanceof ProbeResult.ProbeSuccess;
        } catch (NodeUnreachableException e) {
            // The host is unreachable, so treat the probe as not satisfied.
            return false;
        }
    }
}
