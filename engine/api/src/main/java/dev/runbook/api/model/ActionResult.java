package dev.runbook.api.model;

import java.time.Duration;
import java.util.Optional;

/** The outcome of one action on one host. */
public sealed interface ActionResult {
    Duration took();

    /**
     * The action was executed successfully.
     *
     * @param note a message for the user if part of the result could not be determined
     * @param output the result of the command, if the action ran a user-defined command
     * @param ignoredFailure whether the action has failed, and its step tolerates that. Present if there is a note.
     */
    @StoredName("result.success")
    record SuccessResult(
            Duration took, Optional<String> note, Optional<CommandResult> output, Optional<Boolean> ignoredFailure)
            implements ActionResult {
        private static final String IGNORED_FAILURE = "continuing after a failure: ";

        public SuccessResult {
            // In the journals of earlier versions, only the text of the note marks an ignored failure.
            ignoredFailure = ignoredFailure.or(() -> note.map(text -> text.startsWith(IGNORED_FAILURE)));
        }

        public SuccessResult(Duration took, Optional<String> note, Optional<CommandResult> output) {
            this(took, note, output, note.map(_ -> false));
        }

        public SuccessResult(Duration took, Optional<String> note) {
            this(took, note, Optional.empty());
        }

        public SuccessResult(Duration took) {
            this(took, Optional.empty());
        }

        /** Returns the result of an action that has failed with {@code on_failure: continue}. */
        public static SuccessResult ofIgnoredFailure(Duration took, String reason) {
            return new SuccessResult(took, Optional.of(IGNORED_FAILURE + reason), Optional.empty(), Optional.of(true));
        }
    }

    /**
     * The action changed nothing, because the host was already in the desired state.
     *
     * @param skipReason present if the action was not needed and never ran, so a check has verified nothing
     */
    @StoredName("result.unchanged")
    record UnchangedResult(Duration took, Optional<String> skipReason) implements ActionResult {
        public static final UnchangedResult NOT_NOTIFIED =
                new UnchangedResult(Duration.ZERO, Optional.of("not notified"));

        public UnchangedResult(Duration took) {
            this(took, Optional.empty());
        }
    }

    /**
     * The action changed nothing, because the host was neither in the initial state that the action expects nor in the
     * state that the action produces.
     */
    @StoredName("result.precondition-failed")
    record PreconditionFailedResult(OperationFailure failure, Duration took) implements ActionResult {}

    /**
     * The action was never sent, because the host was unreachable or the batch of actions was canceled. The host's
     * state is unknown.
     */
    @StoredName("result.undelivered")
    record UndeliveredResult(OperationFailure failure, Duration took) implements ActionResult {}

    /**
     * This runbook controller has lost the host's lock, so any wait or command in progress was abandoned. This result
     * is never written to the journal, which now belongs to the controller that holds the lock.
     */
    @StoredName("result.lock-lost")
    record LockLostResult(OperationFailure failure, Duration took) implements ActionResult {}

    /**
     * The action was attempted and failed. It may have had a partial effect.
     *
     * @param output the result of a user-defined command that has ended by itself. A journal does not record it.
     */
    @StoredName("result.failed")
    record FailedResult(OperationFailure failure, Duration took, Optional<CommandResult> output)
            implements ActionResult {
        public FailedResult(OperationFailure failure, Duration took) {
            this(failure, took, Optional.empty());
        }
    }

    /** The connection was lost or the deadline passed, so it is unknown whether the action was executed. */
    @StoredName("result.unknown")
    record UnknownOutcomeResult(OperationFailure failure, Duration took) implements ActionResult {}

    /** The action was not started, because the batch of actions that contains it was aborted earlier. */
    @StoredName("result.not-started")
    record NotStartedResult() implements ActionResult {
        @Override
        public Duration took() {
            return Duration.ZERO;
        }
    }

    /** Returns the failure, or empty if the action succeeded or was never started. */
    default Optional<OperationFailure> findFailure() {
        return switch (this) {
            case SuccessResult _, UnchangedResult _, NotStartedResult _ -> Optional.empty();
            case PreconditionFailedResult refused -> Optional.of(refused.failure());
            case UndeliveredResult barred -> Optional.of(barred.failure());
            case LockLostResult fenced -> Optional.of(fenced.failure());
            case FailedResult failed -> Optional.of(failed.failure());
            case UnknownOutcomeResult inDoubt -> Optional.of(inDoubt.failure());
        };
    }

    /** Returns the result of a user-defined command, whether or not its exit status is accepted. */
    default Optional<CommandResult> findOutput() {
        if (this instanceof FailedResult failed) {
            return failed.output();
        }
        return this instanceof SuccessResult success ? success.output() : Optional.empty();
    }

    /** Returns a copy with another value for {@link #findOutput}, or this result if it cannot have an output. */
    default ActionResult withOutput(Optional<CommandResult> output) {
        if (this instanceof SuccessResult success) {
            return new SuccessResult(took(), success.note(), output, success.ignoredFailure());
        }
        return this instanceof FailedResult failed ? new FailedResult(failed.failure(), took(), output) : this;
    }

    /** Returns a copy of this action result with a different duration. */
    default ActionResult withDuration(Duration time) {
        return switch (this) {
            case SuccessResult done -> new SuccessResult(time, done.note(), done.output(), done.ignoredFailure());
            case UnchangedResult unchanged -> new UnchangedResult(time, unchanged.skipReason());
            case PreconditionFailedResult refused -> new PreconditionFailedResult(refused.failure(), time);
            case UndeliveredResult barred -> new UndeliveredResult(barred.failure(), time);
            case LockLostResult fenced -> new LockLostResult(fenced.failure(), time);
            case FailedResult failed -> new FailedResult(failed.failure(), time, failed.output());
            case UnknownOutcomeResult doubt -> new UnknownOutcomeResult(doubt.failure(), time);
            case NotStartedResult notBegun -> notBegun;
        };
    }

    /** Returns whether the action failed, but counts as successful because of {@code on_failure: continue}. */
    default boolean isIgnoredFailure() {
        return this instanceof SuccessResult success && success.ignoredFailure().orElse(false);
    }

    default boolean succeeded() {
        return this instanceof SuccessResult || this instanceof UnchangedResult;
    }

    /** Returns whether the action belongs to a handler that turned out not to be needed. */
    default boolean isSkipped() {
        return this instanceof UnchangedResult unchanged
                && unchanged.skipReason().isPresent();
    }
}
