package dev.runbook.engine.runtime.journal;

import java.io.IOException;
import java.util.List;

/**
 * Thrown when a journal is intact but was written by another version of runbook or of a plugin. Nothing can be concluded about the
 * state of such a run.
 */
public final class UnsupportedJournalException extends IOException {
    private final String hint;

    private UnsupportedJournalException(String message, String hint) {
        super(message);
        this.hint = hint;
    }

    private UnsupportedJournalException(String message) {
        this(message, "use the version of runbook that started the run to show, resume, roll back, revert or clean it");
    }

    /** Returns the next step for the user. It is not part of the exception message. */
    public String hint() {
        return hint;
    }

    static UnsupportedJournalException forMissingPlugins(List<String> plugins) {
        return new UnsupportedJournalException(
                "the run needs a plugin version that is not loaded: " + String.join(", ", plugins),
                "repeat this command with --plugin JAR, using the version that started the run");
    }

    static UnsupportedJournalException forFormat(int format) {
        return new UnsupportedJournalException("the journal was written by "
                + (format < RunEvent.FORMAT ? "an older" : "a newer") + " version of runbook (format " + format
                + "; this version supports only format " + RunEvent.FORMAT + ")");
    }

    static UnsupportedJournalException forUnknownPlanFile() {
        return new UnsupportedJournalException(
                "the plan file on the host has a format that this version of runbook does not support");
    }

    static UnsupportedJournalException forUnknownRecord(int line, String detail) {
        return new UnsupportedJournalException("the journal was written by another version of runbook (line " + line
                + " has a record that this version does not support: " + detail + ")");
    }
}
