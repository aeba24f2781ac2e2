package dev.runbook.engine.runtime.journal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the journal says about the failures of a run.
 *
 * @param current the events since the failure that the run has not recovered from. The first is that failure itself, and
 *     the others follow tasks of {@code always}.
 * @param verdicts the verdicts of all failures, including those after which the run was resumed
 * @param lastStop what prevented the rollback when the run last stopped
 * @param isStopped whether the run has stopped, and has not been resumed since
 * @param undoNotes what the undo actions have reported, such as a retained file, by host
 */
public record FailureLog(
        List<RunEvent.RunFailed> current,
        List<StepVerdict> verdicts,
        Optional<RollbackObstacle> lastStop,
        boolean isStopped,
        SortedMap<String, List<String>> undoNotes) {
    public static final FailureLog EMPTY =
            new FailureLog(List.of(), List.of(), Optional.empty(), false, new TreeMap<>());

    public FailureLog {
        current = List.copyOf(current);
        verdicts = List.copyOf(verdicts);
        undoNotes = Collections.unmodifiableSortedMap(new TreeMap<>(undoNotes));
    }

    /** See {@link FailureReport#dueHandlers}. */
    public Map<String, List<String>> dueHandlers() {
        return current.isEmpty() ? Map.of() : current.getLast().report().dueHandlers();
    }

    /** Returns what has gone wrong in {@code always}, as sentences without a final period. */
    public List<String> listCleanupProblems() {
        var problems = new LinkedHashSet<String>();
        current.forEach(failure -> problems.addAll(failure.cleanupProblems()));
        return List.copyOf(problems);
    }

    FailureLog withFailure(RunEvent.RunFailed failure) {
        var events = new ArrayList<>(isStopped ? List.of() : current);
        events.add(failure);
        var allVerdicts = new ArrayList<>(verdicts);
        allVerdicts.addAll(failure.report().verdicts());
        return new FailureLog(events, allVerdicts, lastStop, false, undoNotes);
    }

    FailureLog withStop(Optional<RollbackObstacle> obstacle) {
        return new FailureLog(current, verdicts, obstacle.or(() -> lastStop), true, undoNotes);
    }

    /** Returns the log of a run that goes forward again. */
    FailureLog withoutCurrentFailure() {
        return new FailureLog(List.of(), verdicts, lastStop, false, new TreeMap<>());
    }

    FailureLog withUndoNote(String host, String text) {
        var notes = new TreeMap<>(undoNotes);
        notes.put(
                host,
                Stream.concat(undoNotes.getOrDefault(host, List.of()).stream(), text.lines())
                        .distinct()
                        .toList());
        return new FailureLog(current, verdicts, lastStop, isStopped, notes);
    }
}
