package dev.runbook.engine.controller.retention;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.engine.controller.runs.PreviousRun;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.RetentionRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Collects the changes of a finished run that are still in effect and have an undo, on one host or on several. */
final class RunFootprint {
    /** A thing whose earlier state the run retains: a path, or a package, an account or the like. */
    record Original(SeriesEntry.Change change, String subject) {}

    private final SortedSet<String> kinds = new TreeSet<>();
    private final Set<String> subjects = new HashSet<>();
    private final Set<Original> originals = new HashSet<>();

    /** Returns the kinds of change, such as a change of a path or the restart of a service. */
    SortedSet<String> kinds() {
        return kinds;
    }

    /** Returns the changed paths, and the names of the other things that changed. */
    Set<String> subjects() {
        return subjects;
    }

    Set<Original> originals() {
        return originals;
    }

    boolean isEmpty() {
        return kinds.isEmpty();
    }

    /** Adds what the journal shows for a host. */
    void addActions(PreviousRun run, String host) {
        for (var step : run.state().steps().values()) {
            for (var action : step.listActions(host, RunState.ActionStatus::hasBegun)) {
                addAction(action, run.runId());
            }
        }
    }

    void addAction(Action action, String run) {
        if (!action.hasEffectToUndo() || action.isTransfer()) {
            return;
        }
        for (var undo : action.listUndoActions()) {
            if (undo instanceof RunCommandAction command && command.argv().equals(RunCommandAction.NO_UNDO_COMMAND)) {
                continue;
            }
            // A restart has the same undo action as a start or a stop, but leaves the service as it was. It has no
            // subject, because unrelated projects restart the same service.
            if (restartsOrReloads(action)) {
                kinds.add("restart");
                continue;
            }
            kinds.add(undo.kind());
            for (var name : listSubjects(action, undo)) {
                // The working directories of a run contain its ID.
                var subject = name.replace(run, "");
                subjects.add(subject);
                if (undo instanceof PluginAction) {
                    // The kind keeps a path that a plugin may have changed apart from one that the host has recorded.
                    originals.add(new Original(SeriesEntry.Change.MODIFIED, undo.kind() + " " + subject));
                }
            }
        }
    }

    private static List<String> listSubjects(Action action, Action undo) {
        if (undo instanceof PluginAction plugin) {
            return plugin.listSubjects();
        }
        if (undo instanceof RunCommandAction command) {
            return List.of(command.argv().toString());
        }
        var names = new ArrayList<String>();
        action.streamEffects(Effect.StartsService.class).forEach(start -> names.add(start.unit()));
        action.streamEffects(Effect.StopsService.class).forEach(stop -> names.add(stop.unit()));
        // The path of an action may be a directory that several projects write to. The host knows the exact paths.
        if (!action.hasEffect(Effect.WritesIntoDirectory.class)) {
            action.streamAffectedPaths().forEach(names::add);
        }
        return List.copyOf(names);
    }

    private static boolean restartsOrReloads(Action action) {
        return action.hasEffect(Effect.RestartsService.class)
                || (action instanceof SystemdUnitAction.SetUnitState change
                        && change.state() == SystemdUnitAction.DesiredState.RELOADED);
    }

    /** Adds the paths that a host has recorded. */
    void addPaths(RetentionRecords records) {
        subjects.addAll(records.created());
        subjects.addAll(records.modified());
        subjects.addAll(records.removed());
        for (var path : records.created()) {
            if (!isAtOrBelow(findParent(path), records.created())) {
                originals.add(new Original(SeriesEntry.Change.CREATED, path));
            }
        }
        for (var path : records.modified()) {
            if (!isAtOrBelow(path, records.created())) {
                originals.add(new Original(SeriesEntry.Change.MODIFIED, path));
            }
        }
        for (var path : records.removed()) {
            // A path that was also created may have been removed first, so it counts too.
            originals.add(new Original(SeriesEntry.Change.REMOVED, path));
        }
    }

    static String findParent(String path) {
        return path.substring(0, Math.max(0, path.lastIndexOf('/')));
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
        originals.add(new Original(SeriesEntry.Change.MODIFIED, host + " " + footprint.kinds));
    }
}
