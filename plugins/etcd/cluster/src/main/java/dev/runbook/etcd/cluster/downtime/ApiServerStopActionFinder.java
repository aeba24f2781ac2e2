package dev.runbook.etcd.cluster.downtime;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.FileAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.etcd.cluster.containers.StopContainers;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the action within a step that stops a host's API server. Earlier actions in the step cause no downtime, for
 * example moving a manifest while the kubelet is stopped.
 */
final class ApiServerStopActionFinder {
    private ApiServerStopActionFinder() {}

    /**
     * Returns whether the action that follows the action at the given index stops the API server. Pass -1 to check the
     * first action of the step.
     */
    static boolean isFollowedByApiServerStop(List<Action> actions, int endedIndex) {
        var stopIndex = findStopAction(actions);
        if (stopIndex.isEmpty()) {
            return false;
        }
        int before = stopIndex.getAsInt() - 1;
        // Skip rollback-only actions, because they complete immediately during normal execution and may finish in any
        // order.
        while (before >= 0 && !actions.get(before).direction().appliesToNormalRun()) {
            before--;
        }
        return endedIndex == before;
    }

    /** Returns whether the action at the given index stops the API server. */
    static boolean isApiServerStopAction(List<Action> actions, int index) {
        return findStopAction(actions).equals(OptionalInt.of(index));
    }

    private static OptionalInt findStopAction(List<Action> actions) {
        var runtime = findFirstNonRollbackAction(actions, action -> action instanceof StopContainers);
        if (runtime.isPresent()) {
            return runtime;
        }
        var kubelet = findFirstNonRollbackAction(actions, action -> action instanceof FileAction.MovePath);
        return kubelet.isPresent()
                ? kubelet
                : findFirstNonRollbackAction(
                        actions,
                        action -> action instanceof SystemdUnitAction.StopUnit
                                || (action instanceof SystemdUnitAction.SetUnitState change
                                        && change.state() == SystemdUnitAction.DesiredState.STOPPED));
    }

    private static OptionalInt findFirstNonRollbackAction(List<Action> actions, Predicate<Action> filter) {
        return IntStream.range(0, actions.size())
                .filter(index -> actions.get(index).direction().appliesToNormalRun() && filter.test(actions.get(index)))
                .findFirst();
    }
}
