package dev.runbook.engine.transport;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The journal of a run as stored on one host.
 *
 * @param holder the current holder of the host's lock, which may belong to another run
 * @param connected whether the holder's connection is still open. A broken connection may appear open for some time.
 * @param rebooted whether the host has rebooted since the holder's run acquired the lock, except for reboots that the
 *     run requested or acknowledged
 * @param rebootPending whether the holder's run has requested a reboot that has neither happened nor failed
 * @param records the run's records in the order written, or an empty list if the run never reached the host
 * @param running the number of the action whose command is still running
 * @param exitStatuses the exit status of each finished command of the run, by action number
 */
public record NodeJournal(
        Optional<NodeLockRequest> holder,
        boolean connected,
        boolean rebooted,
        boolean rebootPending,
        List<NodeJournalEntry> records,
        OptionalLong running,
        Map<Long, Integer> exitStatuses) {
    public NodeJournal {
        records = List.copyOf(records);
        exitStatuses = Map.copyOf(exitStatuses);
    }

    public boolean hasEntryWithText(String text) {
        return listNotes().contains(text);
    }

    /** Returns whether the journal has a note that no later {@code cancellation} note has cancelled. */
    public boolean hasNoteAfter(String note, String cancellation) {
        var notes = listNotes();
        return notes.lastIndexOf(note) > notes.lastIndexOf(cancellation);
    }

    /** Returns the texts of the notes, in the order written. */
    public List<String> listNotes() {
        return records.stream()
                .filter(record -> record.kind() == NodeJournalEntry.EntryType.NOTE)
                .map(NodeJournalEntry::text)
                .toList();
    }

    /** Returns the records without the notes. */
    public List<NodeJournalEntry> listActionRecords() {
        return records.stream()
                .filter(record -> record.kind() != NodeJournalEntry.EntryType.NOTE)
                .toList();
    }

    /** Returns a copy of this journal that has only the records with at least the given lock epoch. */
    public NodeJournal dropRecordsBeforeLockEpoch(long epoch) {
        var later = records.stream().filter(record -> record.epoch() >= epoch).toList();
        return new NodeJournal(holder, connected, rebooted, rebootPending, later, running, exitStatuses);
    }
}
