package dev.runbook.etcd.core.bbolt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;

/**
 * Reads numbers and text from mapped memory. bbolt structures are little-endian on the platforms that run etcd, and
 * etcd's own values are big-endian.
 */
public final class MappedMemoryReader {
    private static final ValueLayout.OfShort LITTLE_SHORT =
            ValueLayout.JAVA_SHORT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfInt LITTLE_INT =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LITTLE_LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong BIG_LONG = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private MappedMemoryReader() {}

    public static int readUnsigned16(MemorySegment segment, long offset) {
        return Short.toUnsignedInt(segment.get(LITTLE_SHORT, offset));
    }

    public static long readUnsigned32(MemorySegment segment, long offset) {
        return Integer.toUnsignedLong(segment.get(LITTLE_INT, offset));
    }

    public static long readLittleEndian64(MemorySegment segment, long offset) {
        return segment.get(LITTLE_LONG, offset);
    }

    public static long readBigEndian64(MemorySegment segment, long offset) {
        return segment.get(BIG_LONG, offset);
    }

    public static byte byteAt(MemorySegment segment, long offset) {
        return segment.get(ValueLayout.JAVA_BYTE, offset);
    }

    public static byte[] copyToByteArray(MemorySegment segment) {
        return segment.toArray(ValueLayout.JAVA_BYTE);
    }

    public static String decodeUtf8(MemorySegment segment) {
        return new String(copyToByteArray(segment), UTF_8);
    }

    /** Compares two keys in bbolt's order, which is lexicographic on unsigned bytes. */
    public static int compare(MemorySegment left, MemorySegment right) {
        long difference = left.mismatch(right);
        if (difference < 0) {
            return 0;
        }
        if (difference == left.byteSize()) {
            return -1;
        }
        if (difference == right.byteSize()) {
            return 1;
        }
        return Byte.compareUnsigned(byteAt(left, difference), byteAt(right, difference));
    }
}
