package dev.runbook.api.model;

import dev.runbook.api.model.SuggestedCommand.Invocation;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the CPU time, the memory and the stack that one template, expression or regular expression may use.
 *
 * <p>The evaluation runs on another thread while the caller measures it, so the limits also hold inside library calls.
 * An evaluation that exceeds a limit ends at its next {@link #checkpoint}, and the caller does not wait long for that.
 * CPU time does not depend on the load of the machine. A guard remembers a failure, so that a plan for many hosts
 * reaches the limit only once.
 */
public final class EvaluationGuard {
    /** The maximum number of characters and items in a computed value. */
    public static final int MAX_VALUE_SIZE = 16 << 20;

    /** Replaces the limit on the CPU time, for tests. */
    public static final ScopedValue<Duration> CPU_LIMIT = ScopedValue.newInstance();

    private static final Duration DEFAULT_CPU_LIMIT = Duration.ofSeconds(3);
    private static final long MEMORY_LIMIT = 256L << 20;
    /** Java matches a repeated group by recursion. The system supplies only those pages of a stack that are used. */
    private static final long STACK_SIZE = 128L << 20;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final String OUT_OF_MEMORY =
            "needs more than " + ((Runtime.getRuntime().maxMemory() / 4 * 3) >> 20)
                    + " MiB of memory, which is three quarters of the heap";
    private static final ExecutorService WORKERS = Executors.newCachedThreadPool(Worker::new);

    /** Thrown when an evaluation exceeds a limit. */
    public static final class LimitExceededException extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        /** Creates an exception whose reason continues a sentence, such as "needs more than 3 s of CPU time". */
        public LimitExceededException(String reason) {
            super(reason);
        }
    }

    private static final class Worker extends Thread {
        private Meter meter = new Meter();

        Worker(Runnable work) {
            super(null, work, "evaluation", STACK_SIZE);
            setDaemon(true);
        }
    }

    private volatile Optional<String> exceeded = Optional.empty();

    /**
     * Returns the result of an evaluation. An evaluation inside another one shares the limits of the outer one.
     *
     * @throws LimitExceededException if this or an earlier evaluation of this guard has exceeded a limit
     */
    public <T> T run(Supplier<T> evaluation) {
        if (Thread.currentThread() instanceof Worker) {
            checkpoint();
            return evaluation.get();
        }
        exceeded.ifPresent(reason -> {
            throw new LimitExceededException(reason);
        });
        var meter = new Meter();
        var result = CompletableFuture.supplyAsync(Invocation.propagate(() -> meter.measure(evaluation)), WORKERS);
        var reason = meter.awaitEnd();
        if (reason.isPresent()) {
            meter.stop();
            throw fail(reason.get());
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            switch (e.getCause()) {
                case StackOverflowError _ ->
                    throw fail("is nested or repeated too deeply for " + (STACK_SIZE >> 20) + " MiB of stack");
                case OutOfMemoryError _ -> throw fail(OUT_OF_MEMORY);
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException(e);
            }
        }
    }

    private LimitExceededException fail(String reason) {
        exceeded = Optional.of(reason);
        return new LimitExceededException(reason);
    }

    /** Ends the current evaluation if it has exceeded a limit. Every loop and recursion over values calls this method. */
    public static void checkpoint() {
        if (Thread.currentThread() instanceof Worker worker && worker.meter.stopped) {
            throw new CancellationException();
        }
    }

    /** Runs work that is slow by design and always ends, such as hashing a password. Its CPU time does not count. */
    public static <T> T runWithoutCpuLimit(Supplier<T> work) {
        if (!(Thread.currentThread() instanceof Worker worker)) {
            return work.get();
        }
        worker.meter.isPaused = true;
        try {
            return work.get();
        } finally {
            worker.meter.isPaused = false;
        }
    }

    /** Throws a {@link LimitExceededException} if a value of the given size is too large. */
    public static void checkSize(long size) {
        checkpoint();
        if (size > MAX_VALUE_SIZE) {
            throw new LimitExceededException(
                    "produces a value of more than " + MAX_VALUE_SIZE + " characters or items");
        }
    }

    /** Returns the text for a regular expression, with a checkpoint at each read. Java cannot interrupt a search. */
    public static CharSequence addCheckpoints(String text) {
        return new CheckedText(text);
    }

    private record CheckedText(String text) implements CharSequence {
        @Override
        public char charAt(int index) {
            checkpoint();
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** Measures one evaluation. */
    private static final class Meter {
        private final Duration cpuLimit = CPU_LIMIT.orElse(DEFAULT_CPU_LIMIT);
        private final long startNanos = System.nanoTime();
        private final long startMemory = measureHeap();
        private final CountDownLatch end = new CountDownLatch(1);
        private volatile long threadId;
        private volatile boolean stopped;
        private volatile boolean isPaused;
        private long lastCpuNanos = -1;
        private long usedCpuNanos;

        <T> T measure(Supplier<T> evaluation) {
            var worker = (Worker) Thread.currentThread();
            worker.meter = this;
            threadId = worker.threadId();
            try {
                return evaluation.get();
            } finally {
                end.countDown();
            }
        }

        /** Waits for the end of the evaluation, or returns the reason why it must be stopped. */
        Optional<String> awaitEnd() {
            while (!await(CHECK_INTERVAL)) {
                var reason = findMemoryViolation().or(this::findTimeViolation);
                if (reason.isPresent()) {
                    return reason;
                }
            }
            // Many short evaluations can fill the heap together, because the plan keeps their results.
            return findMemoryViolation();
        }

        void stop() {
            stopped = true;
            var _ = await(STOP_TIMEOUT);
        }

        /** Waits regardless of an interrupt, which is kept for the caller. */
        private boolean await(Duration timeout) {
            boolean interrupted = Thread.interrupted();
            try {
                return end.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                interrupted = true;
                return false;
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private Optional<String> findTimeViolation() {
            // Loading the management classes is slow, so the measurement starts late and most evaluations never need
            // it.
            if (threadId == 0 || System.nanoTime() - startNanos < cpuLimit.toNanos() / 10) {
                return Optional.empty();
            }
            long cpuNanos = ManagementFactory.getThreadMXBean().getThreadCpuTime(threadId);
            usedCpuNanos += lastCpuNanos < 0 || isPaused ? 0 : cpuNanos - lastCpuNanos;
            lastCpuNanos = cpuNanos;
            return usedCpuNanos > cpuLimit.toNanos()
                    ? Optional.of("needs more than " + cpuLimit.toSeconds() + " s of CPU time")
                    : Optional.empty();
        }

        private Optional<String> findMemoryViolation() {
            long maximum = Runtime.getRuntime().maxMemory();
            long available = maximum / 4 * 3;
            long limit = Math.min(startMemory + MEMORY_LIMIT, available);
            // The margin above the limit keeps an evaluation that is just below the limit from collecting at every
            // check.
            if (measureHeap() <= Math.min(limit + MEMORY_LIMIT, maximum / 10 * 9)) {
                return Optional.empty();
            }
            // Only values that are still in use count.
            System.gc();
            if (measureHeap() <= limit) {
                return Optional.empty();
            }
            return Optional.of(
                    limit == available ? OUT_OF_MEMORY : "needs more than " + (MEMORY_LIMIT >> 20) + " MiB of memory");
        }

        private static long measureHeap() {
            return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        }
    }
}
