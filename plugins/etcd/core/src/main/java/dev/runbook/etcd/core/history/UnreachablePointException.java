package dev.runbook.etcd.core.history;

/** Thrown when a point in time cannot be reconstructed. The message includes what can be reached instead. */
public final class UnreachablePointException extends Exception {
    public enum Reason {
        /** No log continues the snapshot. */
        NO_MATCHING_LOG,
        BEFORE_SNAPSHOT,
        OUTSIDE_WINDOW
    }

    private final Reason reason;
    private final String hint;

    public UnreachablePointException(Reason reason, String message, String hint) {
        super(message);
        this.reason = reason;
        this.hint = hint;
    }

    public Reason reason() {
        return reason;
    }

    public String hint() {
        return hint;
    }
}
