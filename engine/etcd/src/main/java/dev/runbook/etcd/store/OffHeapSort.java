package dev.runbook.etcd.store;

/**
 * Sorts an off-heap list of longs in place with a custom comparator. Uses heapsort, which is O(n log n) in the worst
 * case.
 */
public final class OffHeapSort {
    private final OffHeapLongList numbers;
    private final LongComparator order;

    /** Compares two longs and returns a negative value if the left value sorts first. */
    @FunctionalInterface
    public interface LongComparator {
        int compare(long left, long right);
    }

    public OffHeapSort(OffHeapLongList numbers, LongComparator order) {
        this.numbers = numbers;
        this.order = order;
    }

    public void sort() {
        for (int root = numbers.size() / 2 - 1; root >= 0; root--) {
            siftDown(root, numbers.size());
        }
        for (int end = numbers.size() - 1; end > 0; end--) {
            long largest = numbers.get(0);
            numbers.set(0, numbers.get(end));
            numbers.set(end, largest);
            siftDown(0, end);
        }
    }

    private void siftDown(int start, int end) {
        long moved = numbers.get(start);
        int hole = start;
        for (int child = 2 * hole + 1; child < end; child = 2 * hole + 1) {
            if (child + 1 < end && order.compare(numbers.get(child), numbers.get(child + 1)) < 0) {
                child++;
            }
            if (order.compare(moved, numbers.get(child)) >= 0) {
                break;
            }
            numbers.set(hole, numbers.get(child));
            hole = child;
        }
        numbers.set(hole, moved);
    }
}
