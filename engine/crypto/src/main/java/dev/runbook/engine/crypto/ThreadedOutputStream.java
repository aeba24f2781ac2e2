package dev.runbook.engine.crypto;

import dev.runbook.engine.formats.io.BulkOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * An output stream that writes to another stream on a background thread, like a pipe between two processes. A write
 * error is reported by a later write or, at the latest, on close. Closing this stream waits for all pending writes and
 * closes the underlying stream.
 */
final class ThreadedOutputStream extends BulkOutputStream {
    private final BoundedBufferPool buffers = new BoundedBufferPool();
    private final StreamWorker writer;
    private ByteBuffer current = BoundedBufferPool.END;
    private boolean closed;

    ThreadedOutputStream(String name, OutputStream target) {
        this.writer = StreamWorker.start(name, buffers, () -> writeTo(target));
    }

    private void writeTo(OutputStream target) throws IOException {
        try (target) {
            for (var next = buffers.takeFilledBuffer(); next.hasRemaining(); next = buffers.takeFilledBuffer()) {
                target.write(next.array(), next.arrayOffset(), next.limit());
                buffers.release(next);
            }
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        for (int taken = 0; taken < count; ) {
            if (!current.hasRemaining()) {
                switchToEmptyBuffer();
            }
            int part = Math.min(count - taken, current.remaining());
            current.put(bytes, offset + taken, part);
            taken += part;
        }
    }

    private void switchToEmptyBuffer() throws IOException {
        submitCurrentBuffer();
        current = buffers.takeEmptyBuffer();
        if (!current.hasRemaining()) {
            // Mark the stream as closed so that closing it does not throw the same failure again.
            closed = true;
            writer.join();
            throw new IOException("cannot write to a closed stream");
        }
    }

    private void submitCurrentBuffer() {
        if (current.position() > 0) {
            buffers.submit(current);
            current = BoundedBufferPool.END;
        }
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            submitCurrentBuffer();
            buffers.submit(BoundedBufferPool.END);
            writer.join();
        }
    }
}
