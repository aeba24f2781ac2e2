package dev.runbook.etcd.core.bbolt;

import java.lang.foreign.MemorySegment;

/**
 * A set of page numbers that tracks visited or free pages, using 32 KB of memory per GB of database. A traversal must
 * not visit a page twice, and each page must be either in use or free (bbolt: tx_check.go).
 */
public final class PageBitmap {
    private static final int META_PAGES = 2;

    private static final int FREELIST = 0x10;

    private static final int COUNT_FOLLOWS = 0xFFFF;

    private final long pages;
    private final int pageSize;
    private final long[] words;

    PageBitmap(MetaPage meta) {
        this.pages = meta.highWater();
        this.pageSize = meta.pageSize();
        this.words = new long[Math.toIntExact((pages + Long.SIZE - 1) / Long.SIZE)];
    }

    /**
     * Creates a bitmap for a tree traversal. The meta pages are marked in advance because they are not part of the
     * tree.
     */
    public static PageBitmap forTraversal(MetaPage meta) {
        PageBitmap map = new PageBitmap(meta);
        map.mark(0, META_PAGES);
        return map;
    }

    /** Marks a range of bbolt pages in the bitmap. The pages must be below the high-water mark. */
    void mark(long first, long count) {
        for (long page = first; page < first + count; page++) {
            if (!tryMark(page)) {
                throw newCorruptPageException(page, "the bbolt page is referenced more than once");
            }
        }
    }

    /** Marks a page in the bitmap, and returns false if the page was already marked. */
    boolean tryMark(long page) {
        long bit = 1L << page;
        int word = (int) (page / Long.SIZE);
        boolean unmarked = (words[word] & bit) == 0;
        words[word] |= bit;
        return unmarked;
    }

    /** Checks that every bbolt page is either in use or free, but not both. */
    void checkPagesAreUsedOrFree(PageBitmap free) {
        for (long first = 0; first < pages; first += Long.SIZE) {
            long used = words[(int) (first / Long.SIZE)];
            long freed = free.words[(int) (first / Long.SIZE)];
            long all = pages - first >= Long.SIZE ? -1 : (1L << (pages - first)) - 1;
            if ((used & freed) != 0) {
                throw newCorruptPageException(
                        first + Long.numberOfTrailingZeros(used & freed),
                        "the bbolt page is in use but is also in the freelist");
            }
            if ((used | freed) != all) {
                throw newCorruptPageException(
                        first + Long.numberOfTrailingZeros(~(used | freed)),
                        "the bbolt page is neither in use nor in the freelist");
            }
        }
    }

    private CorruptPageException newCorruptPageException(long page, String detail) {
        return new CorruptPageException(page, page * pageSize, detail);
    }

    /**
     * Checks that the freelist contains exactly the pages that the tree traversal did not visit (bbolt:
     * internal/freelist). Only older bbolt versions write a freelist. Without a freelist, bbolt treats every
     * unreachable page as free.
     */
    public void checkFreelist(BboltPageReader reader) {
        MetaPage meta = reader.meta();
        if (!meta.hasFreelist()) {
            return;
        }
        MemorySegment list = reader.readRawPage(meta.freelist());
        long offset = meta.freelist() * meta.pageSize();
        int flags = MappedMemoryReader.readUnsigned16(list, 8);
        if (flags != FREELIST) {
            throw new CorruptPageException(
                    meta.freelist(),
                    offset + 8,
                    "the page that should hold the bbolt freelist is not a freelist page (flags 0x%x)"
                            .formatted(flags));
        }
        mark(meta.freelist(), list.byteSize() / meta.pageSize());
        long start = MetaPage.HEADER;
        long count = MappedMemoryReader.readUnsigned16(list, 10);
        if (count == COUNT_FOLLOWS) {
            count = MappedMemoryReader.readLittleEndian64(list, start);
            start += Long.BYTES;
        }
        if (count < 0 || count > (list.byteSize() - start) / Long.BYTES) {
            throw new CorruptPageException(
                    meta.freelist(),
                    offset + 10,
                    "the bbolt freelist is too small for its declared count of " + Long.toUnsignedString(count)
                            + " free pages");
        }
        PageBitmap free = new PageBitmap(meta);
        for (long number = 0; number < count; number++) {
            long at = start + number * Long.BYTES;
            long page = MappedMemoryReader.readLittleEndian64(list, at);
            if (page < 2 || page >= meta.highWater() || !free.tryMark(page)) {
                throw new CorruptPageException(
                        meta.freelist(),
                        offset + at,
                        "page " + Long.toUnsignedString(page)
                                + " in the bbolt freelist is out of range or is listed twice");
            }
        }
        checkPagesAreUsedOrFree(free);
    }
}
