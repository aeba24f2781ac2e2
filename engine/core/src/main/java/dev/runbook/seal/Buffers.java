package dev.runbook.seal;

import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** A few buffers between two threads of a stream, so that both work at the same time and neither is far ahead. */
final class Buffers {
    /** Has no room and no bytes: the other thread has ended. */
    static final ByteBuffer END = ByteBuffer.allocate(0);

    private static final int SIZE = 1 << 18;
    private static final int COUNT = 4;

    private final BlockingQueue<ByteBuffer> empty = new LinkedBlockingQueue<>();
    private final BlockingQueue<ByteBuffer> filled = new LinkedBlockingQueue<>();

    Buffers() {
        for (int each = 0; each < COUNT; each++) {
            empty.add(ByteBuffer.allocate(SIZE));
        }
    }

    /** Nothing waits for this thread any more. What it has filled can still be taken. */
    void end() {
        empty.add(END);
        filled.add(END);
    }

    /** A buffer to be filled, or {@link #END}. */
    ByteBuffer empty() throws InterruptedIOException {
        return next(empty);
    }

    /** Passes a buffer on; its bytes are those before its position. */
    void pass(ByteBuffer buffer) {
        filled.add(buffer.flip());
    }

    /** The next bytes in order, or {@link #END}. */
    ByteBuffer take() throws InterruptedIOException {
        return next(filled);
    }

    void release(ByteBuffer buffer) {
        if (buffer.capacity() > 0) {
            empty.add(buffer.clear());
        }
    }

    private static ByteBuffer next(BlockingQueue<ByteBuffer> queue) throws InterruptedIOException {
        try {
            var next = queue.take();
            if (next.capacity() == 0) {
                // For whoever asks again.
                queue.add(END);
            }
            return next;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
