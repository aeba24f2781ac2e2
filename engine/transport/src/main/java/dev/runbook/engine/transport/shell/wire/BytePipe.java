package dev.runbook.engine.transport.shell.wire;

import dev.runbook.engine.formats.io.BulkInputStream;
import dev.runbook.engine.formats.io.BulkOutputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Passes bytes from the thread that reads a connection to a consumer thread. Unlike the JDK's piped streams, this pipe
 * has a read timeout, so a hung host cannot block the consumer forever.
 */
public final class BytePipe extends BulkInputStream {
    private static final int BLOCK_SIZE = 1 << 16;
    private static final int MAX_QUEUED_BLOCKS = 64;
    private static final byte[] END = {};

    private final BlockingQueue<byte[]> blocks = new ArrayBlockingQueue<>(MAX_QUEUED_BLOCKS);
    private final Duration readTimeout;
    private byte[] current = {};
    private int position;
    private boolean ended;
    private volatile boolean closed;

    /** Creates an empty pipe whose reads wait at most {@code readTimeout} for the next byte. */
    public BytePipe(Duration readTimeout) {
        this.readTimeout = readTimeout;
    }

    /** Returns the write end of the pipe. Closing the write end signals end of stream to the reader. */
    public OutputStream openOutputStream() {
        return new BufferedOutputStream(
                new BulkOutputStream() {

                    @Override
                    public void write(byte[] bytes, int from, int count) throws IOException {
                        putBlock(Arrays.copyOfRange(bytes, from, from + count));
                    }

                    @Override
                    public void close() throws IOException {
                        putBlock(END);
                    }
                },
                BLOCK_SIZE);
    }

    private void putBlock(byte[] block) throws IOException {
        if (closed) {
            throw new IOException("the read end of the pipe is closed");
        }
        try {
            blocks.put(block);
        } catch (InterruptedException e) {
            throw newInterruptedException();
        }
    }

    @Override
    public int read(byte[] target, int offset, int count) throws IOException {
        if (position == current.length && !ended) {
            current = takeNextBlock();
            position = 0;
            ended = current.length == 0;
        }
        if (ended) {
            return -1;
        }
        int part = Math.min(count, current.length - position);
        System.arraycopy(current, position, target, offset, part);
        position += part;
        return part;
    }

    private byte[] takeNextBlock() throws IOException {
        try {
            var block = closed ? END : blocks.poll(readTimeout.toMillis(), TimeUnit.MILLISECONDS);
            if (closed) {
                throw new IOException("the transfer was cancelled");
            }
            if (block == null) {
                throw new IOException("the transfer stalled: no data received for " + readTimeout.toSeconds() + " s");
            }
            return block;
        } catch (InterruptedException e) {
            throw newInterruptedException();
        }
    }

    private static InterruptedIOException newInterruptedException() {
        Thread.currentThread().interrupt();
        return new InterruptedIOException("interrupted");
    }

    /** Closes the read end of the pipe, which unblocks the reader and the writer and makes further calls fail. */
    @Override
    public void close() {
        closed = true;
        blocks.clear();
        // If the queue is full again, the reader is not waiting.
        var _ = blocks.offer(END);
    }
}
