package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.transport.ActionBatch;
import dev.runbook.engine.transport.NodeJournal;
import dev.runbook.engine.transport.NodeLockRequest;
import dev.runbook.engine.transport.NodeSet;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Executes pending actions on all of their hosts in parallel. */
record StepRunner(
        NodeSet fleet,
        RunEventRecorder log,
        Clock clock,
        RunCancellationSignal interrupt,
        NodeLockRequest claim,
        StageResultCollector collector) {

    static final String RECONNECTING_MESSAGE = "lost the connection to the host; reconnecting";

    /** Specifies how a failure on one host affects the other hosts. */
    enum FailureScope {
        /**
         * A failure on one host cancels the actions on all other hosts, because those actions may be waiting for a
         * state that the rollback is about to undo.
         */
        ALL_HOSTS,
        /** A failure affects only its own host, and the other hosts continue. */
        PER_HOST
    }

    /**
     * Executes the actions on all hosts in parallel, and in order on each host.
     *
     * @param results receives the result of each action, from any thread
     * @return the cause of failure by host, in the order in which the failures occurred, or an empty map if all hosts
     *     succeeded
     */
    SequencedMap<String, StopCause> execute(
            Map<String, List<PendingAction>> pending, FailureScope scope, Consumer<RunEvent.ActionEnded> results) {
        var failures = Collections.synchronizedMap(new LinkedHashMap<String, StopCause>());
        var cancellableHosts = ConcurrentHashMap.<String>newKeySet();
        cancellableHosts.addAll(pending.keySet());
        NodeSet.runInParallel(pending.keySet(), host -> {
            var hostActions = pending.getOrDefault(host, List.of());
            Optional<StopCause> cause = Optional.empty();
            if (scope == FailureScope.ALL_HOSTS && !failures.isEmpty()) {
                // Do not start this host's actions, because another host has already failed.
                reportNotStarted(host, hostActions, results);
            } else {
                cause = new HostRunner(host, results)
                        .execute(hostActions, remaining -> awaitReconnect(host, remaining, scope, failures));
            }
            cancellableHosts.remove(host);
            cause.ifPresent(failureCause -> {
                boolean first = failures.isEmpty();
                failures.put(host, failureCause);
                if (first && scope == FailureScope.ALL_HOSTS) {
                    fleet.cancel(cancellableHosts);
                }
            });
            return cause;
        });
        return new LinkedHashMap<>(failures);
    }

    /** Reports actions as not started, except for those that an earlier attempt may have executed. */
    void reportNotStarted(String host, List<PendingAction> pending, Consumer<RunEvent.ActionEnded> results) {
        pending.stream()
                .filter(each -> !each.maybeDone())
                .forEach(each -> results.accept(
                        each.toActionEndedEvent(clock.instant(), host, new ActionResult.NotStartedResult())));
    }

    /**
     * Waits for a host to reconnect, and returns its journal if execution may continue there. A host that rebooted
     * before the run's commit step has lost its in-memory state, so the run is rolled back instead.
     */
    private Optional<NodeJournal> awaitReconnect(
            String host, ActionBatch remaining, FailureScope scope, Map<String, StopCause> failures) {
        boolean aborted = scope == FailureScope.ALL_HOSTS && !failures.isEmpty();
        if (aborted || interrupt.requestedMode() != RunCancellationSignal.CancellationMode.NONE) {
            return Optional.empty();
        }
        log.observer().onReconnecting(host);
        try {
            var journal = fleet.node(host).awaitPendingActions(remaining);
            boolean canRollBack = scope == FailureScope.ALL_HOSTS
                    || RunDecision.findStepMode(log.state()) == RunDecision.StepMode.REVERSIBLE;
            return canRollBack && journal.rebooted() ? Optional.empty() : Optional.of(journal);
        } catch (NodeUnreachableException e) {
            // The host did not reconnect in time, so the lost connection is reported as the failure.
            return Optional.empty();
        }
    }

    private ActionBatch buildBatch(List<PendingAction> pending) {
        return new ActionBatch(
                claim.run(),
                claim.epoch(),
                pending.stream().map(PendingAction::number).toList(),
                pending.stream()
                        .map(each -> ActionSequenceNumbers.nameRecord(each.step(), each.index()))
                        .toList(),
                pending.stream().map(PendingAction::action).toList());
    }

    private final class HostRunner {
        private final String host;
        private final Consumer<RunEvent.ActionEnded> results;

        HostRunner(String host, Consumer<RunEvent.ActionEnded> results) {
            this.host = host;
            this.results = results;
        }

        Optional<StopCause> execute(
                List<PendingAction> pending, Function<ActionBatch, Optional<NodeJournal>> reconnect) {
            var budget = new ReconnectBudget();
            var remaining = pending;
            while (!remaining.isEmpty()) {
                var actionResults = sendActionBatch(remaining);
                var cause = findFailureCause(remaining, actionResults);
                if (cause.isEmpty()) {
                    remaining = remaining.subList(actionResults.size(), remaining.size());
                    continue;
                }
                var inDoubt = remaining.subList(Math.max(0, actionResults.size() - 1), remaining.size());
                var journal = isConnectionLost(actionResults)
                                && budget.allowsAnotherAttempt(
                                        inDoubt.getFirst().number(),
                                        inDoubt.getFirst().action(),
                                        actionResults.getLast().took())
                        ? reconnect.apply(buildBatch(inDoubt))
                        : Optional.<NodeJournal>empty();
                if (journal.isEmpty()) {
                    // A host continues executing its batch after the connection is lost, so the outcome of the
                    // remaining actions is also unknown.
                    reportNotStarted(
                            host,
                            remaining.subList(
                                    isConnectionLost(actionResults) ? remaining.size() : actionResults.size(),
                                    remaining.size()),
                            results);
                    return cause;
                }
                // The host kept running while it was disconnected, so skip the actions that it completed during that
                // time.
                remaining = PendingAction.markPossiblyDone(
                        inDoubt.subList(recoverCompletedActions(inDoubt, journal.get()), inDoubt.size()));
                if (journal.get().running().isEmpty()) {
                    remaining = prependStaleChecks(remaining);
                }
            }
            return Optional.empty();
        }

        /** Repeats the checks that guard the remaining changes, because the host may have been lost for minutes. */
        private List<PendingAction> prependStaleChecks(List<PendingAction> remaining) {
            if (remaining.stream().noneMatch(each -> each.action().changesHostState())) {
                return remaining;
            }
            int number = remaining.getFirst().step();
            return PendingAction.prependStaleChecks(number, log.state().getStep(number), host, remaining);
        }

        /** Reports the actions that the host completed after the connection was lost, and returns their count. */
        private int recoverCompletedActions(List<PendingAction> inDoubt, NodeJournal journal) {
            var afterDisconnect = new InterruptedBatchReconciler(journal, claim.epoch());
            int completed = afterDisconnect.countCompleted(buildBatch(inDoubt).numbers());
            for (var each : inDoubt.subList(0, completed)) {
                var result = adjustResultOfRetriedAction(each, afterDisconnect.getResult(each.number()));
                collector.add(host, each, result);
                results.accept(each.toActionEndedEvent(clock.instant(), host, result));
            }
            return completed;
        }

        private List<ActionResult> sendActionBatch(List<PendingAction> pending) {
            var actionResults = new ArrayList<ActionResult>();
            var items = pending.stream()
                    .map(each -> new HostProgressReporter.BatchItem(each.step(), each.index(), each.action()))
                    .toList();
            var activity = new HostProgressReporter(log.observer(), host, items, (index, result) -> {
                log.throwIfLockLost(host, result);
                var action = pending.get(index);
                var complete = adjustResultOfRetriedAction(action, result);
                collector.add(host, action, complete);
                var reconciled = ignoreFailureIfStepAllows(action, shortenOutput(action.action(), complete));
                actionResults.add(reconciled);
                results.accept(pending.get(index).toActionEndedEvent(clock.instant(), host, reconciled));
            });
            fleet.node(host).execute(buildBatch(pending), activity.start());
            return actionResults;
        }

        private Optional<StopCause> findFailureCause(List<PendingAction> pending, List<ActionResult> actionResults) {
            var last = pending.get(Math.max(0, actionResults.size() - 1));
            var name = log.state().getStep(last.step()).name();
            if (actionResults.isEmpty()) {
                return Optional.of(new StopCause.HostLost(
                        last.step(), name, host, "no action was started because the connection to the host was lost"));
            }
            return extractFailure(actionResults.getLast())
                    .map(failure -> new StopCause.ActionFailed(
                            last.step(), name, host, last.action().describe(), failure));
        }
    }

    /**
     * Treats a failed action as successful if its step has {@code on_failure: continue} and the user has not
     * interrupted the run.
     */
    private ActionResult ignoreFailureIfStepAllows(PendingAction pending, ActionResult result) {
        var step = log.state().getStep(pending.step());
        if ((result instanceof ActionResult.FailedResult || result instanceof ActionResult.PreconditionFailedResult)
                && step.roles().contains(StepExecutionRole.CONTINUES_AFTER_FAILURE)
                && interrupt.requestedMode() == RunCancellationSignal.CancellationMode.NONE) {
            var failure = result.findFailure().orElseThrow();
            var lastLine = failure.stderr()
                    .lines()
                    .reduce((_, next) -> next)
                    .map(line -> ": " + line)
                    .orElse("");
            return ActionResult.SuccessResult.ofIgnoredFailure(result.took(), failure.summary() + lastLine);
        }
        return result;
    }

    /** The output of a command that a plan only describes is read by later steps, and may be a private file. */
    static ActionResult shortenOutput(Action action, ActionResult result) {
        boolean isPrivate = action.streamEffects(Effect.RunsCommand.class).anyMatch(Effect.RunsCommand::hidesOutput);
        boolean keepsOutput = result.succeeded() && !isPrivate;
        return result.withOutput(keepsOutput ? result.findOutput().map(CommandResult::shorten) : Optional.empty());
    }

    private static boolean isConnectionLost(List<ActionResult> actionResults) {
        return !actionResults.isEmpty() && actionResults.getLast() instanceof ActionResult.UnknownOutcomeResult;
    }

    /**
     * Adjusts the result of an action that an earlier attempt may have executed, so that a rollback will undo it. If
     * the host is already in the desired state, the earlier attempt is assumed to have changed it. A failed
     * precondition is treated as a failure with possible side effects.
     */
    private static ActionResult adjustResultOfRetriedAction(PendingAction pending, ActionResult result) {
        if (!pending.maybeDone()) {
            return result;
        }
        return switch (result) {
            case ActionResult.UnchangedResult(var took, var _) -> new ActionResult.SuccessResult(took);
            case ActionResult.PreconditionFailedResult(var failure, var took) ->
                new ActionResult.FailedResult(failure, took);
            case ActionResult.UndeliveredResult(var failure, var took) -> new ActionResult.FailedResult(failure, took);
            case ActionResult.SuccessResult _,
                    ActionResult.FailedResult _,
                    ActionResult.UnknownOutcomeResult _,
                    ActionResult.LockLostResult _,
                    ActionResult.NotStartedResult _ -> result;
        };
    }

    static Optional<OperationFailure> extractFailure(ActionResult result) {
        return result instanceof ActionResult.NotStartedResult
                ? Optional.of(OperationFailure.of("the action was not started"))
                : result.findFailure();
    }
}
