package dev.runbook.engine.transport.shell.wire;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/**
 * Writes data in order on a dedicated thread, so that a stalled connection cannot block the caller. The caller waits
 * for a response with a timeout and closes the connection when the timeout expires, which also stops the writer thread.
 */
public final class BackgroundWriter implements AutoCloseable {
    @FunctionalInterface
    public interface WriteTask {
        void writeTo(OutputStream out) throws IOException;
    }

    private final BlockingQueue<WriteTask> tasks = new LinkedBlockingQueue<>();
    private final Thread thread;

    /** Whether the final write has completed. Accessed only by the writer thread. */
    private boolean finished;

    public BackgroundWriter(OutputStream out, Consumer<IOException> onFailure) {
        // Use a platform thread, because a virtual thread needs about 12% more CPU time to copy a large file.
        thread = Thread.ofPlatform().daemon().name("shell-input").start(() -> {
            try {
                while (!finished) {
                    tasks.take().writeTo(out);
                    if (!finished) {
                        out.flush();
                    }
                }
            } catch (IOException e) {
                onFailure.accept(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    public void enqueueWrite(WriteTask task) {
        tasks.add(task);
    }

    /** Queues the final write, which must close the stream. */
    public void enqueueFinalWrite(WriteTask task) {
        tasks.add(out -> {
            task.writeTo(out);
            finished = true;
        });
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
