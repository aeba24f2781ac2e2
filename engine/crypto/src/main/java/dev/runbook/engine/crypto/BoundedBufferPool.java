package dev.runbook.engine.crypto;

import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A small pool of buffers between a producer thread and a consumer thread, which bounds the read-ahead. */
final class BoundedBufferPool {
    /** A zero-capacity sentinel buffer that signals that the producer or consumer thread has finished. */
    static final ByteBuffer END = ByteBuffer.allocate(0);

    private static final int SIZE = 1 << 18;
    private static final int COUNT = 4;

    private final BlockingQueue<ByteBuffer> empty = new LinkedBlockingQueue<>();
    private final BlockingQueue<ByteBuffer> filled = new LinkedBlockingQueue<>();

    BoundedBufferPool() {
        for (int each = 0; each < COUNT; each++) {
            empty.add(ByteBuffer.allocate(SIZE));
        }
    }

    /** Wakes any thread that is waiting for a buffer. Buffers that are already filled can still be taken. */
    void signalEndOfStream() {
        empty.add(END);
        filled.add(END);
    }

    /** Waits for an empty buffer and returns it, or returns the sentinel {@link #END} if the stream has ended. */
    ByteBuffer takeEmptyBuffer() throws InterruptedIOException {
        return takeNextBuffer(empty);
    }

    /** Passes a filled buffer to the consumer. The data consists of the bytes before the buffer's position. */
    void submit(ByteBuffer buffer) {
        filled.add(buffer.flip());
    }

    ByteBuffer takeFilledBuffer() throws InterruptedIOException {
        return takeNextBuffer(filled);
    }

    void release(ByteBuffer buffer) {
        if (buffer.capacity() > 0) {
            empty.add(buffer.clear());
        }
    }

    private static ByteBuffer takeNextBuffer(BlockingQueue<ByteBuffer> queue) throws InterruptedIOException {
        try {
            var next = queue.take();
            if (next.capacity() == 0) {
                // Put the end-of-stream sentinel back in the queue, so that later calls also receive it.
                queue.add(END);
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
