package dev.runbook.engine.transport;

/** The result of an attempt to acquire a host's lock. */
public sealed interface NodeLockResult {
    record AcquiredLock() implements NodeLockResult {}

    /** The host's lock is held by another run, or by another process that has taken over the same run. */
    record LockConflict(NodeLockRequest holder) implements NodeLockResult {}

    /** Another process has finished the run, and the run's files have been removed from the host since. */
    record EndedRun() implements NodeLockResult {}
}
