package dev.runbook.engine.runtime.execute;

import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunEvent.StopCause;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What one process has learned about a run, in addition to the journal. Every process begins without observations, so no
 * result of an earlier process counts.
 *
 * @param done the answers of {@link RunDecision} that this process has carried out
 * @param latest the newest result. A guard that has no objection, and most tasks, have no result.
 */
record Observations(String run, Set<RunDecision.Next> done, Result latest) {
    sealed interface Result {}

    record Nothing() implements Result {}

    /** The process has tried to lock {@code hostCount} hosts. */
    record Locked(RunLockManager.LockAcquisitionResult locks, int hostCount) implements Result {}

    /** The run must not start or continue. Nothing has been executed. */
    record Refused(List<RunOutcome.UnresolvedAction> reasons, boolean releasesLocks) implements Result {}

    /** The hosts know that steps follow. */
    record Ready() implements Result {}

    /** A host could not record the retry from a checkpoint. */
    record RetryRefused(RunOutcome.UnresolvedAction failure) implements Result {}

    /** The run must not go forward any more. */
    record RollbackDue(StopCause cause) implements Result {}

    /** The run has failed. The event is not in the journal yet. */
    record Failed(RunEvent.RunFailed event) implements Result {}

    /** The journal has the failure. */
    record FailureRecorded() implements Result {}

    /** The undo has ended. {@code isForced} says that the operator has forced an exit. */
    record Undone(StopCause cause, RollbackRunner.RollbackResult result, boolean isForced) implements Result {}

    /** The run is back at its last checkpoint, and new logins have been checked. */
    record AtCheckpoint(StopCause cause, boolean hasLockedOutHost) implements Result {}

    /** No further step can run in this process. */
    record Finished(RunOutcome outcome) implements Result {}

    record LockLost(String newOwner) implements Result {}

    /** The local journal cannot be written. The journal on {@code host} has the remaining progress. */
    record JournalUnwritable(String reason, String host) implements Result {}

    static Observations none(String run) {
        return new Observations(run, Set.of(), new Nothing());
    }

    Observations after(RunDecision.Next next, Optional<Result> result) {
        var all = new HashSet<>(done);
        all.add(next);
        return new Observations(run, Set.copyOf(all), result.orElse(latest));
    }

    Observations with(Result result) {
        return new Observations(run, done, result);
    }
}
