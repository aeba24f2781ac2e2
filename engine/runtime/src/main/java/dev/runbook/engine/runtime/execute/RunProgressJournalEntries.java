package dev.runbook.engine.runtime.execute;

import dev.runbook.api.step.StepExecutionRole;
import dev.runbook.engine.transport.NodeJournal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Journal entries that record a run's batches, checkpoints and retries, so that another machine can take over the run.
 * They are written to every host, because any single host may be rebooting during the takeover.
 */
final class RunProgressJournalEntries {
    /** The journal note for a run that was rolled back to its last checkpoint and can be resumed. */
    static final String PAUSED = "paused";

    /** The journal note for a run that has ended at its last checkpoint. */
    static final String PARTLY_APPLIED = "partly applied";

    /** The journal note for a run that has failed, and is about to run the tasks of {@code always}. */
    static final String FAILED = "failed";

    /** The journal note for a run that has ended without undoing anything. */
    static final String STOPPED = "stopped";

    /** The journal note that cancels the two previous notes. */
    static final String RESUMED = "resumed";

    private static final Pattern STEP = Pattern.compile("step (?<step>\\d{1,9}) attempt (?<attempt>\\d{1,9})");

    private RunProgressJournalEntries() {}

    /**
     * Returns whether the start of a step must be recorded on all hosts. A step that runs on only a few hosts could
     * otherwise be missed when another machine takes over the run.
     */
    static boolean shouldRecordStepStartOnAllHosts(Set<StepExecutionRole> roles) {
        return roles.contains(StepExecutionRole.SERIAL) || roles.contains(StepExecutionRole.DELEGATED);
    }

    /** Returns the journal note that records that the run has reached a step. */
    static String formatStepStartEntry(int step, long attempt) {
        return "step " + step + " attempt " + attempt;
    }

    /** Returns whether a host has {@link #FAILED} or {@link #STOPPED} as a note that no resume has cancelled. */
    static boolean hasCurrentNote(NodeJournal journal, String note) {
        return journal.hasNoteAfter(note, RESUMED);
    }

    /** Returns the index of the last step that is recorded in a journal note, or -1 if there is none. */
    static int findLastStep(Collection<NodeJournal> journals) {
        return findHighestValueOfField("step", journals).orElse(-1);
    }

    /** Returns the number of the run's latest attempt that is recorded in any of the host journals. */
    static long findLatestAttempt(Collection<NodeJournal> journals) {
        return findHighestValueOfField("attempt", journals).orElse(1);
    }

    private static OptionalInt findHighestValueOfField(String field, Collection<NodeJournal> journals) {
        return journals.stream()
                .flatMap(journal -> journal.records().stream())
                .map(record -> STEP.matcher(record.text()))
                .filter(Matcher::matches)
                .mapToInt(note -> Integer.parseInt(note.group(field)))
                .max();
    }

    /**
     * Returns the host journals without the records of the run's earlier attempts. Those records are irrelevant,
     * because their steps either precede a checkpoint or were rolled back.
     */
    static Map<String, NodeJournal> dropEarlierAttempts(Map<String, NodeJournal> journals, long attempt) {
        var current = new TreeMap<>(journals);
        current.replaceAll((_, journal) -> journal.dropRecordsBeforeLockEpoch(attempt));
        return current;
    }

    /** Returns the records of a host's journal since the last attempt that began before the given step. */
    static NodeJournal dropEarlierAttemptsOfStep(NodeJournal journal, int step) {
        return journal.dropRecordsBeforeLockEpoch(journal.records().stream()
                .map(record -> STEP.matcher(record.text()))
                .filter(note -> note.matches() && Integer.parseInt(note.group("step")) <= step)
                .mapToInt(note -> Integer.parseInt(note.group("attempt")))
                .max()
                .orElse(1));
    }

    /** Returns the records of a host's journal that belong to the run's latest attempt. */
    static NodeJournal dropEarlierAttempts(NodeJournal journal) {
        return journal.dropRecordsBeforeLockEpoch(findLatestAttempt(List.of(journal)));
    }
}
