package dev.runbook.engine.crypto;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * The input stream from which a decryptor or decompressor reads. It records I/O failures, so that a lost connection is
 * not reported as a corrupt file. It also acts as a channel that stays open when a thread is interrupted.
 */
final class ErrorRecordingInputStream extends FilterInputStream implements ReadableByteChannel {
    private @Nullable IOException failure;
    private long bytesRead;
    private boolean reachedEnd;
    private boolean closed;

    ErrorRecordingInputStream(InputStream in) {
        super(in);
    }

    @Nullable
    IOException failure() {
        return failure;
    }

    long bytesRead() {
        return bytesRead;
    }

    boolean hasReachedEnd() {
        return reachedEnd;
    }

    @Override
    public int read(byte[] buffer, int offset, int length) throws IOException {
        try {
            int read = in.read(buffer, offset, length);
            bytesRead += Math.max(read, 0);
            reachedEnd |= read < 0;
            return read;
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** Reads into a buffer, which must be a heap buffer. */
    @Override
    public int read(ByteBuffer buffer) throws IOException {
        int read = read(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining());
        buffer.position(buffer.position() + Math.max(read, 0));
        return read;
    }

    @Override
    public boolean isOpen() {
        return !closed;
    }

    @Override
    public void close() throws IOException {
        closed = true;
        super.close();
    }
}
