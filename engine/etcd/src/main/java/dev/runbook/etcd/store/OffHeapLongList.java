package dev.runbook.etcd.store;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/** A growable list of longs in off-heap memory. Not thread-safe. */
public final class OffHeapLongList implements AutoCloseable {
    private static final int CHUNK = 1 << 12;

    private final Arena arena = Arena.ofConfined();
    private final List<MemorySegment> chunks = new ArrayList<>();
    private int size;

    public void add(long number) {
        if (size % CHUNK == 0) {
            chunks.add(arena.allocate((long) CHUNK * Long.BYTES, Long.BYTES));
        }
        chunks.getLast().setAtIndex(ValueLayout.JAVA_LONG, size % CHUNK, number);
        size++;
    }

    public long get(int index) {
        return chunks.get(index / CHUNK).getAtIndex(ValueLayout.JAVA_LONG, index % CHUNK);
    }

    public void set(int index, long number) {
        chunks.get(index / CHUNK).setAtIndex(ValueLayout.JAVA_LONG, index % CHUNK, number);
    }

    public int size() {
        return size;
    }

    @Override
    public void close() {
        arena.close();
    }
}
