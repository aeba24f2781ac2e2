package dev.runbook.engine.formats.io;

import java.io.IOException;
import java.io.OutputStream;

/** An output stream whose subclasses only implement the writing of an array. */
public abstract class BulkOutputStream extends OutputStream {
    @Override
    public final void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public abstract void write(byte[] source, int offset, int length) throws IOException;
}
