package dev.runbook.etcd.core.bbolt;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of a bbolt bucket in key order, using constant heap space. Not thread-safe.
 *
 * <p>A corrupt tree can contain cycles. Iteration therefore fails if it visits more pages than the file has, if the
 * tree is too deep, or if the keys are not ascending.
 */
public final class BboltCursor {
    /**
     * The maximum tree depth before the file is considered corrupt. No valid bbolt tree of up to 2^63 bytes is this
     * deep.
     */
    private static final int MAX_DEPTH = 64;

    private static final int BUCKET_HEADER = 16;

    private final BboltFile owner;
    private final BboltPageReader pages;
    private final Deque<CursorFrame> path = new ArrayDeque<>();
    private long pagesSeen;
    private @Nullable MemorySegment previous;

    private BboltCursor(BboltFile owner, BboltPageReader pages, BboltPage root) {
        this.owner = owner;
        this.pages = pages;
        path.push(new CursorFrame(root, Subtree.forRootPage(root.number())));
    }

    /** Returns a cursor before the first entry of the root bucket, which contains the top-level buckets. */
    public static BboltCursor openRootBucket(BboltFile owner, BboltPageReader pages) {
        return new BboltCursor(owner, pages, pages.readPage(pages.meta().rootPage()));
    }

    /** Returns a cursor before the first entry of the bucket at the current position. */
    public BboltCursor openBucket() {
        MemorySegment value = value();
        if (!currentFrame().page.isBucket(currentFrame().index)) {
            throw createCorruptionError("expected a bbolt bucket, but found a plain value");
        }
        if (value.byteSize() < BUCKET_HEADER) {
            throw createCorruptionError(
                    "a bbolt bucket of " + value.byteSize() + " bytes is too small to contain a header");
        }
        long rootPage = MappedMemoryReader.readLittleEndian64(value, 0);
        BboltPage root = rootPage == 0
                ? pages.readInlinePage(
                        value.asSlice(BUCKET_HEADER), currentFrame().page.number())
                : pages.readPage(rootPage);
        return new BboltCursor(owner, pages, root);
    }

    /** Moves the cursor to the next entry in the bucket. Returns false if there are no more entries. */
    public boolean next() throws InvalidSnapshotException {
        return owner.<Boolean>readWithCorruptionCheck(this::advanceWithoutCorruptionCheck);
    }

    /** Makes an unused cursor skip all entries before the last leaf page, without reading them. */
    public void skipToLastLeaf() throws InvalidSnapshotException {
        var _ = owner.readWithCorruptionCheck(() -> {
            for (var frame = path.element(); frame.page.branch() && frame.page.count() > 0; frame = path.element()) {
                frame.index = frame.page.count() - 1;
                descendToChildPage(frame);
            }
            return this;
        });
    }

    /** Returns the key of the current entry as a view that is valid while the file is open. */
    public MemorySegment key() {
        return currentFrame().page.key(currentFrame().index);
    }

    /**
     * Returns the value of the current entry as a view that is valid while the file is open. The result is undefined if
     * the entry is a bucket.
     */
    public MemorySegment value() {
        return currentFrame().page.value(currentFrame().index);
    }

    /** Returns a view of the current key followed by its value. */
    public MemorySegment currentKeyAndValue() {
        return currentFrame().page.readKeyAndValue(currentFrame().index);
    }

    /**
     * Returns the offset in the bbolt file of the current entry's leaf element, in bytes. The offset is always
     * positive.
     */
    public long elementOffset() {
        return currentFrame().page.elementOffset(currentFrame().index);
    }

    public CorruptPageException createCorruptionError(String detail) {
        return currentFrame().page.newCorruptPageException(currentFrame().index, detail);
    }

    /**
     * Moves to the next entry like {@link #next}, for callers that already run inside {@link BboltFile#readWithCorruptionCheck}.
     */
    public boolean advanceWithoutCorruptionCheck() {
        for (CursorFrame frame = path.peek(); frame != null; frame = path.peek()) {
            frame.index++;
            if (frame.index >= frame.page.count()) {
                path.pop();
            } else if (frame.page.branch()) {
                descendToChildPage(frame);
            } else {
                checkEntryOrderAndBounds(frame);
                return true;
            }
        }
        return false;
    }

    private void descendToChildPage(CursorFrame frame) {
        pagesSeen++;
        if (pagesSeen > pages.meta().highWater()) {
            throw frame.page.newCorruptPageException(
                    frame.index, "the B+tree of the bbolt database references the same page twice");
        }
        if (path.size() >= MAX_DEPTH) {
            throw frame.page.newCorruptPageException(
                    frame.index, "the B+tree of the bbolt database is more than " + MAX_DEPTH + " levels deep");
        }
        Subtree child = frame.bounds.child(frame.page, frame.index);
        path.push(new CursorFrame(pages.readPage(child.page()), child));
    }

    private void checkEntryOrderAndBounds(CursorFrame frame) {
        MemorySegment key = frame.page.key(frame.index);
        frame.page.value(frame.index);
        if (previous != null && MappedMemoryReader.compare(previous, key) >= 0) {
            throw frame.page.newCorruptPageException(
                    frame.index,
                    "the keys are out of order in a bbolt bucket: a key is less than or equal to the previous key");
        }
        if (frame.index == 0) {
            frame.bounds.checkLeafKeyRange(frame.page);
        }
        previous = key;
    }

    private CursorFrame currentFrame() {
        CursorFrame frame = path.peek();
        if (frame == null || frame.index < 0) {
            throw new IllegalStateException("the bbolt cursor is not positioned at an entry");
        }
        return frame;
    }

    /** A page on the cursor's path from the root of the B+tree, with the index of the current element in that page. */
    private static final class CursorFrame {
        private final BboltPage page;
        private final Subtree bounds;
        private int index = -1;

        private CursorFrame(BboltPage page, Subtree bounds) {
            this.page = page;
            this.bounds = bounds;
        }
    }

    /**
     * A child page in a bbolt B+tree, with the key range that its parent assigns to it. Lookups cannot find keys
     * outside this range (bbolt: tx_check.go).
     *
     * @param minimum the inclusive lower bound, or empty if unbounded
     * @param limit the exclusive upper bound, or empty if unbounded
     */
    private record Subtree(long page, Optional<MemorySegment> minimum, Optional<MemorySegment> limit) {
        static Subtree forRootPage(long page) {
            return new Subtree(page, Optional.empty(), Optional.empty());
        }

        /** Returns the child subtree that an element of a bbolt branch page points to. */
        Subtree child(BboltPage branch, int index) {
            MemorySegment key = branch.key(index);
            Optional<MemorySegment> next = index + 1 < branch.count() ? Optional.of(branch.key(index + 1)) : limit;
            checkKeyInRange(branch, index, key);
            if (next.isPresent() && MappedMemoryReader.compare(key, next.get()) >= 0) {
                throw branch.newCorruptPageException(
                        index,
                        "the keys are out of order in a bbolt branch page: a key is greater than or equal to the next"
                                + " key");
            }
            return new Subtree(branch.getChildPageNumber(index), Optional.of(key), next);
        }

        /**
         * Checks that a leaf page's keys are within the range set by its parent. Only the first and last keys need
         * checking.
         */
        void checkLeafKeyRange(BboltPage leaf) {
            if (leaf.count() > 0) {
                checkKeyInRange(leaf, 0, leaf.key(0));
                checkKeyInRange(leaf, leaf.count() - 1, leaf.key(leaf.count() - 1));
            }
        }

        private void checkKeyInRange(BboltPage at, int index, MemorySegment key) {
            if ((minimum.isPresent() && MappedMemoryReader.compare(minimum.get(), key) > 0)
                    || (limit.isPresent() && MappedMemoryReader.compare(key, limit.get()) >= 0)) {
                throw at.newCorruptPageException(
                        index, "a key in the bbolt database is outside the key range of its parent branch page");
            }
        }
    }
}
