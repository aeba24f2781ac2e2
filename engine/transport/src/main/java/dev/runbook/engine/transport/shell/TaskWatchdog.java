package dev.runbook.engine.transport.shell;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import dev.runbook.engine.transport.shell.wire.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

/**
 * Runs a task on its own thread, and stops the task when it is cancelled or makes no progress.
 *
 * <p>The task is interrupted first, so that it can clean up. An interrupt does not end a blocked socket call or a write
 * to a hung file system, so a task that does not react is abandoned and the caller continues without it.
 */
public final class TaskWatchdog {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /** The time in which a cancelled task can end by itself, with its own description of how far it got. */
    private static final Duration INTERRUPT_DELAY = Duration.ofSeconds(1);

    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(3);
    private static final ScopedValue<TaskWatchdog> CURRENT = ScopedValue.newInstance();

    /** Work that may block. */
    @FunctionalInterface
    public interface Task<T, E extends Exception> {
        T run(TaskWatchdog watchdog) throws E;
    }

    /** Thrown when a task was stopped before it had a result. The message gives the reason. */
    public static final class TaskStoppedException extends IOException {
        private TaskStoppedException(String reason) {
            super(reason);
        }
    }

    private final Duration limit;
    private final BooleanSupplier cancelled;
    private volatile Deadline stall;
    private volatile boolean abandoned;
    private Optional<Deadline> cancellation = Optional.empty();
    private boolean suspended;
    private boolean stopped;

    private TaskWatchdog(Duration limit, BooleanSupplier cancelled) {
        this.limit = limit;
        this.cancelled = cancelled;
        this.stall = Deadline.after(limit);
    }

    /** Runs a task that may take up to {@code limit} between two calls of {@link #recordProgress}. */
    public static <T, E extends Exception> T runUntilStalled(Duration limit, Task<T, E> task)
            throws E, TaskStoppedException {
        return new TaskWatchdog(limit, () -> false).supervise(task);
    }

    /** Runs a task whose waits have their own limits. */
    static <T, E extends Exception> T runUntilCancelled(BooleanSupplier cancelled, Task<T, E> task)
            throws E, TaskStoppedException {
        return run(Duration.ofDays(365), cancelled, task);
    }

    static <T, E extends Exception> T run(Duration limit, BooleanSupplier cancelled, Task<T, E> task)
            throws E, TaskStoppedException {
        return new TaskWatchdog(limit, cancelled).supervise(task);
    }

    /** Returns whether the calling thread runs a task for which nobody waits any longer. */
    static boolean isCurrentTaskAbandoned() {
        return CURRENT.isBound() && CURRENT.get().abandoned;
    }

    /** Restarts the time without progress. May be called from any thread. */
    public void recordProgress() {
        stall = Deadline.after(limit);
    }

    /** Lets the task run undisturbed until {@link #resume}. Returns false if the task has already been stopped. */
    synchronized boolean suspend() {
        suspended = true;
        return !stopped;
    }

    synchronized void resume() {
        recordProgress();
        suspended = false;
        cancellation = Optional.empty();
    }

    @SuppressWarnings("unchecked") // E is the only checked exception of the task.
    private <T, E extends Exception> T supervise(Task<T, E> task) throws E, TaskStoppedException {
        var result = new FutureTask<T>(() -> ScopedValue.where(CURRENT, this).call(() -> task.run(this)));
        // An interrupt closes the socket of a virtual thread, and a caller on such a thread relies on that.
        Thread.Builder builder = Thread.currentThread().isVirtual()
                ? Thread.ofVirtual()
                : Thread.ofPlatform().daemon();
        var thread = builder.name("watched-task").start(result);
        var reason = awaitEnd(thread);
        if (reason.isPresent()) {
            thread.interrupt();
            Uninterruptibles.joinUninterruptibly(thread, CLEANUP_TIMEOUT);
            if (!result.isDone()) {
                abandoned = true;
                throw new TaskStoppedException(reason.get());
            }
        }
        try {
            return Uninterruptibles.getUninterruptibly(result);
        } catch (ExecutionException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            if (reason.isPresent()) {
                var failure = new TaskStoppedException(reason.get());
                failure.initCause(cause);
                throw failure;
            }
            Throwables.throwIfUnchecked(cause);
            throw (E) cause;
        }
    }

    /** Waits for the task to end. Returns the reason if the task must be stopped instead. */
    private Optional<String> awaitEnd(Thread thread) {
        try {
            while (!thread.join(CHECK_INTERVAL)) {
                var reason = findReasonToStop();
                if (reason.isPresent()) {
                    return reason;
                }
            }
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.of("cancelled");
        }
    }

    private synchronized Optional<String> findReasonToStop() {
        if (cancellation.isEmpty() && cancelled.getAsBoolean()) {
            cancellation = Optional.of(Deadline.after(INTERRUPT_DELAY));
        }
        boolean isCancelled = cancellation.filter(Deadline::isExpired).isPresent();
        stopped = !suspended && (isCancelled || stall.isExpired());
        if (!stopped) {
            return Optional.empty();
        }
        return Optional.of(isCancelled ? "cancelled" : "no progress for " + limit.toSeconds() + " s");
    }
}
