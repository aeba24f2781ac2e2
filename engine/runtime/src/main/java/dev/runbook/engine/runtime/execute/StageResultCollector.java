package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.CommandResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import dev.runbook.engine.runtime.journal.RunPlan;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import dev.runbook.engine.runtime.journal.StepState;
import dev.runbook.engine.transport.NodeSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Collects the results of the newest stage. The journal has only shortened and masked output, so results come from the
 * memory of this process, or after a crash from the hosts.
 */
final class StageResultCollector {
    private record Key(int step, String host, int index) {}

    /** A result, and the number under which the host has stored the output. */
    private record NumberedResult(long number, ActionResult result) {}

    /** A result whose output only the host has. {@code results} are those of all actions of the step on that host. */
    private record IncompleteResult(Key key, StepState step, List<ActionResult> results) {}

    private final NodeSet fleet;
    private final String run;
    private final Map<Key, NumberedResult> received = new ConcurrentHashMap<>();
    private NodeJournalReconciler earlierRecords = new NodeJournalReconciler(Map.of(), 1);

    StageResultCollector(NodeSet fleet, String run) {
        this.fleet = fleet;
        this.run = run;
    }

    /** Sets what the hosts have recorded for earlier processes. */
    void setEarlierRecords(NodeJournalReconciler records) {
        earlierRecords = records;
    }

    /** Keeps a result until the next stage begins. May be called from any thread. */
    void add(String host, PendingAction action, ActionResult result) {
        received.put(new Key(action.step(), host, action.index()), new NumberedResult(action.number(), result));
    }

    void clear() {
        received.clear();
    }

    boolean wasExecutedByThisProcess(int step, String host, int index) {
        return received.containsKey(new Key(step, host, index));
    }

    /** Returns whether a step has ended on a host with a known outcome, as opposed to a lost host or a lost exit status. */
    boolean hasKnownOutcome(RunPlan.Step step, String host) {
        for (int index = 0; index < step.actionsOn(host).size(); index++) {
            var entry = received.get(new Key(step.index(), host, index));
            if (entry != null && !entry.result().succeeded()) {
                return entry.result() instanceof ActionResult.PreconditionFailedResult
                        || (entry.result() instanceof ActionResult.FailedResult failed
                                && !failed.failure().hasKind(OperationFailure.Kind.EXIT_STATUS_LOST));
            }
        }
        return false;
    }

    /**
     * Returns whether the command of a judged step has failed by itself under an earlier process. That failure is its
     * result, so a resume must not repeat the command.
     */
    boolean hasFailureToJudge(int number, StepState step, String host) {
        int index = step.statuses().getOrDefault(host, List.of()).indexOf(ActionStatus.FAILED);
        if (index < 0 || !step.roles().contains(RunPlan.JUDGED)) {
            return false;
        }
        try {
            return readOutput(new Key(number, host, index), step).isPresent();
        } catch (NodeUnreachableException e) {
            // Without the host's confirmation, the operator decides whether the command runs again.
            return false;
        }
    }

    StageResults collect(RunState state, Optional<StopCause> failure, Set<String> unavailableHosts) {
        var actions = new TreeMap<Integer, Map<String, List<ActionResult>>>();
        var incomplete = new TreeMap<String, List<IncompleteResult>>();
        var plan = state.plan().orElseThrow();
        // A stopped run continues from the stage that has failed, and not from the cleanup stages after it.
        var stage = state.isStopped() ? plan.extractStage(plan.countForwardStages() - 1) : plan;
        for (var planned : stage.listNewestSteps()) {
            var step = state.steps().get(planned.index());
            if (step == null) {
                continue;
            }
            var byHost = new TreeMap<String, List<ActionResult>>();
            for (var host : planned.actions().keySet()) {
                var results = listResults(planned.index(), step, host, state.skipsHandler(planned, host));
                for (int index = 0; index < results.size(); index++) {
                    if (lacksOutput(results.get(index), step.actionsOn(host).get(index))) {
                        incomplete
                                .computeIfAbsent(host, _ -> new ArrayList<>())
                                .add(new IncompleteResult(new Key(planned.index(), host, index), step, results));
                    }
                }
                byHost.put(host, results);
            }
            actions.put(planned.index(), byHost);
        }
        incomplete.keySet().removeAll(unavailableHosts);
        var losses = NodeSet.findInParallel(
                incomplete.keySet(), host -> completeOutputs(incomplete.getOrDefault(host, List.of())));
        var unavailable = new TreeSet<>(unavailableHosts);
        var cause = failure;
        for (var loss : losses.values()) {
            unavailable.add(loss.host());
            cause = cause.or(() -> Optional.of(loss));
        }
        return new StageResults(actions, cause, unavailable);
    }

    private List<ActionResult> listResults(int number, StepState step, String host, boolean isSkipped) {
        var results = new ArrayList<ActionResult>();
        for (int index = 0; index < step.actionsOn(host).size(); index++) {
            var entry = received.get(new Key(number, host, index));
            if (entry != null) {
                var output = entry.result().findOutput().filter(each -> !each.truncated());
                results.add(entry.result().withOutput(output));
            } else if (isSkipped) {
                results.add(ActionResult.UnchangedResult.NOT_NOTIFIED);
            } else {
                results.add(recoverResult(step, host, index, results.stream().allMatch(ActionResult::succeeded)));
            }
        }
        return results;
    }

    /** Derives a result from the journal. In a host's record, a refused action looks like one that was never sent. */
    private static ActionResult recoverResult(StepState step, String host, int index, boolean followsSuccess) {
        var failure = step.failures()
                .getOrDefault(
                        host,
                        OperationFailure.of("the controller stopped before it received the cause of the failure"));
        return switch (step.status(host, index)) {
            case DONE, UNDONE -> new ActionResult.SuccessResult(Duration.ZERO);
            case ALREADY_DONE -> new ActionResult.UnchangedResult(Duration.ZERO);
            case FAILED -> new ActionResult.FailedResult(failure, Duration.ZERO);
            case IN_DOUBT -> new ActionResult.UnknownOutcomeResult(failure, Duration.ZERO);
            case NOT_STARTED ->
                followsSuccess && step.failures().containsKey(host)
                        ? new ActionResult.PreconditionFailedResult(failure, Duration.ZERO)
                        : new ActionResult.NotStartedResult();
        };
    }

    private static boolean lacksOutput(ActionResult result, Action action) {
        return result.findOutput().isEmpty()
                && (result instanceof ActionResult.SuccessResult || result instanceof ActionResult.FailedResult)
                && StaleCheckFinder.storesResult(action);
    }

    /** Adds the outputs that one host has stored. Stops and returns the cause if the host is lost. */
    private Optional<StopCause.HostLost> completeOutputs(List<IncompleteResult> incomplete) {
        for (var each : incomplete) {
            var key = each.key();
            try {
                var output = readOutput(key, each.step());
                each.results().set(key.index(), each.results().get(key.index()).withOutput(output));
            } catch (NodeUnreachableException e) {
                return Optional.of(new StopCause.HostLost(
                        key.step(), each.step().name(), key.host(), e.formatMessageWithoutHost(key.host())));
            }
        }
        return Optional.empty();
    }

    private Optional<CommandResult> readOutput(Key key, StepState step) throws NodeUnreachableException {
        var entry = received.get(key);
        long number = entry != null
                ? entry.number()
                : earlierRecords.findLatestNumber(
                        key.host(),
                        ActionSequenceNumbers.computeActionSequenceNumber(
                                key.step(), step.actionsOn(key.host()), key.index()));
        return fleet.node(key.host())
                .readCommandResult(run, number, step.actionsOn(key.host()).get(key.index()));
    }
}
