package dev.runbook.etcd.core.bbolt;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the pages of a {@link BboltWriter} in memory. */
public final class PageBuffer implements BboltWriter.Target {
    private final SortedMap<Long, byte[]> pagesByPosition = new TreeMap<>();

    @Override
    public int write(ByteBuffer page, long position) {
        var bytes = new byte[page.remaining()];
        page.get(bytes);
        pagesByPosition.put(position, bytes);
        return bytes.length;
    }

    public byte[] toByteArray() {
        return join(0, Long.MAX_VALUE);
    }

    /** Concatenates the pages that start in a range of the file, whose end is exclusive. */
    byte[] join(long from, long to) {
        var joined = new ByteArrayOutputStream();
        pagesByPosition.subMap(from, to).values().forEach(joined::writeBytes);
        return joined.toByteArray();
    }
}
