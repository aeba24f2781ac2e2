package dev.runbook.engine.transport;

/**
 * An entry in a host's journal, about one action or about the run.
 *
 * @param epoch the lock epoch of the runbook process that sent the request
 * @param number the action number, or 0 for a note
 */
public record NodeJournalEntry(long epoch, EntryType kind, long number, String text) {
    public enum EntryType {
        /** The action is about to be executed, or may already have been executed. */
        STARTED,
        DONE,
        /** The desired state already existed when the action started. */
        ALREADY,
        /** The action was rejected and changed nothing. */
        REFUSED,
        /** The action failed and may have had a partial effect. */
        FAILED,
        /** A journal entry about the run as a whole, such as the record of its commit step. */
        NOTE
    }
}
