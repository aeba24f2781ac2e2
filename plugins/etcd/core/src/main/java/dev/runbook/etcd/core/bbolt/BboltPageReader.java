package dev.runbook.etcd.core.bbolt;

import java.lang.foreign.MemorySegment;
import java.util.Optional;

/**
 * Provides access to the pages of a bbolt file. Page numbers and lengths are validated against the file before use.
 *
 * @param file the file content without the trailer
 * @param meta the current meta page
 * @param visited records every page that is read, or empty to disable tracking
 */
public record BboltPageReader(MemorySegment file, MetaPage meta, Optional<PageBitmap> visited) {
    public BboltPageReader {
        if (meta.usedBytes() > file.byteSize()) {
            throw new IllegalArgumentException("the bbolt meta page references pages past the end of the file");
        }
    }

    /** Returns a page reader that records visited pages in a bitmap and fails if a page is visited twice. */
    public BboltPageReader withVisitTracking(PageBitmap map) {
        return new BboltPageReader(file, meta, Optional.of(map));
    }

    /** Returns the branch or leaf page with the given number, including its overflow pages. */
    public BboltPage readPage(long number) {
        MemorySegment bytes = readRawPage(number);
        visited.ifPresent(map -> map.mark(number, bytes.byteSize() / meta.pageSize()));
        return BboltPage.read(bytes, number, number * meta.pageSize());
    }

    /** Returns the bytes of a page of any type, including its overflow pages. */
    public MemorySegment readRawPage(long number) {
        if (number < 2 || number >= meta.highWater()) {
            throw new CorruptPageException(
                    number,
                    0,
                    "the referenced bbolt page number is out of range (the database has " + meta.highWater()
                            + " pages)");
        }
        long offset = number * meta.pageSize();
        long headerPageNumber = MappedMemoryReader.readLittleEndian64(file, offset);
        if (headerPageNumber != number) {
            throw new CorruptPageException(
                    number,
                    offset,
                    "the bbolt page header contains the wrong page number " + Long.toUnsignedString(headerPageNumber));
        }
        long pages = 1 + MappedMemoryReader.readUnsigned32(file, offset + 12);
        if (pages > meta.highWater() - number) {
            throw new CorruptPageException(
                    number,
                    offset + 12,
                    "the bbolt page and its overflow pages (" + pages
                            + " pages in total) extend past the last page of the database");
        }
        return file.asSlice(offset, pages * meta.pageSize());
    }

    /** Returns the inline page of a small bucket, which bbolt stores inside the bucket's value. */
    BboltPage readInlinePage(MemorySegment page, long owner) {
        long offset = page.address() - file.address();
        if (page.byteSize() < MetaPage.HEADER) {
            throw new CorruptPageException(
                    owner, offset, "an inline bbolt bucket of " + page.byteSize() + " bytes has no page header");
        }
        BboltPage inline = BboltPage.read(page, owner, offset);
        if (inline.branch()) {
            throw new CorruptPageException(
                    owner, offset, "an inline bbolt bucket contains a branch page instead of a leaf page");
        }
        return inline;
    }
}
