package dev.runbook.engine.runtime.journal;

import dev.runbook.api.action.Action;
import dev.runbook.engine.runtime.journal.RunState.ActionStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.NavigableMap;

/**
 * Keeps a rollback from undoing the tasks of {@code always}. A cleanup step is undone only if the rollback still has to
 * restore one of its paths, because the undo of a path needs the state that its own step has left.
 */
public final class CleanupUndoFilter {
    private CleanupUndoFilter() {}

    /** Marks the actions that stay as undone, and returns the given map. */
    public static NavigableMap<Integer, StepState> apply(NavigableMap<Integer, StepState> steps) {
        if (steps.isEmpty() || !steps.lastEntry().getValue().isCleanup()) {
            return steps;
        }
        var restoredPaths = new HashMap<String, List<String>>();
        for (var entry : steps.entrySet()) {
            for (var host : entry.getValue().actions().keySet()) {
                var step = entry.getValue();
                var restored = restoredPaths.computeIfAbsent(host, _ -> new ArrayList<>());
                var paths = step.listActions(host, ActionStatus::hasBegun).stream()
                        .flatMap(Action::streamAffectedPaths)
                        .toList();
                if (!step.isCleanup() || hasOverlap(paths, restored)) {
                    restored.addAll(paths);
                } else {
                    entry.setValue(markAsUndone(step, host));
                }
            }
        }
        return steps;
    }

    private static boolean hasOverlap(List<String> paths, List<String> others) {
        for (var path : paths) {
            for (var other : others) {
                if (path.equals(other) || path.startsWith(other + "/") || other.startsWith(path + "/")) {
                    return true;
                }
            }
        }
        return false;
    }

    private static StepState markAsUndone(StepState step, String host) {
        var marked = step;
        var actions = step.actionsOn(host);
        for (int index = 0; index < actions.size(); index++) {
            if (step.status(host, index).hasBegun()) {
                marked = marked.withStatus(host, index, ActionStatus.UNDONE);
            }
        }
        return marked;
    }
}
