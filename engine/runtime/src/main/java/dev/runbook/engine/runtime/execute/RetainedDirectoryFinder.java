package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.journal.JournalFile;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Finds the directories on the hosts in which a run keeps the files that it replaced or uploaded. */
public final class RetainedDirectoryFinder {
    private RetainedDirectoryFinder() {}

    /** Returns the top-level directories in which a run keeps files, by host. A host's list may be empty. */
    public static Map<String, List<String>> findRetainedDirectories(List<RunEvent> events) {
        var retained = new TreeMap<String, List<String>>();
        if (!events.isEmpty() && events.getFirst() instanceof RunEvent.RunBegan began) {
            var plan = JournalFile.replayPlan(events);
            began.hosts().forEach(host -> retained.put(host, listDirectories(began.run(), plan, host)));
        }
        return retained;
    }

    private static List<String> listDirectories(String run, RunPlan plan, String host) {
        return removeNestedDirectories(plan.steps().stream()
                .flatMap(step -> step.actionsOn(host).stream())
                .flatMap(action -> action.streamEffects(Effect.CreatesDirectory.class))
                .map(Effect.CreatesDirectory::path)
                .filter(path -> belongsToRun(run, path))
                .collect(Collectors.toCollection(TreeSet::new)));
    }

    /**
     * Returns whether a directory name contains the run's ID. A run creates such directories next to or inside the data
     * that it replaces, or in a directory that the runbook owns.
     */
    private static boolean belongsToRun(String run, String path) {
        var name = path.substring(path.lastIndexOf('/') + 1);
        return name.equals("runbook-" + run) || name.endsWith(".runbook-" + run);
    }

    private static List<String> removeNestedDirectories(SortedSet<String> directories) {
        var outermost = new ArrayList<String>();
        for (var directory : directories) {
            if (outermost.stream().noneMatch(outer -> directory.startsWith(outer + "/"))) {
                outermost.add(directory);
            }
        }
        return outermost;
    }
}
