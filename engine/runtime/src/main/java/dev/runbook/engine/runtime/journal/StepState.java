package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.OperationFailure;
import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The state of one step on its hosts, according to the journal.
 *
 * @param statuses the status of each action, by host
 * @param undoing the indexes of the actions whose undo has started but has no result, by host
 * @param failures the failure that the controller has seen in the latest attempt, by host
 * @param restarts the statuses of the actions with which a rollback repeats the step's restart, by host and index.
 *     Their indexes follow those of the step's own actions.
 */
public record StepState(
        String name,
        String type,
        Set<StepExecutionRole> roles,
        Map<String, List<Action>> actions,
        Map<String, List<ActionStatus>> statuses,
        Map<String, Set<Integer>> undoing,
        Map<String, OperationFailure> failures,
        Map<String, Map<Integer, ActionStatus>> restarts) {
    public StepState {
        actions = Map.copyOf(actions);
        statuses = Map.copyOf(statuses);
        undoing = Map.copyOf(undoing);
        failures = Map.copyOf(failures);
        restarts = Map.copyOf(restarts);
    }

    static StepState fromWriteAheadEvent(RunEvent.StepIntended intended) {
        var statuses = new TreeMap<String, List<ActionStatus>>();
        intended.actions()
                .forEach((host, actions) ->
                        statuses.put(host, Collections.nCopies(actions.size(), ActionStatus.IN_DOUBT)));
        return new StepState(
                intended.name(),
                intended.type(),
                intended.roles(),
                intended.actions(),
                statuses,
                Map.of(),
                Map.of(),
                Map.of());
    }

    boolean isCheckpoint() {
        return roles.contains(StepExecutionRole.CHECKPOINT) && !actions.isEmpty();
    }

    /** Returns whether the step belongs to a cleanup stage. */
    public boolean isCleanup() {
        return roles.contains(RunPlan.CLEANUP);
    }

    StepState withFailureOf(String host, ActionResult result) {
        var failure = result.findFailure();
        if (failure.isEmpty()) {
            return this;
        }
        var next = new TreeMap<>(failures);
        next.put(host, failure.get());
        return new StepState(name, type, roles, actions, statuses, undoing, next, restarts);
    }

    public ActionStatus status(String host, int index) {
        if (isRestartIndex(host, index)) {
            return restarts.getOrDefault(host, Map.of()).getOrDefault(index, ActionStatus.NOT_STARTED);
        }
        return Optional.ofNullable(statuses.get(host)).orElseThrow().get(index);
    }

    /** Returns whether an index in an event refers to a restart in a rollback, instead of an action of the step. */
    public boolean isRestartIndex(String host, int index) {
        return !actionsOn(host).isEmpty() && index >= actionsOn(host).size();
    }

    /** Returns the step as if no rollback had repeated its restart. */
    public StepState withoutRestarts() {
        return new StepState(name, type, roles, actions, statuses, undoing, failures, Map.of());
    }

    public List<Action> actionsOn(String host) {
        return actions.getOrDefault(host, List.of());
    }

    /** Returns whether an earlier process may have undone the action but stopped before recording the result. */
    public boolean isUndoOutcomeUnknown(String host, int index) {
        return undoing.getOrDefault(host, Set.of()).contains(index);
    }

    public StepState withStatus(String host, int index, ActionStatus status) {
        if (isRestartIndex(host, index)) {
            var own = new TreeMap<>(restarts.getOrDefault(host, Map.of()));
            own.put(index, status);
            var next = new TreeMap<>(restarts);
            next.put(host, Map.copyOf(own));
            return new StepState(name, type, roles, actions, statuses, undoing, failures, next);
        }
        var hostStatuses =
                new ArrayList<>(Optional.ofNullable(statuses.get(host)).orElseThrow());
        hostStatuses.set(index, status);
        var next = new TreeMap<>(statuses);
        next.put(host, List.copyOf(hostStatuses));
        return new StepState(name, type, roles, actions, next, undoing, failures, restarts);
    }

    StepState withActionsResumed(Map<String, List<Integer>> indexes) {
        var next = this;
        for (var entry : indexes.entrySet()) {
            for (int index : entry.getValue()) {
                next = next.withStatus(entry.getKey(), index, ActionStatus.IN_DOUBT);
            }
        }
        var remaining = new TreeMap<>(failures);
        remaining.keySet().removeAll(indexes.keySet());
        return new StepState(name, type, roles, actions, next.statuses, undoing, remaining, restarts);
    }

    /** Returns whether the step's command could not be started on a host. */
    public boolean hasFailedToStart(String host) {
        var failure = failures.get(host);
        return failure != null && failure.hasKind(OperationFailure.Kind.NOT_STARTED);
    }

    /** Returns whether the controller has seen the step fail on a host, as opposed to losing its result. */
    public boolean hasKnownFailure(String host) {
        var failure = failures.get(host);
        return failure != null
                && !failure.hasKind(OperationFailure.Kind.EXIT_STATUS_LOST)
                && statuses.getOrDefault(host, List.of()).contains(ActionStatus.FAILED);
    }

    StepState withUndoStarted(List<String> hosts) {
        var next = new TreeMap<>(undoing);
        for (var host : hosts) {
            var pending = new TreeSet<Integer>();
            for (int index = 0; index < actionsOn(host).size(); index++) {
                if (status(host, index) != ActionStatus.UNDONE) {
                    pending.add(index);
                }
            }
            next.put(host, pending);
        }
        return new StepState(name, type, roles, actions, statuses, next, failures, restarts);
    }

    StepState withUndoResult(String host, int index, ActionResult result) {
        if (isRestartIndex(host, index)) {
            return withStatus(host, index, result.succeeded() ? ActionStatus.UNDONE : ActionStatus.FAILED);
        }
        if (result instanceof ActionResult.UnknownOutcomeResult) {
            return this;
        }
        var pending = new TreeSet<>(undoing.getOrDefault(host, Set.of()));
        pending.remove(index);
        var next = new TreeMap<>(undoing);
        next.put(host, pending);
        var updated = new StepState(name, type, roles, actions, statuses, next, failures, restarts);
        return result.succeeded() ? updated.withStatus(host, index, ActionStatus.UNDONE) : updated;
    }

    /** Returns the actions on a host whose status satisfies a condition, in order. */
    public List<Action> listActions(String host, Predicate<ActionStatus> condition) {
        return IntStream.range(0, actionsOn(host).size())
                .filter(index -> condition.test(status(host, index)))
                .mapToObj(actionsOn(host)::get)
                .toList();
    }

    /** Like {@link #hasAction}, for all hosts. */
    public boolean hasActionOnAnyHost(BiPredicate<Action, ActionStatus> condition) {
        return actions.keySet().stream().anyMatch(host -> hasAction(host, condition));
    }

    /** Returns whether any action on a host satisfies a condition on the action and its status. */
    public boolean hasAction(String host, BiPredicate<Action, ActionStatus> condition) {
        return IntStream.range(0, actionsOn(host).size())
                .anyMatch(index -> condition.test(actionsOn(host).get(index), status(host, index)));
    }
}
