package dev.runbook.engine.crypto;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs the background thread that reads or writes the data of an asynchronous input or output stream. */
final class StreamWorker {
    @FunctionalInterface
    interface StreamTask {
        void run() throws IOException;
    }

    private final FutureTask<Boolean> task;
    private final Thread thread;

    private StreamWorker(FutureTask<Boolean> task, Thread thread) {
        this.task = task;
        this.thread = thread;
    }

    /** Starts the task on a platform thread, because compression and encryption are CPU-bound. */
    static StreamWorker start(String name, BoundedBufferPool buffers, StreamTask work) {
        var task = new FutureTask<>(() -> {
            try {
                work.run();
                return true;
            } finally {
                buffers.signalEndOfStream();
            }
        });
        return new StreamWorker(task, Thread.ofPlatform().daemon().name(name).start(task));
    }

    void join() throws IOException {
        try {
            task.get();
        } catch (InterruptedException e) {
            stop();
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case RuntimeException failure -> throw failure;
                case null, default -> throw new IllegalStateException(e.getCause());
            }
        }
    }

    /** Interrupts the background thread and waits for it to exit. The I/O timeouts of its streams limit the wait. */
    void stop() {
        thread.interrupt();
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
