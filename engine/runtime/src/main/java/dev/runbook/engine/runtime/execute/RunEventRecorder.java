package dev.runbook.engine.runtime.execute;

import dev.runbook.api.action.NodeUnreachableException;
import dev.runbook.api.model.ActionResult;
import dev.runbook.api.model.SecretMasker.OutputPolicy;
import dev.runbook.engine.language.StepWhenCondition.TaskCondition;
import dev.runbook.engine.runtime.journal.RunEvent;
import dev.runbook.engine.runtime.journal.RunJournal;
import dev.runbook.engine.runtime.journal.RunState;
import dev.runbook.engine.transport.LockLostException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Appends each event to the journal, applies it to the run state and passes it to the observer. Events from different
 * threads are serialized.
 */
final class RunEventRecorder {
    private final RunJournal journal;
    private final RunObserver observer;

    private final Runnable onFenced;
    private RunState state;
    private final Runnable onWriteError;
    private Optional<String> fencedBy = Optional.empty();
    private Optional<UncheckedIOException> writeError = Optional.empty();

    /**
     * Creates the event recorder of a run. {@code onFenced} is called once if another process takes over the run.
     * {@code onWriteError} is called once if the journal can no longer be written.
     */
    RunEventRecorder(
            RunJournal journal, RunObserver observer, RunState state, Runnable onFenced, Runnable onWriteError) {
        this.onFenced = onFenced;
        this.onWriteError = onWriteError;
        this.journal = journal;
        this.observer = observer;
        this.state = state;
    }

    void write(RunEvent event) {
        boolean first;
        synchronized (this) {
            if (fencedBy.isPresent()) {
                throw new LockOwnershipLostException(fencedBy.get());
            }
            noteSecretOutput(event);
            first = writeError.isEmpty();
            if (first) {
                appendEvent(event);
            }
            if (writeError.isEmpty()) {
                state = state.applyEvent(event);
                observer.accept(event);
                return;
            }
        }
        if (first) {
            onWriteError.run();
        }
        throw writeError.orElseThrow();
    }

    /** Masks output that is registered under a secret's name now, because it is journaled and printed before a task reads it. */
    private void noteSecretOutput(RunEvent event) {
        if (event instanceof RunEvent.ActionEnded ended
                && state.plan()
                        .filter(plan -> ended.step() < plan.steps().size()
                                && plan.steps().get(ended.step()).roles().contains(TaskCondition.PRINTS_SECRET))
                        .isPresent()) {
            ended.result()
                    .findOutput()
                    .ifPresent(output -> OutputPolicy.current()
                            .addIfSecret("secret output", output.stdout().strip()));
        }
    }

    /**
     * Appends an event to the journal. After one write fails, no further events are written, because the journal would
     * then contain results of actions whose start it did not record.
     */
    private void appendEvent(RunEvent event) {
        try {
            journal.append(event);
        } catch (UncheckedIOException e) {
            writeError = Optional.of(e);
        }
    }

    /** Returns the error that made the journal unwritable, or empty if the journal is still writable. */
    synchronized Optional<String> findWriteError() {
        return writeError.map(error -> String.valueOf(error.getMessage()));
    }

    RunObserver observer() {
        return observer;
    }

    /**
     * Thrown when another runbook process has taken over a host's lock. No more events are written to the journal, so
     * no further action can start.
     */
    static final class LockOwnershipLostException extends RuntimeException {
        LockOwnershipLostException(String newOwner) {
            super(newOwner);
        }
    }

    /**
     * Stops all journal writes after another process has taken over the run, and returns the exception for the caller
     * to throw. {@code newOwner} describes that process.
     */
    LockOwnershipLostException markLockLost(String newOwner) {
        boolean first;
        synchronized (this) {
            first = fencedBy.isEmpty();
            fencedBy = Optional.of(fencedBy.orElse(newOwner));
        }
        if (first) {
            onFenced.run();
        }
        return new LockOwnershipLostException(newOwner);
    }

    interface HostRequest {
        void send() throws NodeUnreachableException;
    }

    /**
     * Sends a request to a host, and returns the error if the host is unreachable.
     *
     * @throws LockOwnershipLostException if this process has lost the host's lock
     */
    Optional<NodeUnreachableException> sendWithLock(HostRequest request) {
        try {
            request.send();
            return Optional.empty();
        } catch (LockLostException e) {
            throw markLockLost(String.valueOf(e.getMessage()));
        } catch (NodeUnreachableException e) {
            return Optional.of(e);
        }
    }

    /** Throws {@link LockOwnershipLostException} if the result shows that this process has lost the host's lock. */
    void throwIfLockLost(String host, ActionResult result) {
        if (result instanceof ActionResult.LockLostResult lost) {
            throw markLockLost(host + ": " + lost.failure().summary());
        }
    }

    /** Returns a description of the process that took over the run, or empty if this process still owns the run. */
    synchronized Optional<String> findNewLockOwner() {
        return fencedBy;
    }

    synchronized RunState state() {
        return state;
    }
}
