package dev.runbook.etcd.core.bbolt;

import java.lang.foreign.MemorySegment;

/**
 * A bbolt bucket: key-value pairs sorted by key in byte order. A bucket is readable while its {@link BboltFile} is
 * open.
 */
public record BboltBucket(BboltFile owner, BboltPageReader pages, BboltPage root) {
    private static final int HEADER = 16;

    public static BboltBucket openRootBucket(BboltFile owner, BboltPageReader pages) {
        return new BboltBucket(owner, pages, pages.readPage(pages.meta().rootPage()));
    }

    public static BboltBucket openAtCursor(BboltFile owner, BboltPageReader pages, BboltCursor cursor) {
        MemorySegment value = cursor.value();
        if (!cursor.isBucket()) {
            throw cursor.createCorruptionError("expected a bbolt bucket, but found a plain value");
        }
        if (value.byteSize() < HEADER) {
            throw cursor.createCorruptionError(
                    "a bbolt bucket of " + value.byteSize() + " bytes is too small to contain a header");
        }
        long rootPage = MappedMemoryReader.readLittleEndian64(value, 0);
        BboltPage root =
                rootPage == 0 ? pages.readInlinePage(value.asSlice(HEADER), cursor.page()) : pages.readPage(rootPage);
        return new BboltBucket(owner, pages, root);
    }

    /** Returns a cursor positioned before the first entry of the bbolt bucket. */
    public BboltCursor cursor() {
        return new BboltCursor(owner, pages, root);
    }
}
