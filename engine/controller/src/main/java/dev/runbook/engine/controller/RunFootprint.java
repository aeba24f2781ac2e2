package dev.runbook.engine.controller;

import dev.runbook.api.action.Action;
import dev.runbook.api.action.Effect;
import dev.runbook.api.action.PluginAction;
import dev.runbook.api.action.RollbackStrategy;
import dev.runbook.api.action.RunCommandAction;
import dev.runbook.api.action.SystemdUnitAction;
import dev.runbook.engine.transport.RetentionRecords;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Collects the changes of a finished run that are still in effect and have an undo, on one host or on several. */
final class RunFootprint {
    /** The end of a name, from its first word with a digit. That is usually a version, a commit or a time. */
    private static final Pattern NUMBERED_SUFFIX = Pattern.compile("[A-Za-z]*\\d[^/ ]*");

    /** The end of a name, from a date or a Unix time. */
    private static final Pattern DATED_SUFFIX = Pattern.compile("(\\d{8}|\\d{4}-\\d\\d-\\d\\d)[^/]*");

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

    /**
     * Returns the things whose earlier state the run retains. Names that differ in every run, such as those of releases,
     * count as one thing, because the runs of a schedule would otherwise not expire.
     */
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
            // A restart has the same undo action as a start or a stop, but leaves the service as it was. It has no
            // subject, because unrelated projects restart the same service.
            if (restartsOrReloads(action)) {
                kinds.add("restart");
                continue;
            }
            kinds.add(undo.kind());
            if (undo instanceof PluginAction) {
                originals.add(maskNumbers(undo.describe()));
            }
            // The path of an action may be a directory that several projects write to. The host knows the exact paths.
            if (!action.hasEffect(Effect.WritesIntoDirectory.class)) {
                subjects.add(undo.describe());
            }
        }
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
            var parent = path.substring(0, Math.max(0, path.lastIndexOf('/')));
            if (!isAtOrBelow(parent, records.created())) {
                originals.add(maskNumbers(path));
            }
        }
        for (var path : records.modified()) {
            if (!isAtOrBelow(path, records.created())) {
                // The first name keeps node1.conf apart from node2.conf. The second matches the run that created it.
                originals.add("modified " + DATED_SUFFIX.matcher(path).replaceAll("*"));
                originals.add(maskNumbers(path));
            }
        }
        for (var path : records.removed()) {
            // A path that was also created may have been removed first, so it counts too.
            originals.add("removed " + maskNumbers(path));
        }
    }

    private static String maskNumbers(String text) {
        return NUMBERED_SUFFIX.matcher(text).replaceAll("*");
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
