package dev.runbook.engine.crypto;

import dev.runbook.engine.formats.io.BulkInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** An input stream that reads ahead on a background thread. Closing the stream closes the source. */
final class ThreadedInputStream extends BulkInputStream {
    private final BoundedBufferPool buffers = new BoundedBufferPool();
    private final InputStream source;
    private final StreamWorker reader;
    private ByteBuffer current = BoundedBufferPool.END;

    ThreadedInputStream(String name, InputStream source) {
        this.source = source;
        this.reader = StreamWorker.start(name, buffers, this::readAhead);
    }

    private void readAhead() throws IOException {
        boolean more = true;
        while (more) {
            var buffer = buffers.takeEmptyBuffer();
            while (more && buffer.hasRemaining()) {
                int read = source.read(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
                more = read >= 0;
                buffer.position(buffer.position() + Math.max(read, 0));
            }
            if (buffer.position() > 0) {
                buffers.submit(buffer);
            }
        }
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
        if (count > 0 && !current.hasRemaining()) {
            buffers.release(current);
            current = buffers.takeFilledBuffer();
            if (!current.hasRemaining()) {
                // If the background thread failed, rethrow its exception on this read and on every later read.
                reader.join();
                return -1;
            }
        }
        int part = Math.min(count, current.remaining());
        current.get(target, offset, part);
        return part;
    }

    @Override
    public void close() throws IOException {
        reader.stop();
        source.close();
    }
}
