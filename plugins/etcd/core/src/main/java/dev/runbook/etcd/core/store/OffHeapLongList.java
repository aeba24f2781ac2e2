package dev.runbook.etcd.core.store;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;

/** A growable list of longs in off-heap memory. It can be read by several threads while no thread changes it. */
public final class OffHeapLongList {
    private static final int CHUNK = 1 << 12;

    private final SegmentAllocator allocator;
    private final List<MemorySegment> chunks = new ArrayList<>();
    private int size;

    /** Creates a list that is valid for as long as the memory of the allocator. */
    public OffHeapLongList(SegmentAllocator allocator) {
        this.allocator = allocator;
    }

    public void add(long number) {
        if (size % CHUNK == 0) {
            chunks.add(allocator.allocate((long) CHUNK * Long.BYTES, Long.BYTES));
        }
        chunks.getLast().setAtIndex(ValueLayout.JAVA_LONG, size % CHUNK, number);
        size++;
    }

    public long get(int index) {
        return chunks.get(index / CHUNK).getAtIndex(ValueLayout.JAVA_LONG, index % CHUNK);
    }

    private void set(int index, long number) {
        chunks.get(index / CHUNK).setAtIndex(ValueLayout.JAVA_LONG, index % CHUNK, number);
    }

    public int size() {
        return size;
    }

    /** Compares two longs and returns a negative value if the left value sorts first. */
    @FunctionalInterface
    public interface LongComparator {
        int compare(long left, long right);
    }

    /** Sorts the list in place with heapsort, which is O(n log n) in the worst case. */
    public void sort(LongComparator order) {
        for (int root = size / 2 - 1; root >= 0; root--) {
            siftDown(root, size, order);
        }
        for (int end = size - 1; end > 0; end--) {
            long largest = get(0);
            set(0, get(end));
            set(end, largest);
            siftDown(0, end, order);
        }
    }

    private void siftDown(int start, int end, LongComparator order) {
        long moved = get(start);
        int hole = start;
        for (int child = 2 * hole + 1; child < end; child = 2 * hole + 1) {
            if (child + 1 < end && order.compare(get(child), get(child + 1)) < 0) {
                child++;
            }
            if (order.compare(moved, get(child)) >= 0) {
                break;
            }
            set(hole, get(child));
            hole = child;
        }
        set(hole, moved);
    }
}
