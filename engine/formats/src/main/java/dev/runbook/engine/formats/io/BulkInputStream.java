package dev.runbook.engine.formats.io;

import java.io.IOException;
import java.io.InputStream;

/** An input stream whose subclasses only implement the reading of an array. */
public abstract class BulkInputStream extends InputStream {
    @Override
    public final int read() throws IOException {
        var single = new byte[1];
        return read(single, 0, 1) < 0 ? -1 : single[0] & 0xff;
    }

    @Override
    public abstract int read(byte[] target, int offset, int length) throws IOException;
}
