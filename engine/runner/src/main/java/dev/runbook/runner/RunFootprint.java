package dev.runbook.runner;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.transport.RetentionRecords;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Collects the changes of a finished run that are still in effect and have an undo, on one host or on several. */
final class RunFootprint {
    private final SortedSet<String> kinds = new TreeSet<>();
    private final Set<String> subjects = new HashSet<>();
    private final Set<String> originals = new HashSet<>();

    /** Returns the kinds of change, such as a change of a path or the restart of a service. */
    SortedSet<String> kinds() {
        return kinds;
    }

    /** Returns the changed paths, and descriptions of the other changes. */
    Set<String> subjects() {
        return subjects;
    }

    /** Returns the paths and hosts whose earlier state the run retains. */
    Set<String> originals() {
        return originals;
    }

    boolean isEmpty() {
        return kinds.isEmpty();
    }

    /** Adds what the journal shows for a host. */
    void addActions(PreviousRun run, String host) {
        for (var step : run.state().steps().values()) {
            var actions = step.actionsOn(host);
            for (int index = 0; index < actions.size(); index++) {
                if (step.status(host, index).hasBegun()) {
                    addAction(actions.get(index));
                }
            }
        }
    }

    void addAction(Action action) {
        if (!action.hasEffectToUndo()
                || action.isTransfer()
                || !(action.rollbackStrategy() instanceof RollbackStrategy.CompensatingActions(var undos))) {
            return;
        }
        for (var undo : undos) {
            if (undo instanceof RunCommandAction command && command.argv().equals(RunCommandAction.NO_UNDO_COMMAND)) {
                continue;
            }
            // A restart has the same undo action as a start or a stop, but leaves the service as it was.
            kinds.add(action.hasEffect(Effect.RestartsService.class) ? "restart" : undo.kind());
            // The path of an action may be a directory that several projects write to. The host knows the exact paths.
            if (!action.hasEffect(Effect.WritesIntoDirectory.class)) {
                subjects.add(undo.describe());
            }
        }
    }

    /** Adds the paths that a host has recorded. */
    void addPaths(RetentionRecords records) {
        subjects.addAll(records.created());
        subjects.addAll(records.modified());
        subjects.addAll(records.removed());
        for (var path : records.modified()) {
            if (!isAtOrBelow(path, records.created())) {
                originals.add(path);
            }
        }
    }

    private static boolean isAtOrBelow(String path, Set<String> roots) {
        for (int end = path.length(); end > 0; end = path.lastIndexOf('/', end - 1)) {
            if (roots.contains(path.substring(0, end))) {
                return true;
            }
        }
        return false;
    }

    /** Adds the footprint of one host. Later runs that change only other hosts must not push out this run. */
    void addHost(String host, RunFootprint footprint) {
        kinds.addAll(footprint.kinds);
        subjects.addAll(footprint.subjects);
        originals.addAll(footprint.originals);
        originals.add(host + " " + footprint.kinds);
    }
}
