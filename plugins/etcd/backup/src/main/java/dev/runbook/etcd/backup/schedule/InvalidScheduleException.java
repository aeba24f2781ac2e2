package dev.runbook.etcd.backup.schedule;

/** Thrown when a schedule cannot be rendered. The message gives the reason and suggests a fix. */
public final class InvalidScheduleException extends Exception {
    public InvalidScheduleException(String message) {
        super(message);
    }
}
