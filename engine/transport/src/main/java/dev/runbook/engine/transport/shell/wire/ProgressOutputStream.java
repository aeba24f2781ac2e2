package dev.runbook.engine.transport.shell.wire;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.LongConsumer;

/** An output stream that reports the total number of bytes written after each write. */
public final class ProgressOutputStream extends FilterOutputStream {
    private final LongConsumer onProgress;
    private long count;

    public ProgressOutputStream(OutputStream out, LongConsumer onProgress) {
        super(out);
        this.onProgress = onProgress;
    }

    @Override
    public void write(int single) throws IOException {
        out.write(single);
        onProgress.accept(++count);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        out.write(bytes, from, length);
        count += length;
        onProgress.accept(count);
    }
}
