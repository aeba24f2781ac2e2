package dev.runbook.etcd.core.wal;

import dev.runbook.etcd.core.bbolt.CorruptPageException;
import dev.runbook.etcd.core.bbolt.MappedMemoryReader;
import dev.runbook.etcd.core.store.Crc32c;
import dev.runbook.etcd.core.store.ProtobufView;
import java.lang.foreign.MemorySegment;

/** Iterates over the records in a part of a WAL segment, and verifies their checksums. See {@link WalFrame}. */
public final class WalRecordReader {
    /** What the reader found at its position. */
    public enum Result {
        RECORD,
        /** Preallocated space that etcd has not written yet. */
        END,
        /** A record that extends beyond the available bytes. */
        INCOMPLETE,
        /** A record that is damaged, or is being written. */
        DAMAGED
    }

    /** etcd never writes a record of this size. */
    private static final long MAX_LENGTH = Integer.MAX_VALUE / 4;

    /** The most bytes that a record needs for its type, its checksum and the length of its data. */
    private static final int MAX_OVERHEAD = 14;

    private static final long LENGTH_MASK = (1L << WalFrame.LENGTH_BITS) - 1;

    private final MemorySegment bytes;
    private long offset;
    private long crc;
    private int type;
    private ProtobufView data = new ProtobufView(MemorySegment.NULL);

    /** Creates a reader for bytes that start with a frame, given the checksum of all preceding data. */
    WalRecordReader(MemorySegment bytes, long crc) {
        this.bytes = bytes;
        this.crc = crc;
    }

    /** Reads the next record. The position advances only if the result is {@link Result#RECORD}. */
    Result advance() {
        if (bytes.byteSize() - offset < Long.BYTES) {
            return Result.INCOMPLETE;
        }
        long header = MappedMemoryReader.readLittleEndian64(bytes, offset);
        long length = header & LENGTH_MASK;
        long end = offset + Long.BYTES + length + (-length & 7);
        if (header == 0) {
            return Result.END;
        }
        if (!isValidHeader(header)) {
            return Result.DAMAGED;
        }
        if (end > bytes.byteSize()) {
            return Result.INCOMPLETE;
        }
        try {
            var message = readMessage(bytes, offset);
            type = (int) message.getLong(1);
            data = message.getMessage(3);
            long stored = message.getLong(2);
            boolean isValid = type == WalFrame.CRC
                    ? data.bytes().byteSize() == 0
                    : stored == Crc32c.extendChecksum(crc, data.bytes());
            // The checksum does not cover the header, whose length could extend over the following records.
            if (!isValid
                    || length - data.bytes().byteSize() > MAX_OVERHEAD
                    || type < WalFrame.METADATA
                    || type > WalFrame.SNAPSHOT) {
                return Result.DAMAGED;
            }
            crc = stored;
            offset = end;
            return Result.RECORD;
        } catch (CorruptPageException malformed) {
            return Result.DAMAGED;
        }
    }

    /**
     * Returns whether the unread bytes are at most one interrupted write. A write that was interrupted leaves zeros from
     * some point within its record to the end of the file.
     */
    boolean isAtEndOfWrittenData() {
        if (bytes.byteSize() - offset < Long.BYTES) {
            return true;
        }
        long length = MappedMemoryReader.readLittleEndian64(bytes, offset) & LENGTH_MASK;
        for (long at = offset + (length + 7) / Long.BYTES * Long.BYTES;
                at + Long.BYTES <= bytes.byteSize();
                at += Long.BYTES) {
            if (MappedMemoryReader.readLittleEndian64(bytes, at) != 0) {
                return false;
            }
        }
        // If the message parses and ends earlier than the header claims, the header is damaged and hides later records.
        return isValidHeader(MappedMemoryReader.readLittleEndian64(bytes, offset)) && hasConsistentLength(length);
    }

    private static boolean isValidHeader(long header) {
        return (header & LENGTH_MASK) <= MAX_LENGTH && header == WalFrame.encodeHeader(header & LENGTH_MASK);
    }

    private boolean hasConsistentLength(long length) {
        long start = offset + Long.BYTES;
        try {
            long size = new ProtobufView(bytes.asSlice(start, Math.min(length, bytes.byteSize() - start)))
                    .getBytes(3)
                    .byteSize();
            return size == 0 || length - size <= MAX_OVERHEAD;
        } catch (CorruptPageException truncated) {
            return true;
        }
    }

    /** Returns the data of a record that a reader has already verified. */
    static ProtobufView readData(MemorySegment segment, long offset) {
        return readMessage(segment, offset).getMessage(3);
    }

    private static ProtobufView readMessage(MemorySegment segment, long offset) {
        return new ProtobufView(segment.asSlice(
                offset + Long.BYTES, MappedMemoryReader.readLittleEndian64(segment, offset) & LENGTH_MASK));
    }

    /** Returns the end of the last valid record. */
    long offset() {
        return offset;
    }

    long crc() {
        return crc;
    }

    int type() {
        return type;
    }

    ProtobufView data() {
        return data;
    }
}
