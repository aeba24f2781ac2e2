package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.Effect;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the directories on the hosts in which a run keeps the files that it replaced or uploaded. */
public final class RetainedDirectoryFinder {
    private RetainedDirectoryFinder() {}

    /** Returns the top-level directories in which a run keeps files, by host. A host's list may be empty. */
    public static Map<String, List<String>> findRetainedDirectories(List<RunEvent> events) {
        var retained = new TreeMap<String, SortedSet<String>>();
        for (var event : events) {
            // A resumed run writes another start event, which must not reset the directories collected so far.
            if (event instanceof RunEvent.RunBegan began) {
                began.hosts().forEach(host -> retained.putIfAbsent(host, new TreeSet<>()));
            } else if (event instanceof RunEvent.RunPlanned planned) {
                planned.plan().steps().forEach(step -> collectDirectories(retained, findRunId(events), step));
            } else if (event instanceof RunEvent.StagePlanned staged) {
                staged.plan().steps().forEach(step -> collectDirectories(retained, findRunId(events), step));
            }
        }
        var outermost = new TreeMap<String, List<String>>();
        retained.forEach((host, directories) -> outermost.put(host, removeNestedDirectories(directories)));
        return outermost;
    }

    private static String findRunId(List<RunEvent> events) {
        return events.stream()
                .filter(RunEvent.RunBegan.class::isInstance)
                .map(event -> ((RunEvent.RunBegan) event).run())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the journal contains a plan but no run start record"));
    }

    private static void collectDirectories(Map<String, SortedSet<String>> retained, String run, RunPlan.Step step) {
        step.actions()
                .forEach((host, actions) -> actions.stream()
                        .flatMap(action -> action.streamEffects(Effect.CreatesDirectory.class))
                        .map(Effect.CreatesDirectory::path)
                        .filter(path -> belongsToRun(run, path))
                        .forEach(path -> retained.computeIfAbsent(host, _ -> new TreeSet<>())
                                .add(path)));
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
