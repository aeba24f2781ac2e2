package dev.runbook.etcd.core.store;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.zip.CRC32C;

/** CRC-32 with the Castagnoli polynomial, which etcd uses for HashKV and {@code snapshot status}. */
public final class Crc32c {
    private static final int REVERSED_POLYNOMIAL = 0x82F63B78;
    private static final int ONE = 0x80000000;
    private static final long CHUNK = 1 << 16;

    /** A lookup table for combining CRCs, in which entry i is the polynomial x^(8 * 2^i). */
    private static final int[] SHIFTS = new int[Long.SIZE];

    static {
        SHIFTS[0] = ONE >>> Byte.SIZE;
        for (int bit = 1; bit < SHIFTS.length; bit++) {
            SHIFTS[bit] = multiplyPolynomials(SHIFTS[bit - 1], SHIFTS[bit - 1]);
        }
    }

    private Crc32c() {}

    /**
     * Returns the CRC-32C of the given bytes, from 0 to 2^32 - 1. The bytes are copied first, in case a memory-mapped
     * file is truncated. Truncation causes a catchable error during a copy, but crashes the JVM inside the checksum
     * routine.
     */
    public static long of(MemorySegment bytes) {
        var crc = new CRC32C();
        byte[] copy = new byte[(int) Math.min(CHUNK, bytes.byteSize())];
        for (long offset = 0; offset < bytes.byteSize(); offset += CHUNK) {
            int length = (int) Math.min(CHUNK, bytes.byteSize() - offset);
            MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, offset, copy, 0, length);
            crc.update(copy, 0, length);
        }
        return crc.getValue();
    }

    /** Extends a checksum with more bytes. The JDK's implementation cannot resume from a given checksum. */
    public static long extendChecksum(long checksum, MemorySegment bytes) {
        return combineChecksums(checksum, of(bytes), bytes.byteSize());
    }

    public static long extendChecksum(long checksum, byte[] bytes) {
        return extendChecksum(checksum, MemorySegment.ofArray(bytes));
    }

    /**
     * Computes the checksum of two concatenated byte sequences from their individual checksums. The checksums are
     * polynomials over GF(2), and the first is multiplied by x^n, where n is the number of bits in the second sequence.
     *
     * @param bytes the length of the second sequence
     */
    public static long combineChecksums(long first, long second, long bytes) {
        int shifted = (int) first;
        for (long left = bytes; left != 0; left &= left - 1) {
            shifted = multiplyPolynomials(shifted, SHIFTS[Long.numberOfTrailingZeros(left)]);
        }
        return Integer.toUnsignedLong(shifted) ^ second;
    }

    /**
     * Multiplies two polynomials modulo the Castagnoli polynomial. The most significant bit holds the constant term.
     */
    private static int multiplyPolynomials(int left, int right) {
        int product = 0;
        int shifted = right;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            // The polynomial multiplication avoids branches, because the CPU cannot predict which bits are set.
            product ^= shifted & (left << bit >> (Integer.SIZE - 1));
            shifted = (shifted >>> 1) ^ (REVERSED_POLYNOMIAL & -(shifted & 1));
        }
        return product;
    }
}
