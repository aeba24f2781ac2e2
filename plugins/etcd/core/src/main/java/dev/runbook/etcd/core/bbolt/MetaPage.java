package dev.runbook.etcd.core.bbolt;

import java.lang.foreign.MemorySegment;
import java.util.Optional;

/**
 * One of the two meta pages of a bbolt file (bbolt: internal/common/meta.go).
 *
 * @param pageSize the page size in bytes, a power of two
 * @param rootPage the page number of the root bucket
 * @param freelist the page number of the freelist, or -1 if the freelist is not persisted, which is etcd's default
 * @param highWater the high-water mark, one more than the highest page number in use
 * @param transaction the ID of the transaction that wrote this meta page
 */
public record MetaPage(int pageSize, long rootPage, long freelist, long highWater, long transaction) {
    public static final int HEADER = 16;
    private static final int LENGTH = 64;
    static final long MAGIC = 0xED0CDAEDL;
    private static final int CHECKSUM_OFFSET = 56;

    sealed interface ReadResult {
        /** Returns the reason why the meta page is unusable, or an empty string if it is valid. */
        default String validationError() {
            return "";
        }
    }

    record ValidMetaPage(MetaPage meta) implements ReadResult {}

    /** The meta page has bbolt's magic number but is corrupt. */
    record DamagedMetaPage(String validationError) implements ReadResult {}

    /** The meta page lacks bbolt's magic number or lies beyond the end of the file. */
    record MissingMetaPage(String validationError) implements ReadResult {}

    /** Returns the most recent valid meta page in the first bytes of a file, or empty if neither meta page is valid. */
    public static Optional<MetaPage> findNewest(byte[] start) {
        return MetaPageSelector.selectNewestValidMetaPage(MemorySegment.ofArray(start));
    }

    static ReadResult readAt(MemorySegment file, long offset) {
        long start = offset + HEADER;
        if (start + LENGTH > file.byteSize()) {
            return new MissingMetaPage(
                    "the file ends before byte " + (start + LENGTH) + ", where the bbolt meta page should end");
        }
        long magic = MappedMemoryReader.readUnsigned32(file, start);
        if (magic != MAGIC) {
            return new MissingMetaPage(
                    "invalid magic number %08x at byte %d (expected %08x)".formatted(magic, start, MAGIC));
        }
        long version = MappedMemoryReader.readUnsigned32(file, start + 4);
        if (version != 2) {
            return new DamagedMetaPage(
                    "unsupported bbolt format version " + version + " at byte " + (start + 4) + " (expected 2)");
        }
        if (MappedMemoryReader.readLittleEndian64(file, start + CHECKSUM_OFFSET) != computeChecksum(file, start)) {
            return new DamagedMetaPage(
                    "the bbolt meta page has a checksum mismatch at byte " + (start + CHECKSUM_OFFSET));
        }
        long pageSize = MappedMemoryReader.readUnsigned32(file, start + 8);
        if (Long.bitCount(pageSize) != 1 || pageSize < 512 || pageSize > 1 << 20) {
            return new DamagedMetaPage(
                    "the bbolt meta page has the invalid page size " + pageSize + " at byte " + (start + 8));
        }
        long rootPage = MappedMemoryReader.readLittleEndian64(file, start + 16);
        long highWater = MappedMemoryReader.readLittleEndian64(file, start + 40);
        // Reject a high-water mark that would overflow when multiplied by the page size.
        if (highWater < 3 || highWater > Long.MAX_VALUE / pageSize || rootPage < 2 || rootPage >= highWater) {
            return new DamagedMetaPage("the bbolt meta page has invalid page numbers: root %s, high-water mark %s"
                    .formatted(Long.toUnsignedString(rootPage), Long.toUnsignedString(highWater)));
        }
        long freelist = MappedMemoryReader.readLittleEndian64(file, start + 32);
        return new ValidMetaPage(new MetaPage(
                (int) pageSize,
                rootPage,
                freelist,
                highWater,
                MappedMemoryReader.readLittleEndian64(file, start + 48)));
    }

    boolean hasFreelist() {
        return freelist != -1;
    }

    /** Returns the size of all pages up to the high-water mark, in bytes. */
    public long usedBytes() {
        return highWater * pageSize;
    }

    /** Computes the 64-bit FNV-1a checksum of a meta page. */
    static long computeChecksum(MemorySegment file, long start) {
        long hash = 0xcbf29ce484222325L;
        for (long offset = start; offset < start + CHECKSUM_OFFSET; offset++) {
            hash = (hash ^ Byte.toUnsignedLong(MappedMemoryReader.byteAt(file, offset))) * 0x100000001b3L;
        }
        return hash;
    }
}
