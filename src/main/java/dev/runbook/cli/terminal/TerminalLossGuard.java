package dev.runbook.cli.terminal;

import dev.runbook.cli.environment.CommandEnvironment;
import dev.runbook.engine.formats.io.BulkOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Lets the process continue when its terminal is closed or stops accepting output. Failed writes need no handling,
 * because {@link PrintStream} ignores EIO and EPIPE.
 */
public final class TerminalLossGuard {
    /** How long a write may block before the process continues and leaves the output in a queue. */
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

    private final ExecutorService writer = Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("output").factory());
    private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);

    private TerminalLossGuard() {}

    /** Protects the process until it exits. Replaces the streams of the process, so the command needs a new environment. */
    public static void install(CommandEnvironment environment) {
        // Child processes inherit an ignored signal, but not a handler.
        SignalHandler.ignore("HUP");
        if (environment.console().isPresent()) {
            var guard = new TerminalLossGuard();
            System.setOut(guard.wrap(System.out));
            System.setErr(guard.wrap(System.err));
            Runtime.getRuntime()
                    .addShutdownHook(Thread.ofPlatform().name("output-end").unstarted(guard::awaitQueuedOutput));
        }
    }

    private PrintStream wrap(PrintStream target) {
        var queued = new BulkOutputStream() {

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                enqueue(target, Arrays.copyOfRange(bytes, offset, offset + length));
            }
        };
        return new PrintStream(queued, true, target.charset());
    }

    /** Writes to the terminal, and waits for the write unless an earlier write is still blocked. */
    private synchronized void enqueue(PrintStream target, byte[] bytes) throws IOException {
        boolean isBlocked = !lastWrite.isDone();
        lastWrite = CompletableFuture.runAsync(
                () -> {
                    target.write(bytes, 0, bytes.length);
                    target.flush();
                },
                writer);
        try {
            lastWrite.get(isBlocked ? 0 : WRITE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            // The output stays in the queue, and appears when the terminal accepts output again.
        } catch (ExecutionException e) {
            throw new IOException("cannot write to the terminal", e.getCause());
        } catch (InterruptedException e) {
            // PrintStream restores the interrupt status.
            throw new InterruptedIOException("interrupted while writing to the terminal");
        }
    }

    private void awaitQueuedOutput() {
        CompletableFuture.runAsync(() -> {}, writer).join();
    }
}
