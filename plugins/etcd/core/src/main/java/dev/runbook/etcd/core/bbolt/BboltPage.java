package dev.runbook.etcd.core.bbolt;

import java.lang.foreign.MemorySegment;

/**
 * A bbolt branch or leaf page (bbolt: internal/common/page.go).
 *
 * @param bytes the page header, the elements, and their keys and values
 * @param number the page number, or for an inline page the number of the enclosing page
 * @param offset the position in bytes from the start of the file
 * @param branch whether the elements point to other pages instead of values
 * @param count the number of elements
 */
public record BboltPage(MemorySegment bytes, long number, long offset, boolean branch, int count) {
    static final int BRANCH = 1;
    static final int LEAF = 2;
    static final int ELEMENT = 16;
    static final int BUCKET = 1;

    static BboltPage read(MemorySegment bytes, long number, long offset) {
        int flags = MappedMemoryReader.readUnsigned16(bytes, 8);
        if (flags != BRANCH && flags != LEAF) {
            throw new CorruptPageException(
                    number,
                    offset + 8,
                    "the bbolt page is neither a branch page nor a leaf page (flags 0x%x)".formatted(flags));
        }
        int count = MappedMemoryReader.readUnsigned16(bytes, 10);
        if (MetaPage.HEADER + (long) count * ELEMENT > bytes.byteSize()) {
            throw new CorruptPageException(
                    number, offset + 10, "the element count " + count + " is too large for the bbolt page");
        }
        if (flags == BRANCH && count == 0) {
            throw new CorruptPageException(number, offset + 10, "the bbolt branch page has no elements");
        }
        return new BboltPage(bytes, number, offset, flags == BRANCH, count);
    }

    /** Returns the page number that a branch element points to. */
    public long getChildPageNumber(int index) {
        return MappedMemoryReader.readLittleEndian64(bytes, computeElementPosition(index) + 8);
    }

    public MemorySegment key(int index) {
        return sliceElementData(index, 0, keyLength(index));
    }

    /** Returns the value of a leaf element. */
    public MemorySegment value(int index) {
        return sliceElementData(index, keyLength(index), readElementField(index, 12));
    }

    MemorySegment readKeyAndValue(int index) {
        return sliceElementData(index, 0, keyLength(index) + readElementField(index, 12));
    }

    /** Returns the file offset of an element, in bytes. */
    long elementOffset(int index) {
        return offset + computeElementPosition(index);
    }

    public boolean isBucket(int index) {
        return (readElementField(index, 0) & BUCKET) != 0;
    }

    public CorruptPageException newCorruptPageException(int index, String detail) {
        return new CorruptPageException(number, elementOffset(index), "element " + index + ": " + detail);
    }

    private static long computeElementPosition(int index) {
        return MetaPage.HEADER + (long) index * ELEMENT;
    }

    /** Returns part of a page element's data. All lengths are below 2^32, so their sum cannot overflow. */
    private MemorySegment sliceElementData(int index, long skipped, long length) {
        long element = computeElementPosition(index);
        long start = element + readElementField(index, branch ? 0 : 4) + skipped;
        if (start + length > bytes.byteSize()) {
            throw new CorruptPageException(
                    number, offset + element, "an element extends past the end of the bbolt page");
        }
        return bytes.asSlice(start, length);
    }

    private long keyLength(int index) {
        return readElementField(index, branch ? 4 : 8);
    }

    private long readElementField(int index, int fieldOffset) {
        return MappedMemoryReader.readUnsigned32(bytes, computeElementPosition(index) + fieldOffset);
    }
}
