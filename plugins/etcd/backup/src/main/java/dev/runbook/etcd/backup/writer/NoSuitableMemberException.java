package dev.runbook.etcd.backup.writer;

/** Thrown when no member can be backed up, because every member is either unreachable or unsuitable. */
public final class NoSuitableMemberException extends Exception {
    private final String advice;

    /** Creates an exception whose message explains why each etcd endpoint cannot be backed up. */
    public NoSuitableMemberException(String message, String advice) {
        super(message);
        this.advice = advice;
    }

    public String advice() {
        return advice;
    }
}
