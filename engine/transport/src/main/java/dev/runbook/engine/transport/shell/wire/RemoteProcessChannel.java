package dev.runbook.engine.transport.shell.wire;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;

/** A process that runs at the remote end of a {@link HostTransport}. */
public interface RemoteProcessChannel extends AutoCloseable {
    OutputStream input();

    InputStream output();

    InputStream errors();

    /** Receives the data of one output stream of the process. Called by one thread at a time. */
    interface OutputListener {
        /** Handles a chunk of process output. Throws {@link IOException} if the listener cannot accept more data. */
        void onData(byte[] bytes, int length) throws IOException;

        /** Called once after all process output has been delivered. The error is empty if the stream ended normally. */
        void onEnd(String error);
    }

    /**
     * Forwards standard output and standard error to the listeners until the streams end. Call this method once,
     * instead of reading the streams directly.
     */
    default void forwardOutputTo(OutputListener output, OutputListener errors) {
        startReaderThread("shell-output", output(), output);
        startReaderThread("shell-errors", errors(), errors);
    }

    /** Waits for the process to exit. If the timeout expires first, the connection is reported as lost. */
    ProcessTermination awaitTermination(Duration timeout);

    /** Closes the standard streams of the remote process, which also terminates the process. Never blocks. */
    @Override
    void close();

    /**
     * Reads a process output stream on a platform thread, because waking a virtual thread involves two more threads.
     */
    private static void startReaderThread(String name, InputStream in, OutputListener listener) {
        Thread.ofPlatform().daemon().name(name).start(() -> {
            try {
                var block = new byte[1 << 16];
                for (var count = in.read(block); count >= 0; count = in.read(block)) {
                    listener.onData(block, count);
                }
                listener.onEnd("");
            } catch (IOException e) {
                listener.onEnd(String.valueOf(e.getMessage()));
            }
        });
    }
}
